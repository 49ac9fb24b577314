import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  createConcurrencyLimiter,
  orAborted,
  orTimeout,
  withDeadline,
} from "@waggle/swarm-state/internal";
import { untilAborted } from "../../base/waits.ts";
import type { AgentClock } from "../../clock.ts";
import { readText } from "../../system/files.ts";
import type { EngineClient } from "../engine/client.ts";
import type { Period } from "../engine/container.ts";
import { inspectContainer } from "../engine/containers.ts";
import { INSPECT_RETRY_MS, PAUSE_DELAY_MS_MAX, PAUSES_KEPT_MAX } from "../limits.ts";

/** A container's pauses are forgotten this long after the last one. */
const PAUSES_KEPT_MS: number = 24 * 3_600_000;

/** A container, and the file of its control group that freezes it. */
export interface Freezer {
  readonly id: string;
  readonly file: string;
}

/** An exclusive lock for pausing a set of containers. */
export interface PauseLock {
  /** Aborted when one of them is to be stopped. */
  readonly signal: AbortSignal;
  /** Thaws those that are still frozen, and resolves to whether there were any. Never rejects. */
  release(): Promise<boolean>;
}

/** A container's pauses, newest first. `file` is set until the newest is known to be over. */
interface History {
  readonly periods: readonly Period[];
  readonly file?: string;
}

/** Tracks when containers were paused for volume copies, and persists that for the next agent. */
export class PauseRegistry {
  readonly #deps: { readonly engine: EngineClient; readonly clock: AgentClock };
  readonly #path: string | undefined;
  readonly #locks = new Map<string, { stop: AbortController; over: Promise<void> }>();
  readonly #stopping = new Set<string>();
  readonly #holds = new Set<{ id: string; over: Promise<void> }>();
  readonly #inOrder = createConcurrencyLimiter(1);
  #histories = new Map<string, History>();

  constructor(engine: EngineClient, clock: AgentClock, directory: string | undefined) {
    this.#deps = { engine, clock };
    this.#path = directory && join(directory, "pauses.json");
  }

  /** Thaws what an earlier agent has left frozen. Never rejects. */
  async open(): Promise<void> {
    if (this.#path === undefined || this.#histories.size > 0) return;
    try {
      this.#histories = new Map(JSON.parse(await readText(this.#path)) as [string, History][]);
      await this.#finish([...this.#histories.keys()]);
    } catch {
      // There was no pause, or a crash of the machine has damaged the file. Nothing is frozen then.
      this.#histories.clear();
    }
  }

  periodsOf(id: string): readonly Period[] {
    return this.#histories.get(id)?.periods ?? [];
  }

  /**
   * Acquires the pause lock for the containers. Then waits, with a deadline, for commands that are
   * starting in them.
   */
  async acquire(ids: readonly string[]): Promise<PauseLock> {
    const other = ids.map((id) => this.#locks.get(id)).find((lock) => lock !== undefined);
    if (other !== undefined) return other.over.then(() => this.acquire(ids));
    const [stop, over] = [new AbortController(), new AbortController()];
    for (const id of ids) this.#locks.set(id, { stop, over: untilAborted(over.signal) });
    if (ids.some((id) => this.#stopping.has(id))) stop.abort();
    const holds = [...this.#holds].filter(({ id }) => ids.includes(id)).map((hold) => hold.over);
    await orTimeout(this.#deps.clock, PAUSE_DELAY_MS_MAX, Promise.all(holds));
    let released: Promise<boolean> | undefined;
    const free = (): void => {
      for (const id of ids) this.#locks.delete(id);
      over.abort();
    };
    return { signal: stop.signal, release: () => (released ??= this.#finish(ids).finally(free)) };
  }

  /**
   * Waits for the current pause, and delays the next until the returned function is called.
   * @throws the reason of `signal`
   */
  async holdOff(id: string, signal: AbortSignal): Promise<() => void> {
    const lock = this.#locks.get(id);
    if (lock !== undefined) {
      return orAborted(lock.over, signal).then(() => this.holdOff(id, signal));
    }
    const over = new AbortController();
    const hold = { id, over: untilAborted(over.signal) };
    this.#holds.add(hold);
    return () => {
      this.#holds.delete(hold);
      over.abort();
    };
  }

  /**
   * Records the start of a pause. Call it before the containers are frozen.
   * @throws the system's error
   */
  begin(freezers: readonly Freezer[]): Promise<void> {
    const startMs = this.#deps.clock.now();
    for (const { id, file } of freezers) {
      const periods = [{ startMs, endMs: Number.MAX_SAFE_INTEGER }, ...this.periodsOf(id)];
      this.#histories.set(id, { file, periods: periods.slice(0, PAUSES_KEPT_MAX) });
    }
    return this.#save();
  }

  /**
   * Ends a pause of the container, and allows none during `stop`. A frozen process would lose its
   * grace period.
   */
  async whileStopping(id: string, stop: () => Promise<void>): Promise<void> {
    this.#stopping.add(id);
    this.#locks.get(id)?.stop.abort();
    await stop().finally(() => this.#stopping.delete(id));
  }

  async #finish(ids: readonly string[]): Promise<boolean> {
    const open = ids.flatMap((id) => {
      const file = this.#histories.get(id)?.file;
      return file === undefined ? [] : [{ id, file }];
    });
    const wereFrozen = await Promise.all(open.map((each) => this.#thaw(each).catch(() => false)));
    const endMs = this.#deps.clock.now();
    for (const { id } of open) {
      const periods = this.periodsOf(id).map((each, at) => (at > 0 ? each : { ...each, endMs }));
      this.#histories.set(id, { periods });
    }
    if (open.length > 0) void this.#save().catch(() => undefined);
    return wereFrozen.includes(true);
  }

  async #thaw({ id, file }: Freezer): Promise<boolean> {
    const { engine, clock } = this.#deps;
    const { freezerState, freezerValuesOf } = await import("./freezer.ts");
    if ((await freezerState(file)) === "thawed") return false;
    // The user may have paused it since.
    const container = await withDeadline(clock, INSPECT_RETRY_MS, (signal) =>
      inspectContainer(engine, id, { signal }),
    ).catch(() => undefined);
    if (container?.status === "paused") return false;
    await writeFile(file, freezerValuesOf(file).THAWED);
    return true;
  }

  /** Saves the pause history. No sync is needed: nothing is frozen after a machine crash. */
  #save(): Promise<void> {
    return this.#inOrder(async () => {
      const oldMs = this.#deps.clock.now() - PAUSES_KEPT_MS;
      for (const [id, { periods }] of this.#histories) {
        if (periods.every(({ endMs }) => endMs < oldMs)) this.#histories.delete(id);
      }
      if (this.#path === undefined) return;
      await writeFile(`${this.#path}.new`, JSON.stringify([...this.#histories]), { mode: 0o600 });
      await rename(`${this.#path}.new`, this.#path);
    });
  }
}
