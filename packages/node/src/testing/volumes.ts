import { TaskAccessError } from "@waggle/swarm-state";
import type {
  NodeDataAccess,
  ImageRequest,
  NodeVolumes,
  Task,
  VolumeAccess,
  VolumeCopies,
  MoveAttempt,
  VolumeFiles,
} from "@waggle/swarm-state";
import { isReportedVolume, stagingVolumeName } from "@waggle/swarm-state/internal";
import { SimulatedStores, type StoreHost } from "./volume-stores.ts";

/** Reading or writing one byte takes this long, so that a test can interrupt a small copy. */
const BYTE_MS = 100;

type Pause = (ms: number) => Promise<void>;

interface Stage extends MoveAttempt {
  readonly target: string;
  state: "incoming" | "complete" | "swapping";
  readonly onSwap?: () => void;
}

/** A map of volume contents that reports creations and removals, including those by a test. */
class Contents extends Map<string, string> {
  onChange: (() => void) | undefined;
  /** How often each volume was created. */
  readonly births = new Map<string, number>();

  /** When the content of each volume last changed. */
  readonly changedAtMs = new Map<string, number>();
  now: () => number = () => 0;

  override set(name: string, content: string): this {
    const isNew = !this.has(name);
    if (this.get(name) !== content) this.changedAtMs.set(name, this.now());
    super.set(name, content);
    if (isNew) this.births.set(name, (this.births.get(name) ?? 0) + 1);
    if (isNew) this.onChange?.();
    return this;
  }

  /** Keeps the time of the last change, as a real disk does. */
  rename(name: string, newName: string): void {
    this.set(newName, this.get(name) ?? "");
    this.changedAtMs.set(newName, this.changedAtMs.get(name) ?? 0);
    this.delete(name);
  }

  override delete(name: string): boolean {
    const wasThere = super.delete(name);
    if (wasThere) this.onChange?.();
    return wasThere;
  }
}

/**
 * The volumes of one host. They survive its crashes. A volume's content is a text, which is also
 * its archive.
 */
export class SimulatedVolumes {
  readonly #contents = new Contents();
  readonly contents: Map<string, string> = this.#contents;
  /** The copies that have not replaced their volume yet, by the id of their move. */
  readonly staged: Map<string, string> = new Map<string, string>();
  readonly stores: SimulatedStores;
  /** Set it to `false`, and restart the node, to simulate a release without recovery points. */
  knowsPoints = true;
  /**
   * Set it to `false`, and restart the node, to simulate a release whose recovery points cannot
   * move to another node.
   */
  knowsTransfers = true;
  /**
   * Set it to simulate a node that copies through its Engine, and so writes straight into a volume.
   */
  obstacle: string | undefined = undefined;
  /**
   * Add the name of a volume to simulate that its disk is not mounted. No new task and no copy can
   * use it then.
   */
  readonly unmounted: Set<string> = new Set<string>();
  /** Loads an image for a move to this host. */
  loadImage: (request: ImageRequest) => Promise<void> = () => Promise.resolve();
  /**
   * The volumes that `write` has created. One counts as used when its content is no longer
   * `written`.
   */
  readonly #copies = new Map<string, MoveAttempt & { written: string }>();
  readonly #stages = new Map<string, Stage>();
  /** The move whose staging volume became the volume. */
  readonly #arrivals = new Map<string, string>();
  /** `NAME SINCE` of the pins that have ended. */
  readonly #departures = new Set<string>();

  /** `now` is the clock of the host, which dates the changes of volumes. */
  constructor(now: () => number = () => 0) {
    this.#contents.now = now;
    this.stores = new SimulatedStores(now);
  }

  /** Measures and deletes volumes. The host has every path, and knows nothing about its files. */
  data(): NodeDataAccess {
    return {
      measure: (place) => {
        const content = this.contents.get(place);
        if (content === undefined) return Promise.resolve(place.startsWith("/") ? {} : undefined);
        const changedAtMs = this.#contents.changedAtMs.get(place);
        return Promise.resolve({ isEmpty: content === "", bytes: content.length, changedAtMs });
      },
      remove: (name) => Promise.resolve(void this.contents.delete(name)),
    };
  }

