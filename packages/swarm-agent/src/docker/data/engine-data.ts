import { type NodeDataAccess, type DataFacts, TaskAccessError } from "@waggle/swarm-state";
import { orTimeout, singleFlight } from "@waggle/swarm-state/internal";
import { textOf } from "../../errors.ts";
import { diskUsage } from "../../system/disk-usage.ts";
import { isEmptyFolder } from "../../system/files.ts";
import { listContainers, removeContainer } from "../engine/containers.ts";
import { isEngineUnreachable, isRefusal } from "../engine/errors.ts";
import { deleteVolume, inspectVolume, parseVolumes } from "../engine/volumes.ts";
import { TASK_LABEL } from "../labels.ts";
import { CHANGE_TIME_AGE_MS_MAX, MEASURE_MS_MAX, MEASURED_PLACES_MAX } from "../limits.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { findLastChange } from "./last-change.ts";
import { keepLogs } from "../volumes/engine-calls.ts";

/** How long a manager's request waits for a volume's size before it gets the last known size. */
const MEASURE_WAIT_MS = 2_000;

type Dependencies = Pick<DockerDependencies, "engine" | "clock" | "disks">;

/** The statistics that require a scan of all files. */
type ScanResult = Pick<DataFacts, "bytes" | "changedAtMs">;

/** Measures the volumes of a Docker Engine and the paths of its machine, and deletes volumes. */
export class EngineData implements NodeDataAccess {
  readonly #deps: Dependencies;
  readonly #hasEnded: (taskId: string) => boolean;
  readonly #counting = new Map<string, Promise<ScanResult>>();
  /** The last results for volumes and paths that are slow to scan, oldest first. */
  readonly #lastCounts = new Map<string, ScanResult & { readonly endedAtMs: number }>();
  #engineUsage: Promise<unknown> | undefined;

  constructor(deps: Dependencies, hasEnded: (taskId: string) => boolean) {
    this.#deps = deps;
    this.#hasEnded = hasEnded;
  }

  async measure(location: string): Promise<DataFacts | undefined> {
    // Report data on a missing disk as non-empty, so that a deployment does not look for it on
    // another node.
    if (await this.#deps.disks.isMissing(location).catch(rethrow)) return { isEmpty: false };
    if (location.startsWith("/")) {
      const isEmpty = await isEmptyFolder(location);
      if (isEmpty === "missing") return undefined;
      const count = async (): Promise<ScanResult> => ({
        bytes: await diskUsage([location], MEASURE_MS_MAX),
      });
      return { isEmpty, ...(await this.#count(location, count)) };
    }
    const volume = await inspectVolume(this.#deps.engine, location).catch(rethrow);
    if (volume === undefined) return undefined;
    if (!volume.isLocal) return {};
    const folder = volume.mountpoint;
    const isEmpty = await isEmptyFolder(folder);
    if (typeof isEmpty === "boolean") {
      return { isEmpty, ...(await this.#count(location, () => this.#countFolder(folder))) };
    }
    return this.#count(location, async () => ({ bytes: await this.#usageByEngine(location) }));
  }

  /**
   * Removes a volume and the containers of finished tasks that still mount it. The Engine does not
   * remove a mounted volume.
   */
  async remove(name: string): Promise<void> {
    const { engine } = this.#deps;
    const containers = await listContainers(engine, { volume: [name] }).catch(rethrow);
    for (const { id, status, labels } of containers) {
      const taskId = labels.get(TASK_LABEL);
      if (taskId === undefined) {
        throw new TaskAccessError(
          "failed",
          `container ${id.slice(0, 12)} mounts it. Remove that first`,
        );
      }
      const isOver = ["exited", "dead", "removing"].includes(status);
      if (!isOver && !(status === "created" && this.#hasEnded(taskId))) {
        throw new TaskAccessError("unavailable", `task ${taskId} still uses it`);
      }
    }
    await keepLogs(engine, containers);
    for (const { id } of containers) {
      await removeContainer(engine, id, { keepsVolumes: true }).catch(rethrow);
    }
    await deleteVolume(engine, name).catch(rethrow);
    await this.#deps.disks.forgetVolume(name).catch(rethrow);
  }

  /**
   * Scans a volume or path. A slow scan continues in the background, and the next call gets its
   * result.
   */
  async #count(location: string, count: () => Promise<ScanResult>): Promise<ScanResult> {
    const { clock } = this.#deps;
    const counting = singleFlight(this.#counting, location, async () => {
      const result = await count().catch((): ScanResult => ({}));
      this.#lastCounts.delete(location);
      this.#lastCounts.set(location, { ...result, endedAtMs: clock.now() });
      const [oldest = ""] = this.#lastCounts.keys();
      if (this.#lastCounts.size > MEASURED_PLACES_MAX) this.#lastCounts.delete(oldest);
      return result;
    });
    const result = await orTimeout(clock, MEASURE_WAIT_MS, counting);
    if (result !== "timeout") return result;
    const { bytes, changedAtMs, endedAtMs = -Infinity } = this.#lastCounts.get(location) ?? {};
    // A stale size is harmless, but a stale modification time would make newer data look older than
    // another copy.
    const isRecent = clock.now() - endedAtMs <= CHANGE_TIME_AGE_MS_MAX;
    return { bytes, changedAtMs: isRecent ? changedAtMs : undefined };
  }

  async #countFolder(folder: string): Promise<ScanResult> {
    const { clock } = this.#deps;
    const endMs = clock.now() + MEASURE_MS_MAX;
    const [bytes, changedAtMs] = await Promise.all([
      diskUsage([folder], MEASURE_MS_MAX),
      findLastChange(folder, () => clock.now() > endMs),
    ]);
    return { bytes, changedAtMs };
  }

  /**
   * Queries the Engine for a volume's size, on a node that cannot see its files. The Engine
   * measures all volumes for each query.
   */
  async #usageByEngine(name: string): Promise<number | undefined> {
    const options = { query: { type: "volume" }, timeoutMs: MEASURE_MS_MAX };
    this.#engineUsage ??= this.#deps.engine
      .call("GET", "/system/df", options)
      .finally(() => (this.#engineUsage = undefined));
    return parseVolumes(await this.#engineUsage).find((each) => each.name === name)?.bytes;
  }
}

function rethrow(cause: unknown): never {
  // A container that the agent is removing just now still has its volumes.
  const isTransient = isEngineUnreachable(cause) || isRefusal(cause, 409, /in use|being used/i);
  throw new TaskAccessError(isTransient ? "unavailable" : "failed", textOf(cause), { cause });
}
