import type { LogDriver, Task } from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import { textAt } from "../../base/json.ts";
import type { EngineClient } from "../engine/client.ts";
import { labelsOf } from "../engine/container.ts";
import { inspectTemporaryContainer } from "../engine/containers.ts";
import type { EngineWatch } from "../engine/watch.ts";
import { engineImageName } from "../images/stored-images.ts";
import { LOG_FILE_MEGABYTES_MAX, LOG_FILES_MAX } from "../limits.ts";

/** The only driver that writes to the node's disk without a limit of its own. */
const UNLIMITED_DRIVER = "json-file";

/**
 * Limits the logs of Compose services. The spec does not change, so a running task stays as it is.
 */
export class LogLimits {
  readonly #engine: EngineClient;
  readonly #watch: Pick<EngineWatch, "disconnects">;
  readonly #probeName: string;
  #known: { readonly disconnects: number; readonly defaults: Promise<LogDriver> } | undefined;

  constructor(engine: EngineClient, watch: Pick<EngineWatch, "disconnects">, nodeId: string) {
    this.#engine = engine;
    this.#watch = watch;
    this.#probeName = `waggle-log-probe-${nodeId}`;
  }

  /**
   * The task with a limit, unless its spec or the Engine has chosen one. Its image must be here.
   * @throws EngineError
   */
  async apply(task: Task): Promise<Task> {
    const { name = "", options = {} } = task.spec.logDriver ?? {};
    const mayGrow = ["", UNLIMITED_DRIVER].includes(name) && !("max-size" in options);
    if (!mayGrow || !followsCompose(task.service)) return task;
    const defaults = await this.#defaults(task.spec.container.image);
    const isDefault = defaults.name === UNLIMITED_DRIVER;
    if (isDefault ? "max-size" in defaults.options : name === "") return task;
    const limit = { "max-size": `${LOG_FILE_MEGABYTES_MAX}m`, "max-file": String(LOG_FILES_MAX) };
    const all = { ...limit, ...(isDefault && defaults.options), ...options };
    return { ...task, spec: { ...task.spec, logDriver: { name: UNLIMITED_DRIVER, options: all } } };
  }

  /** The Engine's default log options. They are cached, since it reads them only at startup. */
  #defaults(image: string): Promise<LogDriver> {
    const disconnects = this.#watch.disconnects();
    if (this.#known?.disconnects === disconnects) return this.#known.defaults;
    const known = { disconnects, defaults: this.#probe(image) };
    this.#known = known;
    known.defaults.catch(() => {
      if (this.#known === known) this.#known = undefined;
    });
    return known.defaults;
  }

  /**
   * Reads the default log options from a temporary container, the only place where the API shows
   * them.
   */
  async #probe(image: string): Promise<LogDriver> {
    const answer = await inspectTemporaryContainer(
      this.#engine,
      this.#probeName,
      engineImageName(image),
    );
    return {
      name: textAt(answer, "HostConfig", "LogConfig", "Type"),
      options: Object.fromEntries(labelsOf(answer, "HostConfig", "LogConfig", "Config")),
    };
  }
}
