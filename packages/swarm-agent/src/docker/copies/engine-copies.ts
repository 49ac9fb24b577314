import { randomUUID } from "node:crypto";
import { readdir, realpath, rename, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type CopyRequest, TaskAccessError, type VolumeCopies } from "@waggle/swarm-state";
import { orAborted, type Progress } from "@waggle/swarm-state/internal";
import { readText, runProgram, writeFileAtomically } from "../../internal/system.ts";
import { listContainers } from "../engine/containers.ts";
import { listAt, textAt } from "../engine/json.ts";
import { VOLUME_STAGE_KEPT_MS } from "../limits.ts";
import type { ExecutorParts } from "../parts.ts";
import { createVolume, removeVolume, rethrow, RUNNING } from "../volumes/engine-calls.ts";
import type { FolderVolumes } from "../volumes/folder-volumes.ts";
import { inspectVolume, isLocalVolume, requireVolume } from "../volumes/required.ts";
import { ownLabelsOf } from "../volumes/stage.ts";
import { setAside } from "../volumes/swap.ts";
import { Turns } from "../volumes/turns.ts";
import { COPY_INDEX_KEPT_MS } from "./limits.ts";
import { pauseContainers } from "./pause.ts";
import { type Change, packed, unpacked } from "./records.ts";
import { changesOf, type Source, type Writers } from "./sender.ts";
import { Store } from "./store.ts";
import { unpackStore } from "./unpack.ts";

/** Begins the name of a store's volume, and of the sender's folder beside the mountpoint of a copied volume. */
const PREFIX = "waggle-copy-";
/** Marks a store. Its value is `temporary` or `standby`. */
const STORE_LABEL = "waggle.volume-store";
/** A file beside the mountpoint, so it vanishes with the volume. */
const IDENTITY_FILE = "waggle-identity";

/** Copies the volumes of a Docker Engine, and keeps stores as further volumes. */
export class EngineCopies {
  readonly #parts: ExecutorParts;
  readonly #folders: FolderVolumes;
  readonly #turns = new Turns();
  #calls = 0;
  #isUsable = false;

  constructor(parts: ExecutorParts, folders: FolderVolumes) {
    this.#parts = parts;
    this.#folders = folders;
  }

