// What the cases need of a node, whether its volumes are simulated or those of a Docker Engine.
import { type Controller, type Executor, isExecutorError } from "@waggle/swarm-agent";
import { defaultTaskSpec, TaskAccessError } from "@waggle/swarm-state";
import type { CopyRequest, Task } from "@waggle/swarm-state";
import { copyVolumes } from "@waggle/swarm-state/internal";

/** Reads and changes the volumes without the agent, as a user or a task does. */
export interface VolumeDisk {
  /** A content that fills the buffers of a stream, so that a transfer can stop halfway. */
  readonly largeContent: string;
  /** Creates the volume if it is missing, and overwrites its content in place. */
  write(name: string, content: string): Promise<void>;
  delete(name: string): Promise<void>;
  /** The content of each volume, without the agent's own volumes. */
  contents(): Promise<Record<string, string>>;
  /** The ids of the copy stores that the node reports, sorted. */
  reportedStores(): Promise<string[]>;
  /** Changes a byte of the store's latest copy, as a failing disk does. */
  damage(storeId: string): Promise<void>;
  /** Makes `VolumeFiles.obstacle` find something. Call it before the first call to the node. */
  removeTar(): void;
}

export type VolumeNode = Awaited<ReturnType<typeof openVolumeNode>>;

/** The behaviour that each case checks, by its description. */
export type VolumeCases = Readonly<Record<string, (node: VolumeNode) => Promise<void>>>;

export const idOf = (name: string): string => name.padEnd(25, "0");

export const MOVE = idOf("move");
export const OTHER_MOVE = idOf("othermove");
export const STORE = idOf("store");
export const OTHER_STORE = idOf("otherstore");

export const ignoreProgress = (): void => undefined;

const signal = new AbortController().signal;

export async function openVolumeNode(executor: Executor, disk: VolumeDisk, image: string) {
  const access = (await executor.volumes!({ signal }))!;
  const [files, copies, points] = [access.files, access.copies, access.points];
  const controllers: Controller[] = [];

  /** Creates the container of a task whose volume was pinned to the node at `sinceMs`. */
  async function prepareTask(name: string, sinceMs = 1): Promise<Controller> {
    const task = taskOf(idOf(`task${controllers.length}x`), image, { name, sinceMs });
    const controller = await executor.controller(task);
    controllers.push(controller);
    await controller.prepare({ signal });
    return controller;
  }

  return {
    disk,
    access,
    files,
    copies,
    points,
    data: (await executor.data!({ signal }))!,
    /** Prepares a task and removes it again. @throws TaskAccessError if the node rejects it. */
    async tryTask(name: string, sinceMs = 1): Promise<void> {
      const controller = await prepareTask(name, sinceMs).catch((cause: unknown) => {
        if (!isExecutorError(cause) || cause.code !== "start-failed") throw cause;
        throw new TaskAccessError("failed", cause.message, { cause });
      });
      await controller.remove();
    },
    async startTask(name: string): Promise<Controller> {
      const controller = await prepareTask(name);
      await controller.start({ signal });
      return controller;
    },
    /** Stages the content of `from` for the volume `name`. */
    stage: (name: string, from: string, attempt = 1, moveId = MOVE) =>
      files.stage(name, files.pack(from), { moveId, attempt, labels: {} }),
    copy: (changes: Partial<CopyRequest> = {}) =>
      copies.copyHere(copyRequest(changes), ignoreProgress),
    /** Copies a volume of a recovery point into a temporary store, as a restore does. */
    copyPoint(storeId: string, pointId: string, name: string) {
      const source = { changes: () => points.read({ storeId, pointId, name }) };
      const request = copyRequest({ storeId: MOVE, names: [name], isTemporary: true });
      return copyVolumes({ source, target: copies }, request, ignoreProgress);
    },
    /** Unpacks the copy of the volume `name`, and swaps it into the new volume `into`. */
    async restore(storeId: string, name: string, into: string): Promise<void> {
      const moveId = idOf(into);
      const stages = [{ name, into: { name: into }, moveId, attempt: 1 }];
      await copies.unpack(storeId, stages, ignoreProgress);
      await files.swap(moveId, { replaces: false });
    },
    async removeTasks(): Promise<void> {
      for (const controller of controllers) {
        await controller.remove();
        await controller.release();
      }
    },
  };
}

/** By default, a standby's copy of the volume `db`. */
export function copyRequest(changes: Partial<CopyRequest> = {}): CopyRequest {
  const defaults = { storeId: STORE, names: ["db"], maxPauseMs: 60_000 };
  return { ...defaults, isTemporary: false, isThorough: false, ...changes };
}

/** Resolves to `ok`, or to the error's code and reason, such as `unavailable: damaged`. */
export async function outcomeOf(call: Promise<unknown> | AsyncIterable<unknown>): Promise<string> {
  try {
    await (Symbol.asyncIterator in call ? collect(call) : call);
    return "ok";
  } catch (error) {
    if (!(error instanceof TaskAccessError)) throw error;
    return error.reason === undefined ? error.code : `${error.code}: ${error.reason}`;
  }
}

export async function collect<T>(stream: AsyncIterable<T>): Promise<T[]> {
  const items: T[] = [];
  for await (const item of stream) items.push(item);
  return items;
}

/** Yields the first half of the stream, and the rest after `atHalf`. */
async function* inHalves(
  stream: AsyncIterable<Uint8Array>,
  atHalf: () => Promise<unknown>,
): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.concat(await collect(stream));
  const half = Math.floor(bytes.length / 2);
  yield bytes.subarray(0, half);
  await atHalf();
  yield bytes.subarray(half);
}

/** The stream fails halfway, as when its connection is lost. */
export function interrupted(stream: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  return inHalves(stream, () => Promise.reject(new TaskAccessError("unavailable", "it was cut")));
}

/**
 * Runs `other` while `receive` waits for the second half of the stream. Resolves to the outcomes of
 * both.
 */
export async function overtake(
  stream: AsyncIterable<Uint8Array>,
  receive: (stream: AsyncIterable<Uint8Array>) => Promise<unknown>,
  other: () => Promise<unknown>,
): Promise<{ first: string; second: string | undefined }> {
  let second: Promise<string> | undefined;
  const atHalf = () => (second = outcomeOf(other()));
  const first = await outcomeOf(receive(inHalves(stream, atHalf)));
  return { first, second: await second };
}

function taskOf(id: string, image: string, pin: { name: string; sinceMs: number }): Task {
  const mounts = [{ type: "volume", source: pin.name, target: "/data", readOnly: false }] as const;
  const times = { timestampMs: 1, appliedAtMs: 1 };
  return {
    kind: "task",
    id,
    version: 1,
    createdAtMs: 1,
    updatedAtMs: 1,
    serviceId: idOf("service"),
    service: { name: "db", labels: {} },
    slot: 1,
    nodeId: idOf("node"),
    spec: defaultTaskSpec({ image, command: ["sleep", "1000"], mounts }),
    specVersion: 1,
    status: { state: "assigned", ...times, message: "", error: "", container: undefined },
    desiredState: "running",
    startAfterMs: undefined,
    requiredVolumes: [pin.name],
    pins: [pin],
  };
}
