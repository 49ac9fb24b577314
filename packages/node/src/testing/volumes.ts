import { text } from "node:stream/consumers";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  NodeDataAccess,
  ImageRequest,
  NodeVolumes,
  Task,
  VolumeAccess,
  MoveAttempt,
  VolumeFiles,
  VolumeWriteOptions,
} from "@waggle/swarm-state";
import { isReportedVolume, stagingVolumeName } from "@waggle/swarm-state/internal";
import { SimulatedHolds } from "./volume-holds.ts";
import { SimulatedStores, type StoreHost } from "./volume-stores.ts";

/** Reading or writing one byte takes this long, so that a test can interrupt a small copy. */
const BYTE_MS = 100;

type Pause = (ms: number) => Promise<void>;
type UsersOf = (name: string) => readonly string[];

interface Stage extends MoveAttempt {
  readonly target: string;
  state: "incoming" | "complete" | "swapping";
  readonly onSwap?: () => void;
}

/** What a node knows of a volume besides its content. It is deleted with the volume. */
interface VolumeRecord {
  /** A number that no other volume of the host has had. */
  readonly birth: number;
  changedAtMs: number;
  /** The attempt whose `write` created the volume. */
  writer?: MoveAttempt;
  /** Whether a task has had it. */
  isUsed?: boolean;
  /** The move whose staging volume became the volume. */
  arrival?: string;
  /** `sinceMs` of the pins that have ended. */
  readonly departures: Set<number>;
}

/** A map of volume contents that notices all changes, including those by a test. */
class Contents extends Map<string, string> {
  /** Called when a volume is created or deleted. */
  onChange: (() => void) | undefined;
  readonly #records = new Map<string, VolumeRecord>();
  readonly #now: () => number;
  readonly #stores: SimulatedStores;
  #births = 0;

  constructor(now: () => number, stores: SimulatedStores) {
    super();
    this.#now = now;
    this.#stores = stores;
  }

  recordOf(name: string): VolumeRecord | undefined {
    return this.has(name) ? this.#records.get(name) : undefined;
  }

