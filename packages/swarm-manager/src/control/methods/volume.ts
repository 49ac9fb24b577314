import { isVolumeName, volumeNamed } from "@waggle/swarm-state";
import type { Transaction, View, Volume } from "@waggle/swarm-state";
import { flag, optional, record, text, volumeSchema } from "@waggle/swarm-state/schema";
import { precondition } from "../../errors.ts";
import { isLive, mayStillRun } from "../../planner/task-facts.ts";
import { usersOf } from "../../planner/volumes/pins.ts";
import { requestId } from "../../requests.ts";
import { cancelCompanions } from "../../volumes/moving.ts";
import { waitingTasksOf } from "../../volumes/waiting.ts";
import { setNode, stopUsers } from "../../volumes/writes.ts";
import type { ReadMethods, WriteMethods } from "../method.ts";
import { notPinned } from "../validate/volume.ts";
import type { VolumeMoveRequest, VolumeReads, VolumeView, VolumeWrites } from "../volume-api.ts";
import { beginMove } from "./begin-move.ts";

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
      await store.update((tx) => beginMove(tx, request, newId));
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
  const mounts = [...services].flatMap(({ spec }) => spec.task.container.mounts ?? []);
  return {
    volume,
    services: Array.from(services, ({ spec }) => spec.name).sort(),
    waiting: waitingTasksOf(view, volume),
    labels: mounts.find(({ source }) => source === volume.name)?.volume?.labels,
  };
}

function requireVolume(view: View, name: string): Volume {
  const volume = isVolumeName(name) ? volumeNamed(view, name) : undefined;
  if (volume === undefined) throw notPinned(name);
  return volume;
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
  cancelCompanions(tx, volume);
  if (users.length === 0) tx.delete("volume", volume.id);
  else setNode(tx, volume, { nodeId: "", isCreated: false });
}