  /** Whether the task comes with a pin that has ended. The node rejects it then. */
  hasLeft({ pins = [] }: Pick<Task, "pins">): boolean {
    return pins.some(({ name, sinceMs }) => this.#departures.has(`${name} ${sinceMs}`));
  }

  /** Says which of these volumes lacks its disk. */
  missingDiskOf(names: readonly string[]): string | undefined {
    const name = names.find((each) => this.unmounted.has(each));
    return name && `simulated: the disk of volume ${name} is not mounted`;
  }

  /** Replaces the listener for changes of the inventory. */
  watch(onChange: () => void): void {
    this.#contents.onChange = onChange;
    this.stores.watch(onChange);
  }

  /** Deletes all volumes but these, as `docker volume prune` does. Stores stay. */
  prune(used: readonly string[]): void {
    for (const name of this.contents.keys()) if (!used.includes(name)) this.contents.delete(name);
    for (const moveId of this.#stages.keys()) this.#dropStage(moveId);
  }

  /**
   * What the node reports. The part of a name before `_` is taken for the stack that created the
   * volume.
   */
  inventory(identity: string): NodeVolumes {
    const names = [...this.contents.keys()].filter(isReportedVolume).sort();
    const items = names.map((name) => ({ name, identity, stack: /^(.+?)_/.exec(name)?.[1] }));
    return { items, stored: this.knowsPoints ? this.stores.inventory() : undefined };
  }

  /** `pause` lets virtual time pass. It does not resolve once the agent's process has ended. */
  access(pause: Pause, usersOf: (name: string) => readonly string[] = () => []): VolumeAccess {
    const host = this.#storeHost(pause, usersOf);
    const copies = this.stores.access(host);
    return {
      files: this.#files(pause),
      copies: this.knowsPoints ? copies : withoutPoints(copies),
      points: this.knowsPoints ? this.stores.points(host) : undefined,
      inspect: async (name) => {
        await pause(BYTE_MS);
        this.#requireDisksOf([name]);
        const { moveId } = this.#copies.get(name) ?? {};
        return this.#contentOf(name) === undefined
          ? undefined
          : { identity: "", isLocal: true, labels: {}, moveId, users: usersOf(name) };
      },
      read: (name) => this.#read(name, pause),
      write: async (name, archive, options) => {
        const before = this.#copies.get(name);
        const isRetry = before?.moveId === options.moveId;
        if (isRetry) this.#requireUnused(name);
        const mayReplace = isRetry ? options.attempt > before.attempt : options.replaces;
        if (this.contents.has(name) && !mayReplace) throw failed("it exists");
        const copy = { ...options, written: "" };
        this.#copies.set(name, copy);
        this.contents.set(name, "");
        for await (const data of archive) {
          if (this.#copies.get(name) !== copy) throw failed("it was replaced");
          this.contents.set(name, (copy.written += Buffer.from(data).toString()));
        }
      },
      checksums: (name) => this.#checksums(name, pause),
      discard: async (name, moveId) => {
        await pause(BYTE_MS);
        if (name === stagingVolumeName(moveId)) this.#dropStage(moveId);
        if (this.#copies.get(name)?.moveId !== moveId) return;
        this.#requireUnused(name);
        this.contents.delete(name);
        this.#copies.delete(name);
      },
    };
  }

  #storeHost(pause: Pause, usersOf: StoreHost["usersOf"]): StoreHost {
    return {
      contents: this.contents,
      birthOf: (name) => this.#contents.births.get(name) ?? 0,
      changedAtMsOf: (name) => this.#contents.changedAtMs.get(name),
      usersOf,
      pause,
      loadImage: (request) => pause(BYTE_MS).then(() => this.loadImage(request)),
      requireUsable: (names = []) => {
        this.#requireDisksOf(names);
        if (this.obstacle !== undefined) throw failed(this.obstacle);
      },
      stage: ({ name: target, moveId, attempt }, content, onSwap) => {
        this.#begin({ target, moveId, attempt, state: "complete", onSwap });
        this.staged.set(moveId, content);
      },
      setAside: (name, { moveId, as, keepsVolume = false }) => {
        const content = this.contents.get(name);
        if (content === undefined || this.#arrivals.get(name) === moveId) return;
        if (usersOf(name).length > 0) throw failed(`a container uses volume ${name}`);
        // After a crash, the empty volume must not replace the data that were set aside.
        if (content === "") this.contents.delete(name);
        else this.#contents.rename(name, as);
        if (keepsVolume) this.contents.set(name, "");
      },
    };
  }

  #requireDisksOf(names: readonly string[]): void {
    const missingDisk = this.missingDiskOf(names);
    if (missingDisk !== undefined) throw failed(missingDisk);
  }

  #begin(stage: Stage): void {
    const before = this.#stages.get(stage.moveId);
    if (before !== undefined && (before.state === "swapping" || stage.attempt <= before.attempt)) {
      throw superseded();
    }
    this.#stages.set(stage.moveId, stage);
  }

  #files(pause: Pause): VolumeFiles {
    return {
      obstacle: () => Promise.resolve(this.obstacle),
      pack: (name) => this.#read(name, pause),
      digests: (name) => this.#checksums(name, pause),
      stage: async (target, archive, { moveId, attempt }) => {
        const stage: Stage = { target, moveId, attempt, state: "incoming" };
        this.#begin(stage);
        let content = "";
        for await (const data of archive) content += Buffer.from(data).toString();
        if (this.#stages.get(moveId) !== stage) throw superseded();
        this.staged.set(moveId, content);
        stage.state = "complete";
        return [];
      },
      stateOf: (moveId) => {
        const { state } = this.#stages.get(moveId) ?? {};
        return Promise.resolve(state === "incoming" ? undefined : state);
      },
      leave: (name, { sinceMs }) =>
        Promise.resolve(void this.#departures.add(`${name} ${sinceMs}`)),
      swap: async (moveId, { replaces }) => {
        await pause(BYTE_MS);
        this.#swap(moveId, replaces);
        await pause(BYTE_MS);
      },
    };
  }

  #swap(moveId: string, replaces: boolean): void {
    const stage = this.#stages.get(moveId);
    if (stage === undefined || stage.state === "incoming") throw failed("the copy has vanished");
    if (stage.state === "swapping") return;
    const { target } = stage;
    if (this.contents.has(target) && (!replaces || this.#arrivals.get(target) === moveId)) {
      throw failed("it exists");
    }
    this.contents.set(target, this.staged.get(moveId) ?? "");
    this.#arrivals.set(target, moveId);
    this.#copies.delete(target);
    this.staged.delete(moveId);
    stage.state = "swapping";
    stage.onSwap?.();
  }

  #dropStage(moveId: string): void {
    this.#stages.delete(moveId);
    this.staged.delete(moveId);
  }

  #requireUnused(name: string): void {
    const content = this.contents.get(name);
    if (content !== undefined && content !== this.#copies.get(name)?.written) {
      throw failed("tasks have written to it");
    }
  }

  #contentOf(name: string): string | undefined {
    return (
      this.contents.get(name) ??
      [...this.staged].find(([id]) => stagingVolumeName(id) === name)?.[1]
    );
  }

  async *#read(name: string, pause: Pause): AsyncGenerator<Uint8Array> {
    for (const byte of Buffer.from(this.#contentOf(name) ?? "")) {
      await pause(BYTE_MS);
      yield Uint8Array.of(byte);
    }
  }

  async *#checksums(name: string, pause: Pause): AsyncGenerator<string> {
    await pause(BYTE_MS * (this.#contentOf(name)?.length ?? 0));
    yield `content: ${this.#contentOf(name) ?? "none"}`;
  }
}

/**
 * Simulates a node of an earlier release, which ignores the request fields that it does not know.
 */
function withoutPoints(copies: VolumeCopies): VolumeCopies {
  const unknown = { keepMs: undefined, name: undefined, restored: undefined };
  return {
    ...copies,
    receive: (request, ...rest) => copies.receive({ ...request, ...unknown }, ...rest),
    copyHere: (request, progress) => copies.copyHere({ ...request, ...unknown }, progress),
    unpack: (storeId, stages, progress) => copies.unpack(storeId, stages, progress),
  };
}

function failed(message: string): TaskAccessError {
  return new TaskAccessError("failed", message);
}

function superseded(): TaskAccessError {
  return new TaskAccessError("unavailable", "another attempt has written the copy");
}
