import type {
  NodeJson,
  PlanJson,
  PlanRequestJson,
  ServiceJson,
  ServiceSpecJson,
  StackPlanJson,
  TaskSpecJson,
} from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { postTo } from "../data/endpoints.ts";
import { getJson, post } from "../data/request.ts";
import { count } from "../format.ts";
import type { NodeRow, ServiceRow, StackRow } from "@waggle/node/internal/dashboard";
import { type Difference, differences } from "./differences.tsx";

/** A user action with a preview and a confirmation step. */
export interface Action {
  readonly title: string;
  /** The label of the confirmation button. */
  readonly verb: string;
  /** The initial replica count, if the action lets the user choose one. */
  readonly replicas?: number | undefined;
  /** Computes the effect without changing anything. Rejects if the change would be refused. */
  preview(replicas: number): Promise<Preview>;
}

export interface Preview {
  /** Absent if the action changes no spec. */
  readonly changes?: readonly Difference[] | undefined;
  readonly plan?: PlanJson | undefined;
  readonly stackPlan?: StackPlanJson | undefined;
  readonly note?: string | undefined;
  /** Applies the change. Fails if the spec has changed since the preview. */
  readonly apply: () => Promise<unknown>;
  /** The message to show on success. */
  readonly done: string;
  readonly undo?: Action | undefined;
}

export function scale(service: ServiceRow, replicas = service.replicas): Action {
  const preview = previewSpec(service, (spec, wanted) => ({
    spec: { ...spec, Mode: { Replicated: { Replicas: wanted } } },
    done: `Scaling ${service.name} to ${count(wanted, "replica")}.`,
    undo: scale(service, spec.Mode?.Replicated?.Replicas),
  }));
  return { title: `Scale ${service.name}`, verb: "Scale", replicas, preview };
}

export function restart(service: ServiceRow): Action {
  const preview = previewSpec(service, ({ TaskTemplate: task, ...spec }) => ({
    spec: { ...spec, TaskTemplate: { ...task, ForceUpdate: (task.ForceUpdate ?? 0) + 1 } },
    note: "A restart cannot be undone.",
    done: `Restarting ${service.name}.`,
  }));
  return { title: `Restart ${service.name}`, verb: "Restart", preview };
}

export function rollBack(service: ServiceRow): Action {
  return {
    title: `Roll back ${service.name}`,
    verb: "Roll back",
    preview: async () => {
      const current = await read(service);
      return {
        plan: await plan({ Action: "rollback", Service: service.id }),
        changes: differences(
          current.Spec,
          current.RollbackSpec ?? current.PreviousSpec ?? current.Spec,
        ),
        apply: () => post(`${updatePath("services", current)}&rollback=previous`, current.Spec),
        done: `Rolling back ${service.name}.`,
        undo: restoreSpec(service, current.Spec),
      };
    },
  };
}

/** Rolls a stack back to `revision`, by default the last good revision before the current one. */
export function rollBackStack(stack: StackRow, revision?: number): Action {
  const params = { id: stack.name };
  const { number, state } = stack.revision;
  const target = revision === undefined ? "" : ` to revision ${revision}`;
  return {
    title: `Roll back ${stack.name}${target}`,
    verb: "Roll back",
    preview: async () => {
      const stackPlan = await postTo(endpoints.planStack, { params, body: { Revision: revision } });
      // The dialog applies the plan only when each hazard is ticked.
      const Accept = stackPlan.Hazards?.map(({ Code }) => Code);
      const request = {
        Revision: revision,
        Version: stackPlan.Version,
        Author: "dashboard",
        Accept,
      };
      const canUndo = state === "deployed" && number === stackPlan.Version;
      return {
        stackPlan,
        apply: () => postTo(endpoints.deployStack, { params, body: request }),
        done: `Rolling back ${stack.name}${target}.`,
        undo: canUndo ? rollBackStack(stack, number) : undefined,
      };
    },
  };
}

