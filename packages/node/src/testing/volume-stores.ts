import { createHash } from "node:crypto";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  CopyBarrier,
  CopyRequest,
  CopyResult,
  CopyStage,
  NodeVolumes,
  PointRequest,
  UnpackOptions,
  VolumeCopies,
  VolumePoints,
} from "@waggle/swarm-state";
import { CopyBarriers } from "@waggle/swarm-state/internal";
import {
  baseOf,
  bytesOf,
  type ChangesTrailer,
  copyAfter,
  DAMAGE,
  diskFull,
  fileOf,
  type Files,
  historyOf,
  evictPoints,
  pointsOf,
  requireApplicable,
  type StoredFiles,
  verify,
  volumesIn,
} from "./stored-copy.ts";

/** Each step and each changed byte takes this long, so that a test can interrupt a small copy. */
const STEP_MS = 100;

/** What follows the content of a damaged volume, if a user accepts the damage. */
const DAMAGED_BYTE = "?";

/** What the stores need of their host. */
export interface StoreHost {
  readonly contents: ReadonlyMap<string, string>;
  /** Changes when the volume is deleted and created again. */
  birthOf(name: string): number;
  changedAtMsOf?(name: string): number | undefined;
  usersOf(name: string): readonly string[];
  pause(ms: number): Promise<void>;
  /** Also throws if the disk of one of these volumes is not mounted. */
  requireUsable(names?: readonly string[]): void;
  /** `onSwap` is called when the staging volume becomes the volume. */
  stage(stage: CopyStage, content: string, onSwap: () => void): void;
  loadImage: VolumeCopies["loadImage"];
  setAside: (...call: Parameters<VolumeCopies["setAside"]>) => void;
}

/** The copy stores of one host. They survive its crashes, and a prune. */
export class SimulatedStores {
  /** The latest complete copy of each copy store, by store id. */
  readonly copies: Map<string, StoredFiles> = new Map<string, StoredFiles>();
  /**
   * How many earlier recovery points of each copy store fit on the disk. Older ones are evicted.
   */
  roomForPoints = Infinity;
  /** The pause that a copy of a volume in use needs. */
  pauseMs = 10;
  isFull = false;
  /** The size of the largest temporary copy that fits on the disk. */
  freeBytes = Infinity;
  /** Whether the volumes of this host have too many files for a store. */
  isBeyondLimits = false;
  /** How often this host has paused containers. */
  pauses = 0;
  /** The volumes of the stores whose first copy has begun, but not arrived. */
  readonly #unfilled = new Map<string, readonly string[]>();
  /** What this host has last sent to each store. */
  readonly #sent = new Map<string, { files: Files; base: string }>();
  /** The last call for each store. */
  readonly #generations = new Map<string, number>();
  /** The reads of points that are in flight. */
  readonly #reads = new Set<PointRequest>();
  readonly #paused = new Set<readonly string[]>();
  readonly #barriers = new CopyBarriers();
  readonly #now: () => number;
  #onChange: (() => void) | undefined;
  #count = 0;

  /** `now` is the clock of the host. */
  constructor(now: () => number = () => 0) {
    this.#now = now;
  }

  /** Changes a byte of the whole copy, or of an earlier point, as a failing disk does. */
  damage(storeId: string, pointId?: string): void {
    const copy = this.copies.get(storeId);
    const point = copy && pointsOf(copy).findLast(({ id }) => id === (pointId ?? id));
    if (point !== undefined) point.damage ??= "unnoticed";
  }

  /** A volume stops sharing its files with stores. `damage` says that a task has changed them. */
  unlink(name: string, damage?: "noticed"): void {
    for (const copy of this.copies.values()) {
      if (copy.linked.delete(name)) copy.damage = damage ?? copy.damage;
    }
  }

