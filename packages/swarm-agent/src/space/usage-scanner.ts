import { access, constants } from "node:fs/promises";
import type { DiskReport, DiskUse } from "@waggle/swarm-state";
import { createConcurrencyLimiter, orTimeout, singleFlight } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { followLinks, isRemote, type DiskProbe } from "../disks/locate.ts";
import { MEASURE_MS_MAX } from "../docker/limits.ts";
import { systemCodeOf, textOf } from "../errors.ts";
import { COUNT_WAIT_MS, COUNTS_AT_ONCE_MAX, DISK_USES_MAX } from "../limits.ts";
import { diskUsage } from "../system/disk-usage.ts";
import type { Mount } from "../system/mount-table.ts";
import { mountPointOf, mountPointsBelow } from "./find-disks.ts";
import type { UsageSource, UsageItem } from "./usage-sources.ts";

const STILL_COUNTING =
  "it is still counting, so some sizes are missing or from an earlier count. Ask again in a minute";

/** The uses of one list, by their kind and name. */
type Uses = Map<string, DiskUse>;

/**
 * Measures disk usage. A slow scan continues in the background, and the next call gets its result.
 */
export class DiskUsageScanner {
  readonly #clock: AgentClock;
  readonly #machine: Pick<DiskProbe, "mounts">;
  readonly #limitScans = createConcurrencyLimiter(COUNTS_AT_ONCE_MAX);
  /** Both maps are keyed by the source's index. */
  readonly #counting = new Map<number, Promise<void>>();
  readonly #results = new Map<number, Uses>();

  constructor(clock: AgentClock, machine: Pick<DiskProbe, "mounts">) {
    this.#clock = clock;
    this.#machine = machine;
  }

  /**
   * Scans all sources; one that hangs or fails does not block the others. Items without a size come
   * first, then the largest.
   */
  async count(lists: readonly UsageSource[]): Promise<Omit<DiskReport, "disks">> {
    const warnings = new Set<string>();
    const waits = lists.map(async (list, at) => {
      const counting = singleFlight(this.#counting, at, () => this.#countList(list, at));
      try {
        if ((await orTimeout(this.#clock, COUNT_WAIT_MS, counting)) === "timeout") {
          warnings.add(STILL_COUNTING);
        }
      } catch (error) {
        this.#results.delete(at);
        warnings.add(`some sizes are missing: ${textOf(error)}`);
      }
    });
    await Promise.all(waits);
    const uses = [...this.#results.values()]
      .flatMap((each) => [...each.values()])
      .filter(({ bytes }) => bytes !== 0)
      .sort((a, b) => (b.bytes ?? Number.MAX_VALUE) - (a.bytes ?? Number.MAX_VALUE));
    if (uses.length > DISK_USES_MAX) {
      warnings.add(`the smallest ${uses.length - DISK_USES_MAX} rows are left out`);
    }
    return { uses: uses.slice(0, DISK_USES_MAX), warnings: [...warnings] };
  }

  async #countList(list: UsageSource, at: number): Promise<void> {
    const mounts = await this.#machine.mounts();
    const uses: Uses = new Map();
    const partsByKey = new Map<string, UsageItem[]>();
    for (const use of await list()) {
      const { kind, name } = use;
      const key = `${kind} ${name ?? ""}`;
      const path = await followLinks(use.path, mounts);
      const bytes = this.#results.get(at)?.get(key)?.bytes;
      uses.set(key, { kind, name, mountPoint: mountPointOf(path, mounts), bytes });
      partsByKey.getOrInsert(key, []).push({ ...use, path });
    }
    this.#results.set(at, uses);
    const counts = [...uses].map(async ([key, use]) => {
      uses.set(key, { ...use, bytes: await this.#measure(partsByKey.get(key) ?? [], mounts) });
    });
    await Promise.all(counts);
  }

  /**
   * Measures a size. `undefined` if a part is unreadable, or on a remote file system, which could
   * hang.
   */
  async #measure(
    parts: readonly UsageItem[],
    mounts: readonly Mount[],
  ): Promise<number | undefined> {
    if (parts.every(({ bytes }) => bytes !== undefined)) {
      return parts.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
    }
    const paths: string[] = [];
    for (const { path } of parts) {
      if ([path, ...mountPointsBelow([path], mounts)].some((each) => isRemote(mounts, each))) {
        return undefined;
      }
      const failure = await access(path, constants.R_OK).catch(systemCodeOf);
      if (failure === undefined) paths.push(path);
      else if (failure !== "ENOENT") return undefined;
    }
    return paths.length === 0 ? 0 : this.#limitScans(() => diskUsage(paths, MEASURE_MS_MAX));
  }
}
