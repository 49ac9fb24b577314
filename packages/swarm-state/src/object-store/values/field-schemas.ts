import { isPlain } from "../../helpers/schema/schema.ts";
import type { Validator } from "../kinds.ts";
import { partAt } from "./fields.ts";

/**
 * Returns the schema of each field, for an object schema of Zod or Valibot that has no rule across
 * its fields. For other schemas the map is empty, because Standard Schema has no such notion.
 */
export function fieldSchemasOf(schema: Validator): ReadonlyMap<string, Validator> {
  const { vendor } = schema["~standard"];
  let fields: unknown;
  if (vendor === "valibot" && !("pipe" in schema)) fields = Reflect.get(schema, "entries");
  if (vendor === "zod" && partAt(Reflect.get(schema, "def"), ["checks", 0]) === undefined) {
    fields = Reflect.get(schema, "shape");
  }
  return new Map(isPlain(fields) ? Object.entries(fields as Record<string, Validator>) : []);
}
