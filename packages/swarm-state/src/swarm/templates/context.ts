import type { Labels } from "../objects/fields.ts";
import { fullNameOf, replicaNumber, type Task } from "../objects/task.ts";
import { toBytes } from "./bytes.ts";
import type { CompositeValue, Value } from "./values.ts";

/** The node fields available to templates. */
export interface TemplateNode {
  readonly hostname: string;
  readonly os: string;
  readonly architecture: string;
}

/** The task fields available to templates. */
export type TemplateTask = Pick<
  Task,
  "id" | "serviceId" | "service" | "slot" | "jobIteration" | "nodeId" | "spec"
>;

/** The value of `.`, with the fields in Docker's order. */
export function contextOf(task: TemplateTask, node: TemplateNode): CompositeValue {
  const { service, nodeId } = task;
  const root = struct({
    Service: struct({ ID: task.serviceId, Name: service.name, Labels: mapOf(service.labels) }),
    Node: struct({
      ID: nodeId,
      Hostname: node.hostname,
      Platform: struct({ Architecture: node.architecture, OS: node.os }),
    }),
    Task: struct({
      ID: task.id,
      Name: fullNameOf(task),
      Slot: String(replicaNumber(task) ?? nodeId),
    }),
  });
  return { ...root, kind: "pointer" };
}

function struct(fields: Readonly<Record<string, string | CompositeValue>>): CompositeValue {
  const entries = new Map<string, Value>();
  for (const [name, value] of Object.entries(fields)) {
    entries.set(name, typeof value === "string" ? toBytes(value) : value);
  }
  return { kind: "struct", entries };
}

/** The tasks of a service share the object with its labels. */
const maps = new WeakMap<Labels, CompositeValue>();

function mapOf(labels: Labels): CompositeValue {
  const known = maps.get(labels);
  if (known !== undefined) return known;
  const sorted = Object.entries(labels)
    .map(([name, value]) => [toBytes(name), toBytes(value)] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const map: CompositeValue = { kind: "map", entries: new Map(sorted) };
  maps.set(labels, map);
  return map;
}
