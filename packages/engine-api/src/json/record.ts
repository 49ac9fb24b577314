import { EngineApiError, unimplemented } from "../errors.ts";
import { type Codec, invalidJson, isAbsent, isZero } from "./codec.ts";

/** A field of Docker's object and its codec. */
export interface Field<T> {
  readonly name: string;
  readonly codec: Codec<T>;
  /** Whether zero values are written too. */
  readonly isShown: boolean;
}

/** A field that is omitted if it is zero. */
export function field<T>(name: string, codec: Codec<T>): Field<T> {
  return { name, codec, isShown: false };
}

/** A field that is always written, unless it is absent. */
export function alwaysWritten<T>(name: string, codec: Codec<T>): Field<T> {
  return { name, codec, isShown: true };
}

/** A Docker field with fixed behaviour: only `values` are accepted, and they all mean the same. */
export interface FixedField {
  readonly values: readonly (string | number | boolean)[];
  /**
   * Why other values are unsupported; appended to the error message. By default, the message lists
   * the values.
   */
  readonly reason?: string;
  /** The value to write. Default: none. */
  readonly shows?: unknown;
}

/** How each field of one of Docker's objects is handled. */
export interface FieldTable<T> {
  readonly fields: { readonly [K in keyof T]-?: Field<T[K]> };
  /**
   * Fields that are refused unless they are zero, each with the reason to append to the error
   * message.
   */
  readonly refused?: Readonly<Record<string, string>>;
  readonly settled?: Readonly<Record<string, FixedField>>;
  /** Whether unknown fields are refused, so that a misspelt `DryRun` cannot execute the request. */
  readonly isStrict?: boolean;
}

/** The codec of one of Docker's objects. */
interface RecordCodec<T, J = unknown> extends Codec<T, J> {
  /** Docker's name of the type. */
  readonly name: string;
  /**
   * How each of Docker's fields is handled: `done` if it is supported, otherwise which values are
   * refused and why.
   */
  readonly outcomes: ReadonlyMap<string, string>;
}

/** All field tables, for generating `docs/requests.md` and for the comparison with Docker. */
export const tables: RecordCodec<unknown>[] = [];

/**
 * Creates the codec of an object. Each field that Docker defines is either implemented or refused.
 * As in Go, other fields are ignored, and so is the case of names.
 */
export function record<T extends object, J = unknown>(
  name: string,
  table: FieldTable<T>,
): Codec<T, J> {
  const { refused = {}, settled = {}, isStrict = false } = table;
  const fields = Object.entries(table.fields) as [keyof T & string, Field<unknown>][];
  const outcomes = new Map([
    ...fields.map(([, { name: docker }]) => [docker, "done"] as const),
    ...Object.entries(settled).map(([key, rule]) => [key, refusalOf(rule)] as const),
    ...Object.entries(refused).map(([key, reason]) => [key, `refused: ${reason}`] as const),
  ]);
  const constants = Object.fromEntries(
    Object.entries(settled)
      .filter(([, { shows }]) => shows !== undefined)
      .map(([key, { shows }]) => [key, shows]),
  );
  const spelling = new Map([...outcomes.keys()].map((known) => [known.toLowerCase(), known]));
  const refusals = Object.entries(refused);
  const rules = Object.entries(settled);
  const codec: RecordCodec<T, J> = {
    name,
    outcomes,
    read: (json, path, ignored) => {
      const given = new Map<string, unknown>();
      for (const [key, value] of entriesOf(json, path)) {
        const known = outcomes.has(key) ? key : spelling.get(key.toLowerCase());
        if (known !== undefined) given.set(known, value);
        else if (isStrict) {
          throw new EngineApiError(400, `${name} has no field ${key}. Nothing changed`);
        } else if (value !== null) ignored?.push(pathOf(path, key));
      }
      for (const [key, reason] of refusals) {
        if (!isZero(given.get(key))) {
          throw unimplemented(`${name}.${key} is not supported: ${reason}`);
        }
      }
      for (const [key, rule] of rules) requireFixedValue(`${name}.${key}`, rule, given.get(key));
      const read: Record<string, unknown> = {};
      for (const [key, field] of fields) {
        const value = field.codec.read(given.get(field.name), pathOf(path, field.name), ignored);
        if (value !== undefined) read[key] = value;
      }
      return read as T;
    },
    write: (value, style) => {
      const written: Record<string, unknown> = {};
      for (const [key, field] of fields) {
        const json = field.codec.write(value[key], style);
        if (json !== undefined && (field.isShown || !isEmpty(json))) written[field.name] = json;
      }
      return Object.assign(written, constants) as J;
    },
  };
  tables.push(codec as RecordCodec<unknown>);
  return codec;
}

function pathOf(parent: string, name: string): string {
  return parent === "" ? name : `${parent}.${name}`;
}

/** The fields of an object. An absent one has none. @throws EngineApiError 400 for other values. */
export function entriesOf(json: unknown, path: string): [string, unknown][] {
  if (isAbsent(json)) return [];
  if (typeof json !== "object" || Array.isArray(json)) throw invalidJson(path, "an object");
  return Object.entries(json);
}

function requireFixedValue(field: string, rule: FixedField, given: unknown): void {
  if (isAbsent(given)) return;
  const word = typeof given === "string" ? given.toLowerCase() : given;
  if (rule.values.some((value) => value === word)) return;
  throw unimplemented(`${field} ${refusalOf(rule)}`);
}

/** Returns the part of the error message that follows the field name. */
function refusalOf({ values, reason }: FixedField): string {
  if (reason !== undefined) return `cannot be changed: ${reason}`;
  const known = values.filter((value) => value !== "").map((value) => JSON.stringify(value));
  return `can only be ${known.join(" or ")}`;
}

/** Whether Go would omit the value (`omitempty`). */
function isEmpty(json: unknown): boolean {
  if (Array.isArray(json)) return json.length === 0;
  if (typeof json === "object" && json !== null) return Object.keys(json).length === 0;
  return isZero(json);
}
