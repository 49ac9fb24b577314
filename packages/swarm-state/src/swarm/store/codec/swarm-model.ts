import { isCount } from "../../../helpers/values.ts";
import type { Model } from "../../../core/model.ts";
import { OBJECT_KINDS, type SwarmObject } from "../../objects/object.ts";
import type { Task } from "../../objects/task.ts";
import { validateObject } from "../../objects/validate-object.ts";
import { isPlain, ShapeError } from "../../../helpers/schema/schema.ts";
import { swarmIndexing } from "../tables/tables.ts";

/** Metadata that the swarm store carries from one log entry to the next. */
export interface SwarmPosition {
  /** Token of the last entry that took effect; see `entry.ts`. */
  readonly lineage: number;
  /**
   * Time of that entry's last change; see `ChangeEvent.timeUs`. Absent in snapshots from before
   * 0.1.0.
   */
  readonly timeUs: number;
}

/** Describes the objects of a swarm to the core of the store. */
export const swarmModel: Model<SwarmObject, SwarmPosition> = {
  ...swarmIndexing,
  kinds: OBJECT_KINDS,
  replicatedOf: (object) => object,
  createEncoder() {
    const parts = new Map<object, string>();
    return (object) =>
      object.kind === "task" ? jsonOfTask(object, parts) : JSON.stringify(object);
  },
  createDecoder() {
    const parts = new Map<string, unknown>();
    return (value) => {
      if (isPlain(value) && value["kind"] === "task") shareParts(value, parts);
      validateObject(value);
      return value;
    };
  },
  readPosition({ lineage, timeUs }) {
    if (!isCount(lineage)) throw new ShapeError("header: not a snapshot of a swarm's state");
    return { lineage, timeUs: isCount(timeUs) ? timeUs : lineage * 1_000 };
  },
};

/**
 * Serializes a task. The spec and labels make up most of it and are shared between tasks, so
 * `parts` caches their JSON.
 */
function jsonOfTask(task: Task, parts: Map<object, string>): string {
  const jsonOf = (part: object): string => {
    let text = parts.get(part);
    if (text === undefined) parts.set(part, (text = JSON.stringify(part)));
    return text;
  };
  const own = JSON.stringify({ ...task, service: undefined, spec: undefined });
  return `${own.slice(0, -1)},"service":${jsonOf(task.service)},"spec":${jsonOf(task.spec)}}`;
}

/**
 * Deduplicates the spec and labels that a service's tasks share, as the log does. `parts` caches
 * them by their JSON.
 */
function shareParts(task: Record<string, unknown>, parts: Map<string, unknown>): void {
  for (const field of ["spec", "service"]) {
    const text = JSON.stringify(task[field]);
    const known = parts.get(text);
    if (known === undefined) parts.set(text, task[field]);
    else task[field] = known;
  }
}