export function runNow({ id, name }: Pick<ServiceRow, "id" | "name">): Action {
  const preview = {
    note: "It starts a run outside its schedule. The next scheduled time stays.",
    apply: () => postTo(endpoints.runJob, { params: { id } }),
    done: `Running ${name}.`,
  };
  return { title: `Run ${name} now`, verb: "Run", preview: () => Promise.resolve(preview) };
}

/** Runs the tasks of an earlier version again. The number of replicas and the ports stay. */
export function restoreTemplate(
  service: ServiceRow,
  version: number,
  template: TaskSpecJson,
): Action {
  const preview = previewSpec(service, (spec) => ({
    spec: withTemplate(spec, template),
    done: `Taking ${service.name} back to version ${version}.`,
    undo: restoreSpec(service, spec),
  }));
  return { title: `Take ${service.name} back to version ${version}`, verb: "Go back", preview };
}

/**
 * Replaces a spec's task template. Keeps the restart counter and `Runtime`, which a task's spec
 * lacks.
 */
export function withTemplate(spec: ServiceSpecJson, template: TaskSpecJson): ServiceSpecJson {
  const { ForceUpdate = 0, Runtime } = spec.TaskTemplate;
  return { ...spec, TaskTemplate: { ...template, ForceUpdate, Runtime } };
}

function restoreSpec(service: ServiceRow, spec: ServiceSpecJson): Action {
  const done = `Restoring the spec of ${service.name}.`;
  const preview = previewSpec(service, () => ({ spec, done }));
  return { title: `Restore the spec of ${service.name}`, verb: "Restore", preview };
}

const AVAILABILITIES = {
  drain: {
    verb: "Drain",
    doing: "Draining",
    note: "An undo lets the node get tasks again. Tasks do not move back.",
  },
  pause: {
    verb: "Pause",
    doing: "Pausing",
    note: "The node keeps its tasks, and gets no new ones.",
  },
  active: {
    verb: "Activate",
    doing: "Activating",
    note: "The node gets tasks of global services, and tasks that wait for a node. Running tasks do not move to it.",
  },
};

export function setAvailability(node: NodeRow, availability: NodeRow["availability"]): Action {
  const { verb, doing, note } = AVAILABILITIES[availability];
  return {
    title: `${verb} ${node.name}`,
    verb,
    preview: async () => {
      const current = await getJson<NodeJson>(`/api/nodes/${node.id}`);
      const spec = { ...current.Spec, Availability: availability };
      return {
        plan: availability === "drain" ? await plan({ Action: "drain", Node: node.id }) : undefined,
        changes: differences(current.Spec, spec),
        note,
        apply: () => post(updatePath("nodes", current), spec),
        done: `${doing} ${node.name}.`,
        undo: setAvailability(node, current.Spec.Availability),
      };
    },
  };
}

function read({ id }: ServiceRow): Promise<ServiceJson> {
  return getJson(`/api/services/${id}`);
}

type NewSpec = Pick<Preview, "done" | "note" | "undo"> & { readonly spec: ServiceSpecJson };

/** The preview of an action that changes the current spec of a service. */
function previewSpec(
  service: ServiceRow,
  change: (spec: ServiceSpecJson, replicas: number) => NewSpec,
): Action["preview"] {
  return async (replicas) => {
    const current = await read(service);
    const { spec, ...texts } = change(current.Spec, replicas);
    return {
      ...texts,
      plan: await plan({ Action: "update", Service: current.ID, Spec: spec }),
      changes: differences(current.Spec, spec),
      apply: () => post(updatePath("services", current), spec),
    };
  };
}

function plan(request: PlanRequestJson): Promise<PlanJson> {
  return postTo(endpoints.planChange, { body: request });
}

function updatePath(kind: string, { ID, Version }: ServiceJson | NodeJson): string {
  return `/api/${kind}/${ID}/update?version=${Version.Index}`;
}
