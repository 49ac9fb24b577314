/*
 * A compressed response needs its own strong ETag (RFC 9110, 8.8.3.3), and `If-Match` accepts no
 * weak one. So the relay marks the target's tag, and removes the mark from conditional requests.
 */
import { type Fields, valueOf, withReplaced } from "../fields.ts";

/** Not just `-gzip`, with which Apache and Caddy end their own tags. */
const MARK = "-waggle-gzip";

/** A cache that decompresses a response makes its tag weak, but the target's was strong. */
const WEAKENED = new RegExp(`W/(?="[^"]*${MARK}")`, "g");

/** `If-Match` and its relatives, WebDAV's `If`, and such fields as `X-Amz-Copy-Source-If-Match`. */
const CONDITION = /(?:^|-)if(?:-|$)/i;

/** Whether the text is a strong entity tag. */
export function isStrongTag(text: string): boolean {
  return /^"[^"]*"$/.test(text);
}

/** The tag of the compressed response. A weak tag may stand for both encodings. */
export function gzipTagOf(tag: string): string {
  return isStrongTag(tag) ? `${tag.slice(0, -1)}${MARK}"` : tag;
}

/** Whether a request has a condition on a response that a relay has compressed. */
export function namesGzipTag(fields: Fields): boolean {
  return fields.some(([name, value]) => value.includes(MARK) && CONDITION.test(name));
}

/**
 * The fields of such a request for the target. They ask for no range, because uncompressed bytes
 * would not continue the client's copy.
 * @param keepsNoneMatch - Whether that copy must not be confirmed with status 304.
 */
export function withTargetTags(fields: Fields, keepsNoneMatch: boolean): Fields {
  return withoutRange(fields).map(([name, value]) => {
    const isKept = !CONDITION.test(name) || (keepsNoneMatch && /^if-none-match$/i.test(name));
    return [name, isKept ? value : value.replace(WEAKENED, "").replaceAll(MARK, "")];
  });
}

/** The fields of a request for the whole body. */
export function withoutRange(fields: Fields): Fields {
  return withReplaced(fields, [
    ["Range", ""],
    ["If-Range", ""],
  ]);
}

/**
 * The ETag for status 304: that of the copy which the client holds. Empty if the request does not
 * tell, because only status 200 would show whether the body is compressed.
 */
export function confirmedTag(request: Fields, response: Fields): string {
  const tag = valueOf(response, "etag");
  if (!isStrongTag(tag)) return tag;
  const held = valueOf(request, "if-none-match");
  return [gzipTagOf(tag), tag].find((each) => held.includes(each)) ?? "";
}
