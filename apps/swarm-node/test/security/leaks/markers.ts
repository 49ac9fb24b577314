import { randomBytes } from "node:crypto";
import { constants, gunzipSync } from "node:zlib";

const GZIP_START = Buffer.from([0x1f, 0x8b, 0x08]);

/** The text, and its base64 at each of the three offsets that it may have in a longer text. */
function formsOf(text: string): string[] {
  const encode = (offset: number, encoding: BufferEncoding): string =>
    Buffer.from(" ".repeat(offset) + text)
      .toString(encoding)
      .slice(4, -4);
  return [text, ...[0, 1, 2].flatMap((at) => [encode(at, "base64"), encode(at, "base64url")])];
}

/** The bytes, and what they hold if they are compressed, as a layer is. */
function contentsOf(bytes: Buffer): Buffer[] {
  if (!bytes.subarray(0, GZIP_START.length).equals(GZIP_START)) return [bytes];
  // The file may still be growing.
  return [bytes, gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH })];
}

/** Distinct texts that stand for kinds of secrets, and the places where they were found. */
export class Markers {
  readonly #markers: { readonly kind: string; readonly forms: readonly string[] }[] = [];
  /** By kind and place, the first file or command that had the marker. */
  readonly found = new Map<string, Map<string, string>>();

  /** Returns the text: a random one, unless a program has made the secret. */
  add(kind: string, text = `m${randomBytes(12).toString("hex")}`): string {
    if (text.length < 10) throw new Error(`the marker of "${kind}" is too short: "${text}"`);
    this.#markers.push({ kind, forms: formsOf(text) });
    this.found.getOrInsert(kind, new Map());
    return text;
  }

  search(place: string, where: string, bytes: Buffer): void {
    for (const content of contentsOf(bytes)) {
      for (const { kind, forms } of this.#markers) {
        if (!forms.some((form) => content.includes(form))) continue;
        this.found.get(kind)!.getOrInsert(place, where);
      }
    }
  }
}