  /**
   * Whether this volume's containers are paused, waiting for the other copies of the same
   * coordinated snapshot to pause theirs.
   */
  isPaused(name: string): boolean {
    return [...this.#paused].some((names) => names.includes(name));
  }

  /** What the node reports of its stores. */
  inventory(): NodeVolumes["stored"] {
    const stored = [...this.copies.keys(), ...this.#unfilled.keys()].flatMap((storeId) => {
      const names = this.copies.get(storeId)?.reported ?? this.#unfilled.get(storeId) ?? [];
      return names.map((name) => ({ name, storeId }));
    });
    return stored.length === 0 ? undefined : stored;
  }

  /**
   * Call it when the agent starts. It replaces the listener for changes of the inventory, and ends
   * all reads.
   */
  watch(onChange: () => void): void {
    this.#onChange = onChange;
    this.#reads.clear();
    this.#paused.clear();
  }

  points(
    host: StoreHost,
  ): Pick<VolumePoints, "history" | "read" | "check" | "sendStore" | "receiveStore"> {
    return {
      history: async (storeId) => {
        await host.pause(0);
        const copy = this.copies.get(storeId);
        return copy && historyOf(copy);
      },
      read: (request) => this.#read(host, request),
      check: async (storeId, progress) => {
        this.#requireUnread(storeId);
        await host.pause(0);
        progress();
        const copy = this.copies.get(storeId);
        if (copy === undefined) return;
        evictPoints(copy, this.roomForPoints, this.#now());
        for (const point of copy.earlier ?? []) point.damage &&= "noticed";
        if (copy.damage === "unnoticed") verify(copy);
      },
      sendStore: (storeId) => this.#sendStore(host, storeId),
      receiveStore: async ({ storeId, names }, data, progress) => {
        const request = { storeId, names, isTemporary: false };
        const text = await this.#readAll(host, request, data, progress);
        if (this.copies.has(storeId)) throw new TaskAccessError("failed", "it has a copy already");
        const copy = JSON.parse(text) as StoredFiles;
        this.copies.set(storeId, { ...copy, linked: new Set(), reported: names });
        this.#unfilled.delete(storeId);
        await host.pause(STEP_MS);
      },
    };
  }

  access(host: StoreHost): VolumeCopies {
    const begin = async (storeId: string): Promise<void> => {
      this.#nextGeneration(host, storeId);
      await host.pause(STEP_MS);
    };
    return {
      inspect: async (storeId) => {
        await begin(storeId);
        const copy = this.copies.get(storeId);
        if (copy === undefined) return undefined;
        const damage = copy.damage === "noticed" ? DAMAGE : undefined;
        return { names: Object.keys(copy.files), base: baseOf(copy), damage };
      },
      changes: (request) => this.#changes(host, request),
      advance: (request) => this.#barriers.advance(request, new AbortController().signal),
      receive: (request, changes, progress) => this.#receive(host, request, changes, progress),
      copyHere: (request, progress) => {
        const base = baseOf(this.copies.get(request.storeId));
        return this.#receive(host, request, this.#changes(host, { ...request, base }), progress);
      },
      unpack: async (storeId, stages, progress, options) => {
        for (const read of this.#reads) if (read.storeId === storeId) this.#reads.delete(read);
        await begin(storeId);
        // A missing volume fails the call before it has staged another.
        for (const { name } of stages) fileOf(this.#require(storeId), name);
        for (const stage of stages) {
          this.#unpack(host, storeId, stage, options);
          progress();
          await host.pause(STEP_MS);
        }
      },
      loadImage: host.loadImage,
      setAside: async (name, options) => {
        await host.pause(STEP_MS);
        host.setAside(name, options);
      },
      remove: async (storeId) => {
        await begin(storeId);
        if (this.copies.delete(storeId) || this.#unfilled.delete(storeId)) this.#onChange?.();
      },
    };
  }

  /** Ends the earlier calls that change the store. */
  #nextGeneration(host: StoreHost, storeId: string): number {
    host.requireUsable();
    this.#requireUnread(storeId);
    this.#generations.set(storeId, ++this.#count);
    return this.#count;
  }

  #requireUnread(storeId: string): void {
    if (![...this.#reads].some((read) => read.storeId === storeId)) return;
    throw new TaskAccessError("unavailable", "a restore or an export is reading the copy", {
      reason: "store-is-read",
    });
  }

  #unpack(host: StoreHost, storeId: string, stage: CopyStage, { check }: UnpackOptions = {}): void {
    const { name, into = stage } = stage;
    const copy = this.#require(storeId);
    if (check === "all" || (check === undefined && copy.damage === "noticed")) verify(copy);
    // Points build on the files of the store, so the staging volume needs free disk space for its
    // own.
    const hasOwnFiles = copy.earlier !== undefined && !this.isFull;
    if (!hasOwnFiles) {
      evictPoints(copy, 0, this.#now());
      copy.base = "";
    }
    const content = fileOf(copy, name).content + (copy.damage === undefined ? "" : DAMAGED_BYTE);
    host.stage({ ...stage, name: into.name }, content, () => {
      if (!hasOwnFiles) copy.linked.add(into.name);
    });
  }

  #require(storeId: string): StoredFiles {
    const copy = this.copies.get(storeId);
    if (copy === undefined) throw new TaskAccessError("not-found", "it has no copy");
    return copy;
  }

  /** Yields a space for each byte of the whole copy, and then the store as JSON. */
  async *#sendStore(host: StoreHost, storeId: string): AsyncGenerator<Uint8Array> {
    host.requireUsable();
    const copy = this.#require(storeId);
    for (let left = bytesOf(copy.files); left > 0; left--) {
      await host.pause(STEP_MS);
      yield Buffer.from(" ");
    }
    if (this.copies.get(storeId) !== copy) {
      throw new TaskAccessError("unavailable", "the copy changed while it was sent");
    }
    yield Buffer.from(JSON.stringify(copy));
  }

  /** Yields as `#changes` does. */
  async *#read(host: StoreHost, request: PointRequest): AsyncGenerator<Uint8Array> {
    const { storeId, pointId, name } = request;
    host.requireUsable();
    this.#reads.add(request);
    try {
      await host.pause(STEP_MS);
      const point = pointsOf(this.#require(storeId)).find(({ id }) => id === pointId);
      if (point === undefined) throw new TaskAccessError("not-found", `no point ${pointId}`);
      const file = fileOf(point, name);
      for (let left = file.content.length; left > 0; left--) {
        await host.pause(STEP_MS);
        if (!this.#reads.has(request)) {
          throw new TaskAccessError("unavailable", "a later call has taken the store");
        }
        yield Buffer.from(" ");
      }
      if (point.damage !== undefined) {
        throw new TaskAccessError("failed", `the point ${pointId} is damaged: ${DAMAGE}`, {
          reason: "damaged",
        });
      }
      const base = String(++this.#count);
      const sent: ChangesTrailer = { files: { [name]: file }, base, pauseMs: 0 };
      yield Buffer.from(JSON.stringify(sent));
    } finally {
      this.#reads.delete(request);
    }
  }

  /**
   * Yields a space for each changed byte, and then all files as JSON. Without a pause, each volume
   * shows another instant.
   */
  async *#changes(
    host: StoreHost,
    request: CopyRequest & { base: string },
  ): AsyncGenerator<Uint8Array> {
    const { storeId, maxPauseMs } = request;
    const names = request.names.toSorted();
    host.requireUsable(names);
    if (this.isBeyondLimits) throw new TaskAccessError("unimplemented", "too many files");
    const sent = this.#sent.get(storeId);
    const read = (name: string): [string, Files[string]] => {
      const content = host.contents.get(name);
      if (content === undefined) {
        throw new TaskAccessError("not-found", `there is no volume ${name}`);
      }
      const changedAtMs = host.changedAtMsOf?.(name);
      return [name, { content, identity: String(host.birthOf(name)), changedAtMs }];
    };
    const early = [];
    for (const name of names) {
      const [, file] = read(name);
      early.push([name, file] as const);
      const known = sent?.base === request.base ? (sent.files[name]?.content ?? "") : "";
      const changed = file.content.length - (file.content.startsWith(known) ? known.length : 0);
      for (let step = 0; step <= changed; step++) {
        await host.pause(STEP_MS);
        yield Buffer.from(" ");
      }
    }
    yield* this.#wait(host, request, "sent");
    yield* this.#wait(host, request, "ready");
    const isPaused = maxPauseMs > 0 && names.some((name) => host.usersOf(name).length > 0);
    const pauseMs = isPaused ? this.pauseMs : 0;
    if (isPaused) this.pauses++;
    if (pauseMs > maxPauseMs) {
      throw new TaskAccessError("failed", `the copy needs a pause of more than ${maxPauseMs} ms`, {
        reason: "pause-too-short",
      });
    }
    const files = Object.fromEntries(maxPauseMs > 0 ? names.map(read) : early);
    this.#paused.add(names);
    try {
      yield* this.#wait(host, request, "paused");
    } finally {
      this.#paused.delete(names);
    }
    const base = String(++this.#count);
    this.#sent.set(storeId, { files, base });
    const since = sent?.base === request.base ? sent.base : undefined;
    const end: ChangesTrailer = { files, base, pauseMs, since };
    yield Buffer.from(JSON.stringify(end));
  }

  /** Yields keepalives until the copy may pass. */
  async *#wait(host: StoreHost, request: CopyRequest, at: CopyBarrier): AsyncGenerator<Uint8Array> {
    if (request.moment === undefined) return;
    const passed = this.#barriers.wait(request, at, new AbortController().signal).then(() => true);
    while (!(await Promise.race([passed, host.pause(10 * STEP_MS)]))) yield Buffer.from(" ");
  }

  async #readAll(
    host: StoreHost,
    { storeId, names, isTemporary }: Pick<CopyRequest, "storeId" | "names" | "isTemporary">,
    changes: AsyncIterable<Uint8Array>,
    progress: () => void,
  ): Promise<string> {
    const generation = this.#nextGeneration(host, storeId);
    if (!isTemporary && !this.copies.has(storeId)) {
      this.#unfilled.set(storeId, names);
      this.#onChange?.();
    }
    let text = "";
    for await (const data of changes) {
      text += Buffer.from(data).toString();
      progress();
    }
    await host.pause(STEP_MS);
    if (this.#generations.get(storeId) !== generation) {
      throw new TaskAccessError("unavailable", "a later call has taken the store");
    }
    if (this.isFull) throw diskFull();
    return text;
  }

  async #receive(
    host: StoreHost,
    request: CopyRequest,
    changes: AsyncIterable<Uint8Array>,
    progress: () => void,
  ): Promise<CopyResult> {
    const { storeId, nowMs = this.#now() } = request;
    const startMs = this.#now();
    const text = await this.#readAll(host, request, changes, progress);
    const sent = JSON.parse(text) as ChangesTrailer;
    const { files, pauseMs } = sent;
    const last = this.copies.get(storeId);
    requireApplicable(sent, last, request);
    if (request.isTemporary && bytesOf(files) > this.freeBytes) throw diskFull();
    // Ids must also differ between the stores of a volume.
    const hash = createHash("sha256")
      .update(`${storeId} ${++this.#count}`)
      .digest("hex");
    const atMs = nowMs + Math.max(this.#now() - startMs - STEP_MS, 0);
    const copy = { ...copyAfter(last, sent, request), id: hash.slice(0, 8), atMs };
    evictPoints(copy, this.roomForPoints, this.#now());
    this.copies.set(storeId, copy);
    this.#unfilled.delete(storeId);
    await host.pause(STEP_MS);
    if (request.isThorough) verify(copy);
    return { ageMs: 2 * STEP_MS, pauseMs, bytes: bytesOf(files), volumes: volumesIn(files) };
  }
}
