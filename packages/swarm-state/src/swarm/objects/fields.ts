import { SHORT_TEXT_MAX } from "../../core/limits.ts";
import { LIST_ITEMS_MAX, LONG_TEXT_MAX } from "../limits.ts";
import { list, textMap } from "../../helpers/schema/composites.ts";
import { integer, matching, number, text } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";

/** User-defined metadata, as in Docker. */
export type Labels = Readonly<Record<string, string>>;

const ID_PATTERN = /^[0-9a-z]{25}$/;

/** Whether `id` has the format of an object id: 25 characters `[0-9a-z]`. */
export function isObjectId(id: string): boolean {
  return ID_PATTERN.test(id);
}

export const objectId: Schema<string> = matching(ID_PATTERN, "an id of 25 characters [0-9a-z]");
/** A name, address or path. */
export const shortText: Schema<string> = text(SHORT_TEXT_MAX);
/** A message, argument or environment variable. */
export const longText: Schema<string> = text(LONG_TEXT_MAX);
export const longTexts: Schema<readonly string[]> = list(longText, LIST_ITEMS_MAX);
export const labels: Schema<Labels> = textMap(LIST_ITEMS_MAX, LONG_TEXT_MAX);
/** The name of an object, where one is required. */
export const requiredName: Schema<string> = matching(/^.{1,1024}$/s, "a name");
/** A duration or size, not negative. */
export const amount: Schema<number> = number(0);
export const count: Schema<number> = integer(0);
export const portNumber: Schema<number> = integer(0, 65_535);

/** A public key of WireGuard. */
export const wireGuardKey: Schema<string> = matching(
  /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/,
  "32 bytes in base64",
);
