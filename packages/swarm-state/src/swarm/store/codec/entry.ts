import { decodeUtf8, encodeUtf8 } from "../../../helpers/utf8.ts";
import { isCount } from "../../../helpers/values.ts";
import { StoreError } from "../../../core/errors.ts";
import { TRANSACTION_BYTES_MAX, TRANSACTION_CHANGES_MAX } from "../../../core/limits.ts";
import { isObjectId, labels, shortText } from "../../objects/fields.ts";
import { isObjectKind } from "../../objects/object.ts";
import { record } from "../../../helpers/schema/composites.ts";
import { isPlain, type Schema, ShapeError } from "../../../helpers/schema/schema.ts";
import type { ChangeEvent, UserAction } from "../store.ts";
import { isCompact, type LoggedChange } from "./logged-change.ts";

/**
 * First byte of an entry: its format. Format 2 has compact changes, which omit data that every
 * manager already stores; see {@link LoggedChange}.
 */
const WHOLE_OBJECTS = 1;
const COMPACT = 2;

/** Schema of {@link UserAction}. */
export const actionSchema: Schema<UserAction> = record<UserAction>({
  name: shortText,
  attributes: labels,
});

export type Attribution = Pick<ChangeEvent, "user" | "action">;

/**
 * A transaction in the log. `after` is the `token` of the entry that the transaction was built on
 * (0 for the first one). The entry takes effect only if that entry was the last one that took
 * effect.
 */
export interface LogEntry extends Attribution {
  readonly token: number;
  readonly after: number;
  /** See `ChangeEvent.timeUs`. Absent in data from before 0.1.0. */
  readonly timeUs?: number | undefined;
  readonly changes: readonly LoggedChange[];
}

/** Version byte, then JSON in UTF-8. Throws StoreError `too-large`. */
export function encodeEntry(entry: LogEntry, bytesMax: number): Uint8Array {
  const data = encodeUtf8(JSON.stringify(entry), 1);
  data[0] = entry.changes.some(isCompact) ? COMPACT : WHOLE_OBJECTS;
  if (data.length > bytesMax) {
    throw new StoreError(
      "too-large",
      `the transaction has ${data.length} bytes, more than ${bytesMax}`,
    );
  }
  return data;
}

/**
 * Decodes an entry. Its changes still have to be checked against the state. Throws StoreError
 * `damaged`.
 */
export function decodeEntry(data: Uint8Array): LogEntry {
  try {
    return readEntry(data);
  } catch (cause) {
    throw new StoreError("damaged", "the log entry cannot be decoded", { cause });
  }
}

function readEntry(data: Uint8Array): LogEntry {
  if (data.length > TRANSACTION_BYTES_MAX) throw new ShapeError("entry: too large");
  if (data[0] !== WHOLE_OBJECTS && data[0] !== COMPACT) {
    throw new ShapeError("entry: unknown format version");
  }
  const text = decodeUtf8(data, 1);
  if (text === undefined) throw new ShapeError("entry: not UTF-8");
  const value: unknown = JSON.parse(text);
  if (!isPlain(value)) throw new ShapeError("entry: not an object");
  const { token, after, timeUs, changes, user, action } = value;
  if (!isCount(token) || !isCount(after) || token <= after) {
    throw new ShapeError("entry: expected a token greater than that of the previous entry");
  }
  const least = action === undefined ? 1 : 0;
  if (
    !Array.isArray(changes) ||
    changes.length < least ||
    changes.length > TRANSACTION_CHANGES_MAX
  ) {
    throw new ShapeError(`changes: expected ${least} to ${TRANSACTION_CHANGES_MAX}`);
  }
  return {
    token,
    after,
    timeUs: isCount(timeUs) ? timeUs : undefined,
    changes: changes.map((change) => readChange(change)),
    ...(typeof user === "string" && { user }),
    ...(action !== undefined && { action: actionSchema.read(action, "action") }),
  };
}

function readChange(value: unknown): LoggedChange {
  if (!isPlain(value)) throw new ShapeError("change: not an object");
  const { type, kind, id, object, set, unset = [], sharesSpec } = value;
  switch (type) {
    case "create":
    case "update":
      if (!isPlain(object)) throw new ShapeError("change: expected an object");
      return type === "create" && sharesSpec === true
        ? { type, object, sharesSpec }
        : { type, object };
    case "change":
    case "delete":
      if (!isObjectKind(kind) || typeof id !== "string" || !isObjectId(id)) {
        throw new ShapeError("change: expected the kind and id of an object");
      }
      if (type === "delete") return { type, kind, id };
      if (!isPlain(set) || !isTexts(unset)) {
        throw new ShapeError("change: expected the changed fields");
      }
      return { type, kind, id, set, unset };
    default:
      throw new ShapeError("change: unknown type");
  }
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

/**
 * The time of an entry's last change, always after `beforeUs`. For an entry without a time, it is
 * estimated from the token.
 */
export function timeOf(entry: LogEntry, beforeUs: number): number {
  return Math.max(entry.timeUs ?? entry.token * 1_000, beforeUs + eventCount(entry));
}

/**
 * Counts the events of an entry: one per change, and one for the action. Each takes one
 * microsecond.
 */
export function eventCount({
  changes,
  action,
}: Attribution & { readonly changes: readonly unknown[] }): number {
  return changes.length + (action === undefined ? 0 : 1);
}