  /** Gives a volume other files, and creates it if it is missing. */
  replace(name: string, content: string, changedAtMs = this.#now()): VolumeRecord {
    const before = this.recordOf(name);
    const record = before ?? { birth: ++this.#births, changedAtMs, departures: new Set() };
    record.changedAtMs = changedAtMs;
    this.#records.set(name, record);
    this.#stores.unlink(name);
    super.set(name, content);
    if (before === undefined) this.onChange?.();
    return record;
  }

  /** Writes into the files of a volume, as a task does. */
  override set(name: string, content: string): this {
    if (this.get(name) === content) return this;
    if (this.has(name)) this.#stores.unlink(name, "noticed");
    this.replace(name, content);
    return this;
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
  readonly contents: Map<string, string>;
  /** The data of each staging volume, by the id of its move. After the swap, the old data. */
  readonly staged: Map<string, string> = new Map<string, string>();
  readonly stores: SimulatedStores;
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
  readonly #contents: Contents;
  readonly #holds: SimulatedHolds;
  readonly #stages = new Map<string, Stage>();

  /** `now` is the clock of the host, which dates the changes of volumes. */
  constructor(now: () => number = () => 0) {
    this.stores = new SimulatedStores(now);
    this.#holds = new SimulatedHolds(this.stores, (moveId) => this.#dropStage(moveId));
    this.contents = this.#contents = new Contents(now, this.stores);
  }

  /** Measures and deletes volumes. The host has every path, and knows nothing about its files. */
  data(usersOf: UsersOf = () => []): NodeDataAccess {
    return {
      measure: (place) => {
        const content = this.contents.get(place);
        if (content === undefined) return Promise.resolve(place.startsWith("/") ? {} : undefined);
        const changedAtMs = this.#contents.recordOf(place)?.changedAtMs;
        return Promise.resolve({ isEmpty: content === "", bytes: content.length, changedAtMs });
      },
      remove: (name) =>
        usersOf(name).length > 0
          ? Promise.reject(new TaskAccessError("unavailable", "a task still uses it"))
          : Promise.resolve(void this.contents.delete(name)),
    };
  }

  /** Gives a volume to a task. As a Docker Engine does, it creates a missing one. */
  mount(name: string): void {
    (this.#contents.recordOf(name) ?? this.#contents.replace(name, "")).isUsed = true;
  }

  /** Whether the task comes with a pin that has ended. The node rejects it then. */
  hasLeft({ pins = [] }: Pick<Task, "pins">): boolean {
    return pins.some(({ name, sinceMs }) => this.#contents.recordOf(name)?.departures.has(sinceMs));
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
    this.#holds.releaseAll();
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
    return { items, stored: this.stores.inventory() };
  }

  /** `pause` lets virtual time pass. It does not resolve once the agent's process has ended. */
  access(pause: Pause, usersOf: UsersOf = () => []): VolumeAccess {
    const host = this.#storeHost(pause, usersOf);
    return {
      files: this.#files(pause, usersOf),
      copies: this.stores.access(host),
      points: { ...this.stores.points(host), ...this.#holds.access(host) },
      inspect: async (name) => {
        await pause(BYTE_MS);
        this.#requireDisksOf([name]);
        const stage = this.#stageNamed(name);
        if (stage === undefined && !this.contents.has(name)) return undefined;
        const moveId = (stage ?? this.#contents.recordOf(name)?.writer)?.moveId;
        return { identity: "", isLocal: true, labels: {}, moveId, users: usersOf(name) };
      },
      read: (name) => this.#read(name, pause),
      write: (name, archive, options) => this.#write(host, name, archive, options),
      checksums: (name) => this.#checksums(name, pause),
      discard: async (name, moveId) => {
        await pause(BYTE_MS);
        if (name === stagingVolumeName(moveId)) this.#dropStage(moveId);
        const record = this.#contents.recordOf(name);
        if (record?.writer?.moveId !== moveId) return;
        if (record.isUsed === true) throw failed("tasks may have written to it");
        this.contents.delete(name);
      },
    };
  }

  async #write(
    host: StoreHost,
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options: VolumeWriteOptions,
  ): Promise<void> {
    // An archive that fails at its start leaves the existing volume alone.
    const parts = archive[Symbol.asyncIterator]();
    let part = await parts.next();
    const { writer, isUsed = false } = this.#contents.recordOf(name) ?? {};
    const isRetry = writer?.moveId === options.moveId;
    const mayReplace = isRetry ? options.attempt > writer.attempt && !isUsed : options.replaces;
    if (this.contents.has(name) && !mayReplace) throw failed("it exists");
    requireNoUsers(name, host.usersOf(name));
    this.contents.delete(name);
    this.#contents.replace(name, "").writer = options;
    const isOwn = () => this.#contents.recordOf(name)?.writer === options;
    try {
      for (let written = ""; part.done !== true; part = await parts.next()) {
        if (!isOwn()) throw failed("it was replaced");
        this.contents.set(name, (written += Buffer.from(part.value).toString()));
      }
    } catch (error) {
      // After a crash of the agent, the incomplete volume stays.
      await host.pause(0);
      if (isOwn()) this.contents.delete(name);
      throw error;
    }
  }

  #storeHost(pause: Pause, usersOf: UsersOf): StoreHost {
    return {
      contents: this.contents,
      birthOf: (name) => this.#contents.recordOf(name)?.birth ?? 0,
      changedAtMsOf: (name) => this.#contents.recordOf(name)?.changedAtMs,
      usersOf,
      pause,
      loadImage: (request) => pause(BYTE_MS).then(() => this.loadImage(request)),
      requireUsable: (names = []) => {
        this.#requireDisksOf(names);
        if (this.obstacle === undefined) return;
        throw new TaskAccessError("unimplemented", this.obstacle, {
          reason: "cannot-copy-changes",
        });
      },
      stage: ({ name: target, moveId, attempt }, content, onSwap) => {
        if (this.#stages.get(moveId)?.state === "swapping") return;
        this.#begin({ target, moveId, attempt, state: "complete", onSwap });
        this.staged.set(moveId, content);
      },
      setAside: (name, { moveId, as, keepsVolume = false }) => {
        const record = this.#contents.recordOf(name);
        if (record === undefined || record.arrival === moveId) return;
        requireNoUsers(name, usersOf(name));
        const content = this.#contentOf(name);
        // After a crash, the empty volume must not replace the data that were set aside.
        if (content !== "") {
          if ((this.contents.get(as) ?? "") !== "") throw failed(`volume ${as} is not empty`);
          this.#contents.replace(as, content, record.changedAtMs);
        }
        if (keepsVolume) this.#contents.replace(name, "");
        else this.contents.delete(name);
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
    this.staged.delete(stage.moveId);
    this.#stages.set(stage.moveId, stage);
  }

  #files(pause: Pause, usersOf: UsersOf): VolumeFiles {
    return {
      obstacle: () => Promise.resolve(this.obstacle),
      pack: (name) => this.#read(name, pause),
      digests: (name) => this.#checksums(name, pause),
      stage: async (target, archive, { moveId, attempt }) => {
        const stage: Stage = { target, moveId, attempt, state: "incoming" };
        this.#begin(stage);
        const content = await text(archive).catch((error: unknown) => {
          if (this.#stages.get(moveId) === stage) this.#dropStage(moveId);
          throw error;
        });
        if (this.#stages.get(moveId) !== stage) throw superseded();
        this.staged.set(moveId, content);
        stage.state = "complete";
        return [];
      },
      stateOf: (moveId) => {
        const { state } = this.#stages.get(moveId) ?? {};
        // The question ends an upload, which belongs to an earlier attempt.
        if (state === "incoming") this.#dropStage(moveId);
        return Promise.resolve(state === "incoming" ? undefined : state);
      },
      leave: (name, { sinceMs }) =>
        Promise.resolve(void this.#contents.recordOf(name)?.departures.add(sinceMs)),
      swap: async (moveId, { replaces }) => {
        await pause(BYTE_MS);
        this.#swap(moveId, replaces, usersOf);
        await pause(BYTE_MS);
      },
    };
  }

  #swap(moveId: string, replaces: boolean, usersOf: UsersOf): void {
    const stage = this.#stages.get(moveId);
    if (stage === undefined || stage.state === "incoming") throw failed("the copy has vanished");
    if (stage.state === "swapping") return;
    const { target } = stage;
    const old = this.#contents.recordOf(target);
    if (old !== undefined && (!replaces || old.arrival === moveId)) throw failed("it exists");
    requireNoUsers(target, usersOf(target));
    const content = this.staged.get(moveId) ?? "";
    this.staged.set(moveId, this.contents.get(target) ?? "");
    // The volume loses the label of its writer, so it is created again.
    if (old?.writer !== undefined) this.contents.delete(target);
    this.#contents.replace(target, content).arrival = moveId;
    stage.state = "swapping";
    stage.onSwap?.();
  }

  #dropStage(moveId: string): void {
    this.#stages.delete(moveId);
    this.staged.delete(moveId);
  }

  #stageNamed(name: string): Stage | undefined {
    return [...this.#stages.values()].find(({ moveId }) => stagingVolumeName(moveId) === name);
  }

  #contentOf(name: string): string {
    const stage = this.#stageNamed(name);
    const content =
      stage?.state === "complete" ? this.staged.get(stage.moveId) : this.contents.get(name);
    if (content === undefined) throw new TaskAccessError("not-found", `there is no volume ${name}`);
    return content;
  }

  async *#read(name: string, pause: Pause): AsyncGenerator<Uint8Array> {
    for (const byte of Buffer.from(this.#contentOf(name))) {
      await pause(BYTE_MS);
      yield Uint8Array.of(byte);
    }
  }

  async *#checksums(name: string, pause: Pause): AsyncGenerator<string> {
    await pause(BYTE_MS * this.#contentOf(name).length);
    yield `content: ${this.#contentOf(name)}`;
  }
}

function requireNoUsers(name: string, users: readonly string[]): void {
  if (users.length > 0) throw failed(`a container uses volume ${name}`);
}

function failed(message: string): TaskAccessError {
  return new TaskAccessError("failed", message);
}

function superseded(): TaskAccessError {
  return new TaskAccessError("unavailable", "another attempt has written the copy");
}
