import type { LogEntry } from "./codec/entry.ts";
import { changedObject } from "./codec/logged-change.ts";
import { StoreError } from "../../core/errors.ts";
import { metaFields } from "../objects/meta.ts";
import { objectKey, type ObjectKind, type SwarmObject } from "../objects/object.ts";
import { validateObject } from "../objects/validate-object.ts";
import { ShapeError } from "../../helpers/schema/schema.ts";
import type { Change } from "./store.ts";
import type { SwarmTables } from "./tables/tables.ts";

/** Options of {@link changesOf}. */
export interface EntryContext {
  /** The state before the entry. */
  readonly tables: SwarmTables;
  readonly index: number;
  /** Whether this manager wrote the entry itself, so that its objects are valid. */
  readonly isOwn: boolean;
}

/**
 * Returns the changes of an entry with whole objects and their versions. Throws StoreError
 * `damaged`.
 */
export function changesOf(entry: LogEntry, context: EntryContext): readonly Change[] {
  const { tables, index, isOwn } = context;
  const seen = new Set<string>();
  const storedBefore = (kind: ObjectKind, id: string): SwarmObject | undefined => {
    const key = objectKey(kind, id);
    if (seen.has(key)) throw new ShapeError(`${kind}/${id}: changed twice`);
    seen.add(key);
    return tables.of(kind).get(id);
  };
  try {
    return entry.changes.map((change): Change => {
      if (change.type === "delete") {
        const object = storedBefore(change.kind, change.id);
        if (object === undefined) throw new ShapeError(`${change.kind}/${change.id}: not found`);
        return Object.freeze({ type: "delete", object });
      }
      const fields = changedObject(change, tables);
      metaFields.version.check(fields["version"], "version");
      fields["version"] = index;
      const object = fields as unknown as SwarmObject;
      if (isOwn) Object.freeze(object);
      else checkLogged(object);
      const type = change.type === "create" ? "create" : "update";
      const stored = storedBefore(object.kind, object.id);
      if ((stored === undefined) !== (type === "create")) {
        throw new ShapeError(`${object.kind}/${object.id}: cannot ${type} it in this state`);
      }
      return Object.freeze({ type, object: withSpecIndex(object, stored), previous: stored });
    });
  } catch (cause) {
    throw new StoreError("damaged", `log entry ${index} does not fit the state`, { cause });
  }
}

function checkLogged(object: unknown): void {
  validateObject(object);
  if (!Number.isFinite(object.createdAtMs) || !Number.isFinite(object.updatedAtMs)) {
    throw new ShapeError("change: the object has no createdAtMs or updatedAtMs");
  }
}

/** Sets an object's `specIndex`. A shallow copy is enough, since all nested values are frozen. */
function withSpecIndex(object: SwarmObject, before?: SwarmObject): SwarmObject {
  if (object.specIndex === undefined || before === undefined) return object;
  // An entry carries a specIndex only if it left the spec unchanged. That value may be provisional,
  // so take the stored one.
  return Object.freeze({ ...object, specIndex: before.specIndex ?? before.version });
}
