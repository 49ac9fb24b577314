import type { Service, ServiceSpec, TaskSpec } from "@waggle/swarm-state";
import { isOneOff, STACK_LABEL } from "@waggle/swarm-state/internal";
import { isJob } from "../../control/methods/service.ts";
import { mayStillRun } from "../../planner/task-predicates.ts";
import { deployedServices } from "../../rules/stack-members.ts";
import { lostRunOf } from "./lost-runs.ts";
import type { Rollout } from "./rollout.ts";

/** What the tasks of earlier revisions still hold. */
interface HeldResources {
  /** The names of removed services. */
  readonly names: ReadonlySet<string>;
  /** The volumes that their services no longer mount. */
  readonly volumes: ReadonlySet<string>;
}

/**
 * Tracks what must be gone before a service is written: a service of the same name in another mode,
 * since a mode cannot change, and the services whose volumes it takes over. Otherwise a database
 * could run twice on the same data. Reads the state lazily, once.
 */
export class Handover {
  readonly #rollout: Rollout;
  #givers: ReadonlyMap<string, readonly Service[]> | undefined;
  #held: HeldResources | undefined;

  constructor(rollout: Rollout) {
    this.#rollout = rollout;
  }

  /**
   * Lists the services to remove before this one is written. One that the revision still contains
   * is recreated later. Waiting for its update could deadlock, because it may depend on this one.
   */
  servicesToRemove(spec: ServiceSpec): Service[] {
    const { view, name, progress } = this.#rollout;
    const givers = this.#gained(spec)
      .flatMap((volume) => (this.#givers ??= this.#findGivers()).get(volume) ?? [])
      .filter((giver) => {
        const state = progress.get(giver.spec.name)?.state;
        return state === "waiting" || isSurplus(this.#rollout, giver);
      });
    const live = view.byName("service", spec.name);
    const isReplaced =
      live?.spec.labels[STACK_LABEL] === name && live.spec.mode.type !== spec.mode.type;
    return isReplaced ? [live, ...givers] : givers;
  }

  /** Whether tasks of such services may still run. */
  hasOldTasks(spec: ServiceSpec): boolean {
    const { names, volumes } = (this.#held ??= this.#findHeld());
    return names.has(spec.name) || this.#gained(spec).some((volume) => volumes.has(volume));
  }

  #gained({ name, task }: ServiceSpec): string[] {
    return volumesOnlyIn(task, this.#rollout.view.byName("service", name)?.spec.task);
  }

  #givenUp(service: Service | undefined, task: TaskSpec): string[] {
    const stays = service !== undefined && !isSurplus(this.#rollout, service);
    const wanted = stays ? this.#rollout.services.get(service.spec.name) : undefined;
    return volumesOnlyIn(task, wanted?.spec.task);
  }

  #findGivers(): Map<string, Service[]> {
    const { view, name } = this.#rollout;
    const givers = new Map<string, Service[]>();
    for (const service of deployedServices(view, name)) {
      for (const volume of this.#givenUp(service, service.spec.task)) {
        givers.set(volume, [...(givers.get(volume) ?? []), service]);
      }
    }
    return givers;
  }

  #findHeld(): HeldResources {
    const { view, name } = this.#rollout;
    const held = { names: new Set<string>(), volumes: new Set<string>() };
    for (const id of view.servicesOfTasks({ label: `${STACK_LABEL}=${name}` })) {
      const service = view.get("service", id);
      if (service !== undefined && isOneOff(service.spec)) continue;
      for (const task of view.tasksOfService(id)) {
        if (!mayStillRun(view, task)) continue;
        if (service === undefined) held.names.add(task.service.name);
        for (const volume of this.#givenUp(service, task.spec)) held.volumes.add(volume);
      }
    }
    return held;
  }
}

/**
 * The services of the stack that the revision does not have. A rollback keeps one with a lost run,
 * so that the next deployment knows of it.
 */
export function surplusServices(rollout: Rollout): Service[] {
  const { view, name, isRollback } = rollout;
  return deployedServices(view, name).filter(
    (service) => isSurplus(rollout, service) && !(isRollback && lostRunOf(view, service)),
  );
}

/** Whether the revision drops the service. A rollback writes no job, so none replaces a service. */
function isSurplus({ services, isRollback }: Rollout, { spec }: Service): boolean {
  const wanted = services.get(spec.name)?.spec;
  return wanted === undefined || (isRollback && isJob(wanted) && !isJob(spec));
}

export function givesUpVolume(old: ServiceSpec, next: ServiceSpec): boolean {
  return volumesOnlyIn(old.task, next.task).length > 0;
}

function volumesOnlyIn(task: TaskSpec, other: TaskSpec | undefined): string[] {
  const others = other === undefined ? [] : volumesOf(other);
  return volumesOf(task).filter((volume) => !others.includes(volume));
}

function volumesOf({ container: { mounts = [] } }: TaskSpec): string[] {
  return mounts
    .filter(({ type, source }) => type === "volume" && source)
    .map(({ source }) => source);
}
