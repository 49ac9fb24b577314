import { readdir, readFile } from "node:fs/promises";
import { extname, join } from "node:path";
import { dashboardFiles } from "../../../../../apps/swarm-node/src/own-files.ts";

/** By the path in their URL. */
export type PageFiles = ReadonlyMap<
  string,
  { readonly type: string; readonly content: Uint8Array }
>;

type Contents = ReadonlyMap<string, Uint8Array>;

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

let loaded: Promise<PageFiles> | undefined;

/** Reads all files of the page, once. So a request never names a file on the disk. */
export function loadPageFiles(): Promise<PageFiles> {
  return (loaded ??= load());
}

async function load(): Promise<PageFiles> {
  const files = dashboardFiles();
  const contents = "folder" in files ? await readFolder(files.folder) : await build(files.builder);
  return new Map(
    Array.from(contents, ([name, content]) => [
      name === "index.html" ? "/" : `/${name}`,
      { type: TYPES[extname(name)] ?? "application/octet-stream", content },
    ]),
  );
}

async function readFolder(folder: string): Promise<Contents> {
  const contents = new Map<string, Uint8Array>();
  for (const name of await readdir(folder)) contents.set(name, await readFile(join(folder, name)));
  return contents;
}

async function build(builder: URL): Promise<Contents> {
  const module = (await import(builder.href)) as { buildInMemory(): Promise<Contents> };
  return module.buildInMemory();
}
