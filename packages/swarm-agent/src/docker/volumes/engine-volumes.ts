import { TaskAccessError } from "@waggle/swarm-state";
import type {
  VolumeAccess,
  VolumeCopy,
  VolumeFacts,
  VolumeWriteOptions,
} from "@waggle/swarm-state";
import { forwardAbort } from "../../internal/forward-abort.ts";
import { orAborted } from "../../internal/or-aborted.ts";
import { textOf } from "../../internal/text.ts";
import type { EngineClient } from "../engine/client.ts";
import { cutOff, readBody } from "../engine/connection.ts";
import { labelsOf } from "../engine/container.ts";
import { ignoring, listContainers, pathOf, removeContainer } from "../engine/containers.ts";
import { isEngineAway } from "../engine/errors.ts";
import { listAt, textAt } from "../engine/json.ts";
import { TASK_LABEL } from "../labels.ts";
import { checksumsOf, folderLike, peek } from "./archives.ts";
import { HOLDER_FOLDER, HOLDER_LABEL, Holders } from "./holders.ts";
import { inspectVolume, isNoSuchVolume, volumePath } from "./required.ts";
import { syncFolder } from "./sync-folder.ts";

/** `MOVE.ATTEMPT` of the write that created the volume. */
const COPY_LABEL = "waggle.volume-copy";
const RUNNING = ["running", "paused", "restarting"];

interface Change {
  readonly copy: VolumeCopy;
  readonly abort: AbortController;
  /** Never rejects. */
  readonly ended: Promise<unknown>;
}

/** Reads and writes the volumes of a Docker Engine. */
export class EngineVolumes {
  readonly #engine: EngineClient;
  readonly #holders: Holders;
  /** The last change of each volume, until it has ended. */
  readonly #changes = new Map<string, Change>();

  constructor(engine: EngineClient, nodeId: string) {
    this.#engine = engine;
    this.#holders = new Holders(engine, nodeId);
  }

  access(signal: AbortSignal): VolumeAccess {
    return {
      inspect: (name) => this.#inspect(name, signal).catch(rethrow),
      read: (name) => this.#read(name, signal),
      checksums: (name) => checksumsOf(this.#read(name, signal)),
      write: (name, archive, options) =>
        this.#inTurn(name, options, async (own) => {
          const release = forwardAbort(signal, own);
          await this.#write(name, archive, options, own.signal).finally(release);
        }),
      discard: (name, moveId) =>
        this.#inTurn(name, { moveId, attempt: Infinity }, async () => {
          if (copyOf(await inspectVolume(this.#engine, name))?.moveId === moveId)
            await this.#remove(name);
        }),
    };
  }

