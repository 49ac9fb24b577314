import { type FileHandle, mkdir, open, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Task } from "@waggle/swarm-state";
import {
  createConcurrencyLimiter,
  logOriginOf,
  oneAtATime,
  orTimeout,
  singleFlight,
} from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { AgentError } from "../errors.ts";
import type { OpenLogFiles } from "../executor.ts";
import { readDiskSpace } from "../system/disk-space.ts";
import { ignoreMissing, syncEntries } from "../system/files.ts";
import { moveFilesTo } from "../system/open-files.ts";
import {
  budgetOf,
  bytesOf,
  continuesLoop,
  type DiskBytes,
  newLogBytesMax,
  logsToEvict,
} from "./budget.ts";
import { type RetainedLogHeader, type RetainedLog, readRetainedLog } from "./retained-log.ts";
import { KEPT_COPIES_MAX, SEARCH_STEP_MS_MAX } from "./limits.ts";

const UNFINISHED = ".new";
/** Files with other names are left alone. */
const OWN_FILE = /^[\da-z]{25}(?:\.\d+)?(?:\.new)?$/;

/** Yields the records of a log, in about this many bytes. */
type Content = (bytesMax: number) => AsyncIterable<Uint8Array | string>;

/**
 * The folder with the retained logs of a node. The files are its only state, so a user may delete
 * them.
 */
export class RetainedLogStore {
  readonly #folder: string;
  readonly #clock: AgentClock;
  readonly #readSpace: typeof readDiskBytes;
  readonly #logs = new Map<string, RetainedLog>();
  /** By the name of the unfinished file. */
  readonly #writing = new Map<string, Promise<void>>();
  readonly #limitWrites = createConcurrencyLimiter(KEPT_COPIES_MAX);
  readonly #exclusively = oneAtATime();
  #isLoaded = false;

  constructor(folder: string, clock: AgentClock, readSpace: typeof readDiskBytes = readDiskBytes) {
    this.#folder = folder;
    this.#clock = clock;
    this.#readSpace = readSpace;
  }

  /** `refresh: true` lists the folder again, so that no deleted log is served from the cache. */
  async list({ refresh = false }: { readonly refresh?: boolean } = {}): Promise<RetainedLog[]> {
    const isCurrent = (): boolean => this.#isLoaded && !refresh;
    if (!isCurrent()) {
      const loaded = this.#exclusively(async () => isCurrent() || this.#load());
      if ((await orTimeout(this.#clock, SEARCH_STEP_MS_MAX, loaded)) === "timeout") {
        throw new AgentError("directory-unusable", "the disk is too slow");
      }
    }
    return [...this.#logs.values()];
  }

  pathOf({ name }: RetainedLog): string {
    return join(this.#folder, name);
  }

  /** Rejects with `ENOENT` if the log was deleted meanwhile. */
  async open(log: RetainedLog): Promise<OpenLogFiles> {
    await using opened = new AsyncDisposableStack();
    return moveFilesTo([opened.use(await open(this.pathOf(log)))], opened);
  }

  /** Stores a log durably, unless it is empty or is there already. */
  add(name: string, task: Task, content: Content, signal: AbortSignal): Promise<void> {
    return singleFlight(this.#writing, name + UNFINISHED, () =>
      this.#limitWrites(async () => {
        if (!signal.aborted) await this.#add(name, task, content);
      }),
    );
  }

  /** Deletes what is too old, or beyond the budget. */
  check(): Promise<void> {
    return this.#exclusively(() => this.#load().then(() => this.#evict()));
  }

  /** Deletes all logs, and resolves to their bytes. */
  prune(): Promise<number> {
    return this.#exclusively(async () => {
      await this.#load();
      const logs = [...this.#logs.values()];
      for (const { name } of logs) await this.#delete(name);
      return bytesOf(logs);
    });
  }

  async #add(name: string, task: Task, content: Content): Promise<void> {
    const logs = await this.list();
    if (this.#logs.has(name)) return;
    const path = join(this.#folder, name);
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const allowedBytes = newLogBytesMax(await this.#readSpace(this.#folder), logs);
    if (allowedBytes === 0) throw new AgentError("directory-unusable", "the disk is full");
    try {
      const header = headerOf(task, logs, this.#clock.now());
      if (!(await writeLog(path + UNFINISHED, header, content(allowedBytes)))) return;
      await rename(path + UNFINISHED, path);
    } finally {
      await rm(path + UNFINISHED, { force: true });
    }
    await syncEntries(this.#folder);
    await this.#exclusively(() => this.#index(name).then(() => this.#evict()));
  }

  async #load(): Promise<void> {
    const names = new Set(await readdir(this.#folder).catch(ignoreMissing));
    for (const name of this.#logs.keys()) if (!names.has(name)) this.#logs.delete(name);
    for (const name of names) {
      if (this.#logs.has(name) || this.#writing.has(name) || !OWN_FILE.test(name)) continue;
      // One unreadable file must not hide the others. The next check tries again.
      await this.#index(name).catch(() => undefined);
    }
    this.#isLoaded = true;
  }

  async #index(name: string): Promise<void> {
    const log = name.endsWith(UNFINISHED) ? undefined : await readRetainedLog(this.#folder, name);
    if (log === undefined) await this.#delete(name);
    else this.#logs.set(name, log);
  }

  async #evict(): Promise<void> {
    const logs = [...this.#logs.values()];
    if (logs.length === 0) return;
    const budget = budgetOf(await this.#readSpace(this.#folder), logs);
    for (const { name } of logsToEvict(logs, budget, this.#clock.now())) await this.#delete(name);
  }

  async #delete(name: string): Promise<void> {
    await rm(join(this.#folder, name), { force: true });
    this.#logs.delete(name);
  }
}

function headerOf(task: Task, logs: readonly RetainedLog[], keptAtMs: number): RetainedLogHeader {
  const origin = logOriginOf(task);
  const failedAtMs = task.status.state === "failed" ? task.status.timestampMs : undefined;
  const isFirstFailure = failedAtMs !== undefined && !continuesLoop(logs, origin, failedAtMs);
  return { origin, createdAtMs: task.createdAtMs, keptAtMs, failedAtMs, isFirstFailure };
}

/** Resolves to whether there were records. */
async function writeLog(path: string, header: RetainedLogHeader, records: ReturnType<Content>) {
  await using opened = new AsyncDisposableStack();
  let file: FileHandle | undefined;
  for await (const data of records) {
    if (file === undefined) {
      file = opened.use(await open(path, "w", 0o600));
      await file.writeFile(`${JSON.stringify(header)}\n`);
    }
    await file.writeFile(data);
  }
  await file?.sync();
  return file !== undefined;
}

async function readDiskBytes(folder: string): Promise<DiskBytes> {
  const { totalBytes, freeBytes } = await readDiskSpace(folder);
  return { totalBytes: totalBytes === 0 ? Infinity : totalBytes, freeBytes };
}
