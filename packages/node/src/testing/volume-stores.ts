import { TaskAccessError } from "@waggle/swarm-state";
import type { CopyRequest, CopyResult, CopyStage, VolumeCopies } from "@waggle/swarm-state";

/** Each step and each changed byte takes this long, so that a test can interrupt a small copy. */
const STEP_MS = 100;

type Files = Readonly<Record<string, { readonly content: string; readonly identity: string }>>;

/** What the stores need of their host. */
export interface StoreHost {
  readonly contents: ReadonlyMap<string, string>;
  /** Changes when the volume is deleted and created again. */
  birthOf(name: string): number;
  usersOf(name: string): readonly string[];
  pause(ms: number): Promise<void>;
  /** Also throws if the disk of one of these volumes is not mounted. */
  requireUsable(names?: readonly string[]): void;
  /** `onSwap` is called when the stage becomes the volume. */
  stage(stage: CopyStage, content: string, onSwap: () => void): void;
  loadImage: VolumeCopies["loadImage"];
  setAside: (...call: Parameters<VolumeCopies["setAside"]>) => void;
}

/** The stores of one host. They survive its crashes. */
export class SimulatedStores {
  /** The whole copies by the id of their store. `linked` has the volumes that share their files with the store. */
  readonly copies = new Map<string, { files: Files; base: string; linked: Set<string> }>();
  /** The pause that a copy of a volume in use needs. */
  pauseMs = 10;
  isFull = false;
  /** Whether the volumes of this host have too many files for a store. */
  isBeyondLimits = false;
  /** How often this host has paused containers. */
  pauses = 0;
  /** What this host has last sent to each store. */
  readonly #sent = new Map<string, { files: Files; base: string }>();
  /** The last call for each store. */
  readonly #turns = new Map<string, number>();
  #count = 0;

  access(host: StoreHost): VolumeCopies {
    const begin = async (storeId: string): Promise<void> => {
      host.requireUsable();
      this.#turns.set(storeId, ++this.#count);
      await host.pause(STEP_MS);
    };
    return {
      inspect: async (storeId) => {
        await begin(storeId);
        const { files, base = "", linked = [] } = this.copies.get(storeId) ?? {};
        const isChanged = [...linked].some(
          (name) => host.contents.get(name) !== files?.[name]?.content,
        );
        return (
          files && {
            names: Object.keys(files),
            base,
            damage: isChanged ? "a file was changed" : undefined,
          }
        );
      },
      changes: (request) => this.#changes(host, request),
      receive: (request, changes, progress) => this.#receive(host, request, changes, progress),
      copyHere: (request, progress) => {
        const base = this.copies.get(request.storeId)?.base ?? "";
        return this.#receive(host, request, this.#changes(host, { ...request, base }), progress);
      },
      unpack: async (storeId, stages, progress) => {
        await begin(storeId);
        for (const stage of stages) {
          const { name } = stage;
          const copy = this.copies.get(storeId);
          const file = copy?.files[name];
          if (copy === undefined || file === undefined)
            throw new TaskAccessError("not-found", `the store has no volume ${name}`);
          copy.base = "";
          if (copy.linked.has(name) && host.contents.get(name) !== file.content)
            throw new TaskAccessError("failed", "a file of the copy was changed");
          host.stage(stage, file.content, () => copy.linked.add(name));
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
        this.copies.delete(storeId);
      },
    };
  }

  /** Yields a space for each changed byte, and then all files as JSON. Without a pause, each volume shows another instant. */
  async *#changes(
    host: StoreHost,
    request: CopyRequest & { base: string },
  ): AsyncGenerator<Uint8Array> {
    const { storeId, names, maxPauseMs } = request;
    host.requireUsable(names);
    if (this.isBeyondLimits) throw new TaskAccessError("unimplemented", "too many files");
    const sent = this.#sent.get(storeId);
    const read = (name: string): [string, Files[string]] => {
      const content = host.contents.get(name);
      if (content === undefined)
        throw new TaskAccessError("not-found", `there is no volume ${name}`);
      return [name, { content, identity: String(host.birthOf(name)) }];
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
    const isPaused = maxPauseMs > 0 && names.some((name) => host.usersOf(name).length > 0);
    const pauseMs = isPaused ? this.pauseMs : 0;
    if (isPaused) this.pauses++;
    if (pauseMs > maxPauseMs)
      throw new TaskAccessError("failed", `the copy needs a pause of more than ${maxPauseMs} ms`, {
        reason: "pause-too-short",
      });
    const files = Object.fromEntries(maxPauseMs > 0 ? names.map(read) : early);
    const base = String(++this.#count);
    this.#sent.set(storeId, { files, base });
    yield Buffer.from(JSON.stringify({ files, base, pauseMs }));
  }

  async #receive(
    host: StoreHost,
    { storeId, known }: CopyRequest,
    changes: AsyncIterable<Uint8Array>,
    progress: () => void,
  ): Promise<CopyResult> {
    host.requireUsable();
    const turn = ++this.#count;
    this.#turns.set(storeId, turn);
    let text = "";
    for await (const data of changes) {
      text += Buffer.from(data).toString();
      progress();
    }
    await host.pause(STEP_MS);
    if (this.#turns.get(storeId) !== turn)
      throw new TaskAccessError("unavailable", "a later call has taken the store");
    if (this.isFull)
      throw new TaskAccessError("failed", "its disk is full", { reason: "disk-full" });
    const { files, base, pauseMs } = JSON.parse(text) as {
      files: Files;
      base: string;
      pauseMs: number;
    };
    const before = this.copies.get(storeId)?.files;
    for (const { name, identity } of [...(known ?? []), ...volumesIn(before)])
      if ((files[name]?.identity ?? identity) !== identity)
        throw new TaskAccessError("not-found", `volume ${name} was deleted and created again`);
    this.copies.set(storeId, { files, base, linked: new Set() });
    await host.pause(STEP_MS);
    const bytes = Object.values(files).reduce((sum, { content }) => sum + content.length, 0);
    return { ageMs: 2 * STEP_MS, pauseMs, bytes, volumes: volumesIn(files) };
  }
}

function volumesIn(files: Files = {}): CopyResult["volumes"] {
  return Object.entries(files).map(([name, { identity }]) => ({ name, identity }));
}