  /** Runs the changes of a volume one after the other. An earlier attempt of the same move is aborted. */
  async #inTurn(
    name: string,
    copy: VolumeCopy,
    work: (abort: AbortController) => Promise<void>,
  ): Promise<void> {
    const before = this.#changes.get(name);
    if (before !== undefined && isLater(copy, before.copy)) before.abort.abort();
    const abort = new AbortController();
    const done = Promise.resolve(before?.ended).then(() => work(abort));
    const change = { copy, abort, ended: done.catch(() => undefined) };
    this.#changes.set(name, change);
    await change.ended;
    if (this.#changes.get(name) === change) this.#changes.delete(name);
    return done.catch(rethrow);
  }

  async #inspect(name: string, signal: AbortSignal): Promise<VolumeFacts | undefined> {
    const volume = await inspectVolume(this.#engine, name, signal);
    if (volume === undefined) return undefined;
    const info = await this.#engine.call("GET", "/info", { signal });
    const query = { filters: { volume: [name], status: RUNNING } };
    const users = await this.#engine.call("GET", "/containers/json", { query, signal });
    return {
      // Cloned machines have the same id.
      identity: `${textAt(info, "ID")} ${textAt(volume, "CreatedAt")}`,
      isLocal: textAt(volume, "Driver") === "local" && textAt(volume, "Options", "type") === "",
      labels: Object.fromEntries(labelsOf(volume, "Labels")),
      moveId: copyOf(volume)?.moveId,
      users: listAt(users).map((user) => String(listAt(user, "Names")[0]).replace(/^\//, "")),
    };
  }

  async *#read(name: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    if ((await inspectVolume(this.#engine, name, signal).catch(rethrow)) === undefined)
      throw new TaskAccessError("not-found", `the Docker Engine has no volume ${name}`);
    const holder = await this.#holders.open(name).catch(rethrow);
    try {
      const query = { path: `/${HOLDER_FOLDER}/.` };
      const response = await this.#engine.stream("GET", `${pathOf(holder)}/archive`, {
        query,
        signal,
      });
      yield* response as AsyncIterable<Buffer>;
    } catch (error) {
      rethrow(cutOff(error));
    } finally {
      await this.#holders.close(holder);
    }
  }

  async #write(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options: VolumeWriteOptions,
    signal: AbortSignal,
  ): Promise<void> {
    const { first, whole } = await orAborted(peek(archive), signal);
    const existing = await inspectVolume(this.#engine, name, signal);
    if (existing !== undefined) {
      const copy = copyOf(existing);
      const mayReplace =
        copy?.moveId === options.moveId ? isLater(options, copy) : options.replaces;
      if (!mayReplace)
        throw new TaskAccessError("failed", `the target has a volume ${name} already`);
      await this.#remove(name);
    }
    const Labels = { ...options.labels, [COPY_LABEL]: `${options.moveId}.${options.attempt}` };
    const created = await this.#engine.call("POST", "/volumes/create", {
      body: { Name: name, Labels },
    });
    try {
      const holder = await this.#holders.open(name);
      const put = async (path: string, content: AsyncIterable<Uint8Array>): Promise<unknown> =>
        readBody(
          await this.#engine.stream("PUT", `${pathOf(holder)}/archive`, {
            query: { path },
            archive: content,
            signal,
          }),
        );
      try {
        await put(`/${HOLDER_FOLDER}`, whole);
        // The Engine skips this entry. But databases check the owner and mode of their folder.
        if (first.name === "./" || first.name === ".")
          await put("/", folderLike(first, `${HOLDER_FOLDER}/`));
      } finally {
        await this.#holders.close(holder);
      }
      await orAborted(syncFolder(textAt(created, "Mountpoint")), signal);
    } catch (error) {
      await this.#remove(name).catch(() => undefined);
      throw error;
    }
  }

  /** The ended tasks of the history still mount it, and the Engine removes no volume that is mounted. */
  async #remove(name: string): Promise<void> {
    const containers = await listContainers(this.#engine, { volume: [name] });
    const kept = containers.find(
      ({ status, labels }) =>
        RUNNING.includes(status) || !(labels.has(TASK_LABEL) || labels.has(HOLDER_LABEL)),
    );
    if (kept !== undefined)
      throw new TaskAccessError(
        "failed",
        `container ${kept.id.slice(0, 12)} on the target has mounted volume ${name}. Remove it first`,
      );
    for (const { id } of containers) await removeContainer(this.#engine, id);
    await this.#engine.call("DELETE", volumePath(name)).catch(ignoring(isNoSuchVolume));
  }
}

function copyOf(volume: unknown): VolumeCopy | undefined {
  const [moveId = "", attempt] = textAt(volume, "Labels", COPY_LABEL).split(".");
  return moveId === "" ? undefined : { moveId, attempt: Number(attempt) };
}

function isLater(copy: VolumeCopy, other: VolumeCopy): boolean {
  return copy.moveId === other.moveId && copy.attempt > other.attempt;
}

function rethrow(cause: unknown): never {
  if (cause instanceof TaskAccessError) throw cause;
  throw new TaskAccessError(isEngineAway(cause) ? "unavailable" : "failed", textOf(cause), {
    cause,
  });
}
