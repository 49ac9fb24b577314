import { Packer } from "../../codec/msgpack/packer.ts";
import { readValue } from "../../codec/msgpack/read-value.ts";
import { decodeText } from "../../codec/text.ts";
import { writeValue } from "../../codec/msgpack/write-value.ts";
import { isCodecError, SwimError } from "../../errors.ts";
import { metaAnnouncedBytesMax } from "../../limits.ts";
import { requireType } from "../../argument-checks.ts";

/** A member's tags for applications, such as `{ role: "web" }`. About 500 bytes in total. */
export type Tags = Readonly<Record<string, string>>;

/** First byte of meta with tags. Very old versions of Serf stored only the role, as text. */
const TAGS_MARK = 0xff;

const packer = new Packer(metaAnnouncedBytesMax);

/**
 * Encodes tags as a member's meta, in Serf's format.
 * @throws SwimError `invalid-argument` for more than 512 bytes
 */
export function encodeTags(tags: Tags): Uint8Array {
  for (const [name, text] of Object.entries(tags)) requireType(text, `the tag ${name}`, "string");
  packer.begin();
  packer.byte(TAGS_MARK);
  writeValue(packer, tags);
  const meta = packer.take();
  if (meta.length <= metaAnnouncedBytesMax) return meta;
  throw new SwimError(
    "invalid-argument",
    `tags must not exceed ${metaAnnouncedBytesMax} bytes in total`,
  );
}

/** Whether a member's meta contains tags. */
export function hasTags(meta: Uint8Array): boolean {
  return meta[0] === TAGS_MARK;
}

/** Decodes the tags in a member's meta. Empty if they are damaged. */
export function decodeTags(meta: Uint8Array): Tags {
  if (!hasTags(meta)) return meta.length === 0 ? {} : { role: decodeText(meta, 0, meta.length) };
  try {
    const { value } = readValue(meta, 1);
    if (!(value instanceof Map)) return {};
    const texts = [...value].flatMap(([key, text]): [string, string][] =>
      text instanceof Uint8Array ? [[key, decodeText(text, 0, text.length)]] : [],
    );
    return Object.fromEntries(texts);
  } catch (error) {
    if (!isCodecError(error)) throw error;
    return {};
  }
}
