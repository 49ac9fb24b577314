import { ShapeError } from "../../../helpers/schema/schema.ts";
import type { ObjectKind } from "../../objects/object.ts";
import type { ServiceSpec } from "../../objects/service.ts";
import { annotationsOf } from "../../objects/task.ts";
import type { Change } from "../store.ts";
import type { SwarmTables } from "../tables/tables.ts";

type Values = Readonly<Record<string, unknown>>;

/**
 * One change in a log entry. It leaves out what every manager has:
 *
 * - A deletion has only the kind and id.
 * - A `change` has only the fields that differ from the stored object: `set` and `unset`.
 * - A task with `sharesSpec` has the task spec that its service had before the entry. If it has no
 *   field `service`, the same applies to the name and labels.
 *
 * An `update` has the whole object. Logs from before state version 3 have one for each change.
 */
export type LoggedChange =
  | { readonly type: "create"; readonly object: Values; readonly sharesSpec?: boolean }
  | { readonly type: "update"; readonly object: Values }
  | {
      readonly type: "change";
      readonly kind: ObjectKind;
      readonly id: string;
      readonly set: Values;
      readonly unset?: readonly string[];
    }
  | { readonly type: "delete"; readonly kind: ObjectKind; readonly id: string };

/** Whether the change omits data, which needs format 2 of an entry. */
export function isCompact(change: LoggedChange): boolean {
  return change.type === "change" || (change.type === "create" && change.sharesSpec === true);
}

/** Describes a change without reference to the state. */
function wholeChange({ type, object }: Change): LoggedChange {
  if (type === "delete") return { type, kind: object.kind, id: object.id };
  return { type, object: withoutVersion(fieldsOf(object)) };
}

/** Describes a change to the state in `tables`. */
export function compactChange(change: Change, tables: SwarmTables): LoggedChange {
  const { type, object } = change;
  const { kind, id } = object;
  if (type === "update") {
    const stored = tables.of(kind).get(id);
    return stored === undefined
      ? wholeChange(change)
      : { type: "change", kind, id, ...difference(fieldsOf(stored), fieldsOf(object)) };
  }
  if (type !== "create" || kind !== "task") return wholeChange(change);
  const current = specOf(fieldsOf(object), tables);
  if (current?.task !== object.spec) return wholeChange(change);
  const service = object.service === annotationsOf(current) ? undefined : object.service;
  // JSON leaves out what is undefined.
  return {
    type,
    object: { ...object, version: undefined, spec: undefined, service },
    sharesSpec: true,
  };
}

/**
 * Returns the whole object after the change, as a new one.
 * @throws ShapeError if the change does not fit the state
 */
export function changedObject(
  change: Exclude<LoggedChange, { readonly type: "delete" }>,
  tables: SwarmTables,
): Record<string, unknown> {
  if (change.type === "change") {
    const { kind, id, set, unset = [] } = change;
    const stored = tables.of(kind).get(id);
    if (stored === undefined) throw new ShapeError(`change: no ${kind} ${id}`);
    // Reuse the stored ID string: it is already in memory, and V8 has cached its hash.
    const changed: Record<string, unknown> = { ...stored, ...set, kind, id: stored.id };
    for (const field of unset) changed[field] = undefined;
    return changed;
  }
  if (change.type === "update" || change.sharesSpec !== true) return { ...change.object };
  const spec = specOf(change.object, tables);
  const service = change.object["service"] ?? (spec && annotationsOf(spec));
  return { ...change.object, service, spec: spec?.task };
}

/** The current spec of the task's service. */
function specOf(task: Values, tables: SwarmTables): ServiceSpec | undefined {
  const service = tables.of("service").get(String(task["serviceId"]));
  return service?.kind === "service" ? service.spec : undefined;
}

/**
 * Computes the changed fields. Objects are immutable, so unchanged parts can be compared by
 * identity.
 */
function difference(
  stored: Values,
  object: Values,
): { readonly set: Values; readonly unset?: readonly string[] } {
  const set: Record<string, unknown> = {};
  for (const key in object) {
    if (key !== "version" && object[key] !== undefined && object[key] !== stored[key]) {
      set[key] = object[key];
    }
  }
  const unset: string[] = [];
  for (const key in stored) {
    if (key !== "version" && stored[key] !== undefined && object[key] === undefined) {
      unset.push(key);
    }
  }
  return unset.length === 0 ? { set } : { set, unset };
}

/**
 * Views an object as a plain record, because it may have fields from later releases that its type
 * lacks.
 */
function fieldsOf(object: object): Values {
  return object as Values;
}

/** Omits the version, which is the log index and so unknown when the entry is written. */
function withoutVersion(object: Values): Values {
  // JSON omits undefined fields. `delete` would make the object slow to copy.
  return { ...object, version: undefined };
}
