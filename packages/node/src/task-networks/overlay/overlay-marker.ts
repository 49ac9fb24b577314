import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";

/**
 * An empty file that says that the overlay networks of this machine belong to this node. Without it, they may belong to
 * another node of the machine that is restarting.
 */
export class OverlayMarker {
  readonly #file: string;
  readonly #logger: Logger;

  constructor(dataDirectory: string, logger: Logger) {
    this.#file = join(dataDirectory, "has-overlay");
    this.#logger = logger;
  }

  get exists(): boolean {
    return existsSync(this.#file);
  }

  /** Never rejects: a full disk must not keep the node from starting or stopping. */
  async set(exists: boolean): Promise<void> {
    try {
      await (exists ? writeFile(this.#file, "") : rm(this.#file, { force: true }));
    } catch (error) {
      this.#logger.warn({ error: messageOf(error) }, "could not change a file of the node");
    }
  }
}
