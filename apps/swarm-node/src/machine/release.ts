import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Release } from "@waggle/machines";
import { isSource, packageFolder } from "../own-files.ts";
import { VERSION } from "../version.ts";

/** Packs the running program. If that runs from its sources, they are built first. */
export async function packRelease(): Promise<Release> {
  const own = packageFolder();
  const files = [
    ["package.json", await readFile(join(own, "package.json"), "base64")],
    ...(await readFolder(join(own, "bin"), "bin")),
    ...(await (isSource ? buildBundle(own) : readFolder(join(own, "bundle"), "bundle"))),
  ];
  const json = JSON.stringify(files);
  const digest = createHash("sha256").update(json).digest("hex").slice(0, 12);
  return { name: `${VERSION}-${digest}`, archive: await promisify(gzip)(json) };
}

async function buildBundle(own: string): Promise<string[][]> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-bundle-"));
  try {
    const env = { ...process.env, WAGGLE_BUNDLE_FOLDER: folder };
    await promisify(execFile)(process.execPath, [join(own, "bundler", "bundle.mjs")], { env });
    return await readFolder(folder, "bundle");
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** The name and the content of each file, sorted. */
async function readFolder(folder: string, as: string): Promise<string[][]> {
  const files = [];
  for (const name of (await readdir(folder)).sort()) {
    const path = join(folder, name);
    if ((await stat(path)).isDirectory()) files.push(...(await readFolder(path, `${as}/${name}`)));
    else files.push([`${as}/${name}`, await readFile(path, "base64")]);
  }
  return files;
}
