import { join } from "node:path";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Disk } from "../../base/platform.ts";

/**
 * An empty file that says that the overlay networks of this machine belong to this node. Without it, they may belong to
 * another node of the machine that is restarting.
 */
export class OverlayMarker {
  readonly #disk: Disk;
  readonly #file: string;
  readonly #logger: Logger;

  constructor({
    dataDirectory,
    platform,
    logger,
  }: Pick<NodeContext, "dataDirectory" | "platform" | "logger">) {
    this.#disk = platform.disk;
    this.#file = join(dataDirectory, "has-overlay");
    this.#logger = logger;
  }

  exists(): Promise<boolean> {
    return this.#disk.read(this.#file).then(
      () => true,
      () => false,
    );
  }

  /** Never rejects: a full disk must not keep the node from starting or stopping. */
  async set(exists: boolean): Promise<void> {
    try {
      if (exists === (await this.exists())) return;
      await (exists ? this.#disk.replace(this.#file, "") : this.#disk.remove(this.#file));
    } catch (error) {
      this.#logger.warn("could not change a file of the node", { error: messageOf(error) });
    }
  }
}
