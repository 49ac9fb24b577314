// Extracts text from error pages, where some applications report the only cause of an error.
import type { IncomingHttpHeaders } from "node:http";
import { finished, type Readable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { PAGE_CHARS_MAX, PAGE_EXCERPT_CHARS_MAX } from "../task-networks/limits.ts";

const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
  nbsp: " ",
};

/**
 * The start of a page's visible text, as one line that is safe for a terminal. Empty if the body is
 * no text. Also resolves if the body breaks off, as at the deadline of its request.
 */
export function readExcerpt(body: Readable, headers: IncomingHttpHeaders): Promise<string> {
  const { "content-encoding": encoding, "content-type": type = "text" } = headers;
  if (encoding !== undefined || !/text|json|xml/i.test(type)) return Promise.resolve("");
  let text = "";
  body.setEncoding("utf8").on("data", (chunk: string) => {
    text += chunk;
    if (text.length >= PAGE_CHARS_MAX) body.destroy();
  });
  return new Promise((resolve) => {
    finished(body, () => resolve(excerptOf(text)));
  });
}

function excerptOf(body: string): string {
  const visible = body
    .replaceAll(/<!--.*?(?:-->|$)|<(script|style|svg)\b.*?(?:<\/\1>|$)/gis, " ")
    .replaceAll(/<\/(?:title|h\d)>/gi, " | ")
    .replaceAll(/<[a-z/!?][^<>]*>/gi, " ")
    .replaceAll(
      /&(#\d{1,6}|#x[\da-f]{1,5}|amp|lt|gt|quot|apos|nbsp);/gi,
      (_, name: string) =>
        ENTITIES[name.toLowerCase()] ?? String.fromCodePoint(Number(name.replace("#", "0"))),
    )
    .replaceAll(/\s+/g, " ")
    // Truncate first: the page is untrusted, and the following steps may be slow on long text.
    .slice(0, 4 * PAGE_EXCERPT_CHARS_MAX);
  const text = stripVTControlCharacters(visible)
    .replaceAll(/(:\/\/[^\s/:]*:)[^\s/]*@/g, "$1***@")
    .replaceAll(/[\s\p{C}]+/gu, " ")
    .replace(/\| $/, "")
    .trim();
  return text.length > PAGE_EXCERPT_CHARS_MAX
    ? `${text.slice(0, PAGE_EXCERPT_CHARS_MAX).replace(/\p{Cs}/u, "")}…`
    : text;
}
