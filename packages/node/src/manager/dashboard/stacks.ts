// What the page of a stack shows besides the live stream. It comes from this manager's state, so it
// needs no quorum.
import { setImmediate as nextTurn } from "node:timers/promises";
import { createStandbyReader, revisionChanges } from "@waggle/swarm-manager/internal";
import { type Service, type SwarmStore, type View, volumeNamed } from "@waggle/swarm-state";
import { localVolumesOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { inBatches } from "./in-batches.ts";
import type { RevisionDetails, Storage, UsedObject } from "./protocol.ts";
import { revisionRow } from "./rows.ts";

type Store = Pick<SwarmStore, "view">;

/** Returns a stack's revisions, newest first. Empty if there is no such stack. */
export async function readRevisions(store: Store, stackId: string): Promise<RevisionDetails[]> {
  const stack = store.view().get("stack", stackId);
  const all = stack === undefined ? [] : [...stack.history, stack.deployment];
  const revisions: RevisionDetails[] = [];
  for (const deployment of all) {
    await nextTurn();
    const view = store.view();
    const [before, after] = [deployment.number - 1, deployment.number].map((wanted) => {
      const id = all.find(({ number }) => number === wanted)?.revisionId ?? "";
      return view.get("revision", id)?.spec;
    });
    const isKnown = after !== undefined && (before !== undefined || deployment.number === 1);
    const changes = isKnown ? revisionChanges(view, before, after) : undefined;
    revisions.unshift({ ...revisionRow(deployment), changes });
  }
  return revisions;
}

/**
 * Returns a stack's volumes, secrets and configs. One of its services identifies the stack, whose
 * name may be any label text.
 */
export async function readStorage(store: Store, serviceId: string): Promise<Storage> {
  const stack = store.view().get("service", serviceId)?.spec.labels[STACK_LABEL];
  const label = `${STACK_LABEL}=${stack ?? ""}`;
  const services: Service[] = [];
  for await (const batch of inBatches((after) =>
    store.view().listBy("service", "label", label, after),
  )) {
    services.push(...batch);
  }
  const view = store.view();
  const files = (kind: "secrets" | "configs"): UsedObject[] =>
    usedBy(services, ({ spec }) => spec.task.container[kind]?.map(({ name }) => name) ?? []);
  const standbyOf = createStandbyReader(view, Date.now());
  const volumes = usedBy(services, (service) => volumesOf(view, service)).map((used) => {
    const volume = volumeNamed(view, used.name);
    const pin = volume && { nodeId: volume.nodeId, move: volume.move, failure: volume.failure };
    return { ...used, pin, standby: volume && standbyOf(volume) };
  });
  return { volumes, secrets: files("secrets"), configs: files("configs") };
}

/**
 * The names of a service's volumes. Templated names, such as `data-{{.Task.Slot}}`, and volumes
 * declared by the image are read from its tasks.
 */
function volumesOf(view: View, { id, spec }: Service): string[] {
  const { mounts = [] } = spec.task.container;
  const sources = mounts
    .filter(({ type, source }) => type === "volume" && source !== "")
    .map(({ source }) => source);
  const plain = sources.filter((source) => !source.includes("{{"));
  const [sample] = view.tasksOfService(id);
  if (plain.length === sources.length && !sample?.keptVolumes?.length) return plain;
  return [...plain, ...[...view.tasksOfService(id)].flatMap(localVolumesOf)];
}

function usedBy(
  services: readonly Service[],
  namesOf: (service: Service) => readonly string[],
): UsedObject[] {
  const users = new Map<string, string[]>();
  for (const service of services) {
    for (const name of new Set(namesOf(service))) {
      users.getOrInsert(name, []).push(service.id);
    }
  }
  return Array.from(users, ([name, serviceIds]) => ({ name, serviceIds }));
}