  access(signal: AbortSignal): VolumeCopies {
    const receive = (
      request: CopyRequest,
      changes: (own: AbortSignal) => AsyncIterable<Change>,
      progress: Progress,
      startMs = performance.now(),
    ) =>
      this.#inTurn(request.storeId, signal, async (name, own) => {
        const labels = { [STORE_LABEL]: request.isTemporary ? "temporary" : "standby" };
        const volume = await createVolume(this.#parts.engine, name, labels);
        return (await storeIn(volume, progress)).receive(changes(own), request, startMs);
      });
    return {
      inspect: (storeId) =>
        this.#inTurn(storeId, signal, async (name) => {
          const volume = await inspectVolume(this.#parts.engine, name);
          const copy = volume === undefined ? undefined : await (await storeIn(volume)).inspect();
          return copy && { names: copy.names, base: copy.base, damage: copy.damage };
        }),
      changes: (request) => packed(this.#changes(request, signal)),
      receive: (request, changes, progress) =>
        receive(request, (own) => unpacked(until(changes, own, progress)), progress),
      copyHere: async (request, progress) => {
        const { base = "" } = (await this.access(signal).inspect(request.storeId)) ?? {};
        return receive(
          request,
          (own) => until(this.#changes({ ...request, base }, own), own, progress),
          progress,
        );
      },
      unpack: (storeId, stages, progress) =>
        this.#inTurn(storeId, signal, async (name, own) => {
          const store = await storeIn(await requireVolume(this.#parts.engine, name), progress);
          await unpackStore(
            store,
            stages,
            { signal: own, progress },
            async (stage, { labels }, folder) => {
              if ((await this.#folders.files(own).stateOf(stage.moveId)) === "swapping") return;
              const fill = (empty: string) => rename(folder, empty).then(() => []);
              await this.#folders.stage(stage.name, { ...stage, labels, signal: own }, fill);
            },
          );
        }),
      setAside: (name, options) => setAside(this.#parts.engine, name, options).catch(rethrow),
      remove: (storeId) => this.#inTurn(storeId, signal, (name) => this.#remove(name)),
    };
  }

  /** Deletes the temporary stores that a crash has left. Never rejects. */
  async removeForgotten(): Promise<void> {
    const query = { filters: { label: [`${STORE_LABEL}=temporary`] } };
    const found = await this.#parts.engine
      .call("GET", "/volumes", { query })
      .catch(() => undefined);
    for (const volume of listAt(found, "Volumes")) {
      const name = textAt(volume, "Name");
      if ((await isOlder(folderOf(volume), VOLUME_STAGE_KEPT_MS)) && !this.#turns.isBusy(name))
        await this.#inTurn(name.slice(PREFIX.length), undefined, () => this.#remove(name)).catch(
          () => undefined,
        );
    }
  }

  #inTurn<T>(
    storeId: string,
    signal: AbortSignal | undefined,
    work: (name: string, own: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const name = PREFIX + storeId;
    return this.#turns.take(
      name,
      { moveId: storeId, attempt: ++this.#calls, signal },
      async (own) => {
        await this.#requireUsable();
        return work(name, own);
      },
    );
  }

  async #remove(name: string): Promise<void> {
    const volume = await inspectVolume(this.#parts.engine, name);
    if (volume === undefined) return;
    // The Engine needs room to delete a volume, and would answer late for a large one.
    await rm(folderOf(volume), { recursive: true, force: true });
    await removeVolume(this.#parts.engine, name);
  }

  async *#changes(
    request: CopyRequest & { readonly base: string },
    signal: AbortSignal,
  ): AsyncGenerator<Change> {
    try {
      await this.#requireUsable();
      yield* changesOf(await this.#source(request), { ...request, signal });
    } catch (error) {
      rethrow(error);
    }
  }

  async #source({ storeId, names }: CopyRequest): Promise<Source> {
    const volumes: Source["volumes"][number][] = [];
    let workFolder: string | undefined;
    for (const name of names.toSorted()) {
      const volume = await requireVolume(this.#parts.engine, name);
      if (!isLocalVolume(volume))
        throw new TaskAccessError(
          "unimplemented",
          `a driver or a mount has the data of volume ${name}`,
        );
      const mountpoint = textAt(volume, "Mountpoint");
      const beside = dirname(mountpoint);
      const identityFile = join(beside, IDENTITY_FILE);
      if ((await readText(identityFile)) === "")
        await writeFileAtomically(identityFile, randomUUID());
      volumes.push({
        name,
        folder: await realpath(mountpoint),
        identity: await readText(identityFile),
        labels: ownLabelsOf(volume),
      });
      workFolder ??= join(beside, PREFIX + storeId);
      for (const path of (await readdir(beside))
        .filter((each) => each.startsWith(PREFIX))
        .map((each) => join(beside, each)))
        if (path !== workFolder && (await isOlder(path, COPY_INDEX_KEPT_MS)))
          await rm(path, { recursive: true, force: true });
    }
    if (workFolder === undefined)
      throw new TaskAccessError("invalid-argument", "a copy needs a volume");
    return { volumes, workFolder, writers: () => this.#writers(names) };
  }

  async #writers(names: readonly string[]): Promise<Writers> {
    const list = () => listContainers(this.#parts.engine, { volume: names });
    const before = await list();
    const running = before.filter(({ status }) => RUNNING.includes(status)).map(({ id }) => id);
    // A container that has run meanwhile is in the list too.
    const stateOf = (all: typeof before) =>
      new Map(all.map(({ id, status }) => [id, RUNNING.includes(status) || status]));
    const states = stateOf(before);
    return {
      isAnyRunning: running.length > 0,
      areSame: async () =>
        [...stateOf(await list())].every(
          ([id, state]) => state === "created" || state === states.get(id),
        ),
      pause: (maxMs) => pauseContainers(this.#parts, running, maxMs),
    };
  }

  /** Another cp may empty a file instead of setting its attributes. */
  async #requireUsable(): Promise<void> {
    if (this.#isUsable) return;
    let obstacle = await this.#folders.files(new AbortController().signal).obstacle();
    for (const program of ["cp", "find"])
      if (!(await runProgram(program, ["--version"]).catch(() => "")).includes("(GNU "))
        obstacle ??= `it has no GNU ${program}`;
    if (obstacle !== undefined)
      throw new TaskAccessError("unimplemented", `cannot copy changes, because ${obstacle}`);
    this.#isUsable = true;
  }
}

/** Only root can enter it: the files keep their owners and modes once they are unpacked. */
function folderOf(volume: unknown): string {
  return join(textAt(volume, "Mountpoint"), "store-1");
}

function storeIn(volume: unknown, progress: Progress = () => undefined): Promise<Store> {
  return Store.open(folderOf(volume), progress);
}

function isOlder(path: string, ageMs: number): Promise<boolean> {
  return stat(path).then(
    ({ mtimeMs }) => Date.now() - mtimeMs > ageMs,
    () => false,
  );
}

/** Ends with `signal` even while the source hangs. */
async function* until<T>(
  items: AsyncIterable<T>,
  signal: AbortSignal,
  progress: Progress,
): AsyncGenerator<T> {
  const iterator = items[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await orAborted(iterator.next(), signal).catch((cause: unknown) => {
        throw signal.aborted
          ? new TaskAccessError("unavailable", "the copy was interrupted", { cause })
          : cause;
      });
      if (next.done === true) return;
      progress();
      yield next.value;
    }
  } finally {
    iterator.return?.().catch(() => undefined);
  }
}
