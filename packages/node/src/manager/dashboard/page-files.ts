import { extname } from "node:path";

/** By the path in their URL. */
export type PageFiles = ReadonlyMap<
  string,
  { readonly type: string; readonly content: Uint8Array }
>;

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

/** All files of the page are in memory. So a request never names a file on the disk. */
export function pageFilesOf(contents: ReadonlyMap<string, Uint8Array>): PageFiles {
  return new Map(
    Array.from(contents, ([name, content]) => [
      name === "index.html" ? "/" : `/${name}`,
      { type: TYPES[extname(name)] ?? "application/octet-stream", content },
    ]),
  );
}
