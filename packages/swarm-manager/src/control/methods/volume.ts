import {
  isVolumeName,
  PIN_VOLUMES_LABEL,
  uploadName,
  volumeId,
  volumeNamed,
} from "@waggle/swarm-state";
import type { Transaction, View, Volume, VolumeMove } from "@waggle/swarm-state";
import { flag, optional, record, text, volumeSchema } from "@waggle/swarm-state/schema";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { namedNode } from "../../explain/words.ts";
import { isLive, mayStillRun } from "../../planner/task-facts.ts";
import { usersOf } from "../../planner/volumes/pins.ts";
import { requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { MOVES_MAX } from "../../volumes/limits.ts";
import { isInPlace, setNode, stopUsers } from "../../volumes/writes.ts";
import type { ReadMethods, WriteMethods } from "../method.ts";
import { validateSource, validateTarget } from "../validate/volume.ts";
import type { VolumeMoveRequest, VolumeReads, VolumeView, VolumeWrites } from "../volume-api.ts";

const anyName = text(Infinity);

export const volumeReads: ReadMethods<VolumeReads> = {
  listVolumes: (view) => Array.from(view.list("volume"), (volume) => volumeView(view, volume)),
  getVolume: (view, name) => volumeView(view, requireVolume(view, name)),
};

export const volumeWrites: WriteMethods<VolumeWrites> = {
  moveVolume: {
    request: record<VolumeMoveRequest>({
      name: anyName,
      nodeId: requestId,
      replace: optional(flag),
      withoutCopy: optional(flag),
      uploadId: optional(requestId),
    }),
    answer: volumeSchema,
    run: async ({ store, newId }, request) => {
      await store.update((tx) => beginMove(tx, request, request.uploadId ?? newId()));
      return requireVolume(store.view(), request.name);
    },
  },
  releaseVolume: {
    request: record({ name: anyName }),
    run: async ({ store }, { name }) => {
      await store.update((tx) => release(tx, requireVolume(tx, name)));
    },
  },
};

function volumeView(view: View, volume: Volume): VolumeView {
  const services = new Set(view.listBy("service", "volume", volume.name));
  // Only its tasks show that a template in a service gives this name.
  for (const task of view.listBy("task", "volume", volume.name)) {
    const service = view.get("service", task.serviceId);
    if (service !== undefined && isLive(task)) services.add(service);
  }
  return { volume, services: Array.from(services, ({ spec }) => spec.name).sort() };
}

function requireVolume(view: View, name: string): Volume {
  const volume = isVolumeName(name) ? volumeNamed(view, name) : undefined;
  if (volume === undefined) throw notPinned(name);
  return volume;
}

function notPinned(name: string): ControlError {
  return new ControlError(
    "not-found",
    `no volume ${name} is pinned. A service pins its volumes with the label ${PIN_VOLUMES_LABEL}=true.`,
  );
}

function beginMove(tx: Transaction, request: VolumeMoveRequest, id: string): void {
  const { name, nodeId, uploadId, replace: replaces = false, withoutCopy = false } = request;
  if (!isVolumeName(name))
    throw invalid("a volume's name has 2 to 255 letters, digits and signs _.-");
  if (withoutCopy && (replaces || uploadId !== undefined))
    throw invalid("a move without a copy replaces nothing. Nothing changed.");
  const target = requireObject(tx, "node", nodeId);
  const stored = volumeNamed(tx, name);
  if (stored?.nodeId === nodeId && uploadId === undefined && !isInPlace(stored)) {
    const partialImportId = withoutCopy ? undefined : stored.partialImportId;
    tx.update({ ...stored, move: undefined, failure: undefined, partialImportId });
    return;
  }
  if (stored?.move !== undefined) {
    const { name: to } = namedNode(tx, stored.move.toNodeId);
    throw precondition(
      `volume ${name} is on its way to node ${to}. Nothing changed. Wait until that has ended.`,
    );
  }
  if (tx.countBy("volume", "state", "moving") >= MOVES_MAX)
    throw precondition(
      `${MOVES_MAX} volumes are moving already. Nothing changed. Try again later.`,
    );
  let source: VolumeMove["source"];
  if (uploadId !== undefined) source = { nodeId, name: uploadName(uploadId) };
  else if (!withoutCopy) {
    if (stored === undefined || stored.nodeId === "") throw notPinned(name);
    validateSource(tx, stored);
    source = { nodeId: stored.nodeId, name };
  }
  validateTarget(tx, name, target);
  const move: VolumeMove = {
    id,
    toNodeId: nodeId,
    source,
    replaces,
    attempt: 0,
    phase: "checking",
    copiedBytes: 0,
  };
  const unpinned = { kind: "volume", id: volumeId(name), name, nodeId: "" } as const;
  if (stored === undefined) tx.create<Volume>({ ...unpinned, sinceMs: 0, isCreated: false, move });
  else tx.update({ ...stored, move, failure: undefined });
}

/** While tasks name the volume, its object stays. Otherwise they would pin it again where they last ran. */
function release(tx: Transaction, volume: Volume): void {
  const { name } = volume;
  const users = usersOf(tx, name);
  const running = users.find(
    (task) => ["starting", "running"].includes(task.status.state) && mayStillRun(tx, task),
  );
  if (running !== undefined)
    throw precondition(
      `a task of ${running.service.name} runs with volume ${name}. Nothing changed. To keep the data, use` +
        ` \`swarm-node volume move ${name} NODE\`. To give them up, scale the service to 0 first.`,
    );
  stopUsers(tx, name);
  if (users.length === 0) tx.delete("volume", volume.id);
  else setNode(tx, volume, { nodeId: "", isCreated: false });
}
