import { Readable } from "node:stream";
import { textAt } from "../../base/json.ts";
import { logFailure } from "../../base/log-failure.ts";
import type { AgentLogger } from "../../events.ts";
import type { EngineClient } from "../engine/client.ts";
import { readBody } from "../engine/connection.ts";
import { listContainers, removeContainer } from "../engine/containers.ts";
import { isRefusal } from "../engine/errors.ts";

/** Where a helper container mounts its volume. */
export const HELPER_FOLDER = "volume";
/** Marks a helper container. Its value is the node id. */
export const HELPER_LABEL = "waggle.volume-holder";

const EMPTY_IMAGE = "waggle-empty";
const EMPTY_ARCHIVE = new Uint8Array(1024);

/**
 * Helper containers that only mount a volume, for the Engine's archive routes. They are never
 * started.
 */
export class HelperContainers {
  readonly #engine: EngineClient;
  readonly #logger: AgentLogger;
  readonly #nodeId: string;
  #openCount = 0;
  #swept: Promise<void> = Promise.resolve();

  constructor({ engine, logger }: { engine: EngineClient; logger: AgentLogger }, nodeId: string) {
    this.#engine = engine;
    this.#logger = logger;
    this.#nodeId = nodeId;
  }

  /** Returns the id of a new container. Pass it to `close`. @throws EngineError */
  async open(volume: string): Promise<string> {
    if (this.#openCount === 0) {
      this.#swept = this.#sweep().catch(
        logFailure(this.#logger, "remove the containers of earlier copies"),
      );
    }
    this.#openCount++;
    try {
      await this.#swept;
      return await this.#create(volume).catch(async (error: unknown) => {
        if (!isRefusal(error, 404, /no such image|image not known/i)) throw error;
        await this.#createEmptyImage();
        return this.#create(volume);
      });
    } catch (error) {
      this.#openCount--;
      throw error;
    }
  }

  /** Never rejects. A container that stays is removed before the next copy. */
  async close(id: string): Promise<void> {
    await removeContainer(this.#engine, id).catch(
      logFailure(this.#logger, "remove the container of a copy"),
    );
    this.#openCount--;
  }

  async #create(volume: string): Promise<string> {
    const mount = {
      Type: "volume",
      Source: volume,
      Target: `/${HELPER_FOLDER}`,
      VolumeOptions: { NoCopy: true },
    };
    const body = {
      Image: EMPTY_IMAGE,
      Cmd: ["none"],
      Labels: { [HELPER_LABEL]: this.#nodeId },
      HostConfig: { NetworkMode: "none", Mounts: [mount] },
    };
    return textAt(await this.#engine.call("POST", "/containers/create", { body }), "Id");
  }

  async #createEmptyImage(): Promise<void> {
    const query = { fromSrc: "-", repo: EMPTY_IMAGE };
    const archive = Readable.from([EMPTY_ARCHIVE]);
    await readBody(await this.#engine.stream("POST", "/images/create", { query, archive }));
  }

  /** Removes the helper containers that a crash has left. Call it only while none is open. */
  async #sweep(): Promise<void> {
    const label = [`${HELPER_LABEL}=${this.#nodeId}`];
    for (const { id } of await listContainers(this.#engine, { label })) {
      await removeContainer(this.#engine, id);
    }
  }
}
