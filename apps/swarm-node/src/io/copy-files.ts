// Copies files between this machine and a task, with the rules of `docker cp`.
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Stats } from "node:fs";
import { chmod, lstat, mkdtemp, readdir, realpath, rename, rm } from "node:fs/promises";
import { basename, dirname, join, posix, resolve } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { type Client, isClientError } from "@waggle/client";
import { archiveEntryOf, streamArchive, listFolder } from "@waggle/deploy/internal";
import { codeOf, refusal } from "../errors.ts";

/** How long `cp` may take to copy to one task: a day. */
const COPY_TIMEOUT_MS = 86_400_000;

interface TaskPath {
  readonly task: string;
  readonly path: string;
}

/** A source that ends with `/.` stands for the contents of a folder. */
const CONTENTS = /(?:^|\/)\.\/*$/;

function routeOf(task: string): string {
  return `/containers/${encodeURIComponent(task)}/archive`;
}

/**
 * Copies to this machine. The archive is unpacked into a new folder first, so a broken transfer
 * replaces no file.
 */
export async function download(
  client: Client,
  { task, path }: TaskPath,
  destination: string,
): Promise<void> {
  const archive = client.stream("GET", routeOf(task), { query: { path } });
  if (destination === "-") return pipeline(archive, process.stdout, { end: false });
  const target = await realpath(destination).catch(() => resolve(destination));
  const isFolder = (await tryLstat(target))?.isDirectory() === true;
  const parent = isFolder ? target : dirname(target);
  const staging = await mkdtemp(join(parent, ".swarm-node-cp-")).catch((cause: unknown) => {
    throw refusal(`cannot write to ${parent} (${codeOf(cause)}). Nothing was copied.`);
  });
  try {
    const name = CONTENTS.test(path) ? "" : posix.basename(posix.resolve("/", path));
    await unpack(archive, staging);
    const source = join(staging, name);
    if (!isFolder && destination.endsWith("/") && !(await lstat(source)).isDirectory()) {
      throw refusal(`the folder ${destination} does not exist. Nothing was copied.`);
    }
    await merge(source, isFolder ? join(target, name) : target);
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
}

/**
 * Extracts an archive with the system's `tar`, which writes nothing outside of the folder, whatever
 * the task sends.
 */
async function unpack(archive: AsyncIterable<Uint8Array>, folder: string): Promise<void> {
  const tar = spawn("tar", [
    "-x",
    "--no-same-owner",
    "--no-same-permissions",
    "-f",
    "-",
    "-C",
    folder,
  ]);
  await once(tar, "spawn").catch((cause: unknown) => {
    throw refusal(`cannot start tar (${codeOf(cause)}). Install it. Nothing was copied.`);
  });
  const ended = Promise.all([text(tar.stderr), once(tar, "close")]);
  // If `tar` stops reading, its own message says why.
  const failure = await pipeline(archive, tar.stdin).catch((error: unknown) => error);
  const [message] = await ended;
  if (isClientError(failure)) throw failure;
  if (tar.exitCode !== 0) throw refusal(`${message.trim()}\nNothing was copied.`);
}

/** Moves a file or folder. It follows no link at the destination. */
async function merge(source: string, target: string): Promise<void> {
  const [from, to] = [await lstat(source), await tryLstat(target)];
  // Moving a folder, or its entries, needs the right to write to it.
  if (from.isDirectory()) await chmod(source, from.mode | 0o700);
  if (to?.isDirectory() === true && from.isDirectory()) {
    for (const name of await readdir(source)) await merge(join(source, name), join(target, name));
  } else if (to === undefined || (!from.isDirectory() && (to.isFile() || to.isSymbolicLink()))) {
    await rename(source, target);
  } else {
    const kind = from.isDirectory() ? "folder" : "file";
    throw refusal(`a ${kind} cannot replace ${target}. Other files may have been copied.`);
  }
}

function tryLstat(path: string): Promise<Stats | undefined> {
  return lstat(path).catch(() => undefined);
}

/** Copies to a task. `-` is an archive on standard input. */
export async function upload(
  client: Client,
  source: string,
  { task, path }: TaskPath,
  copyUIDGID: boolean,
): Promise<void> {
  const put = async (folder: string, content: AsyncIterable<Uint8Array>): Promise<void> => {
    await client.request("PUT", routeOf(task), {
      query: { path: folder, copyUIDGID, noOverwriteDirNonDir: true },
      content,
      timeoutMs: COPY_TIMEOUT_MS,
    });
  };
  if (source === "-") return put(path, process.stdin);
  const stats = await lstat(source).catch((cause: unknown) => {
    throw refusal(`cannot read ${source} (${codeOf(cause)}). Nothing was copied.`);
  });
  if (!stats.isFile() && !stats.isDirectory() && !stats.isSymbolicLink()) {
    throw refusal(`${source} is not a file, folder or link. Nothing was copied.`);
  }
  // Test whether the destination is a directory by uploading an empty archive, which only a
  // directory accepts.
  const isFolder = await put(path, Readable.from([Buffer.alloc(1_024)])).then(
    () => true,
    (error: unknown) => {
      const isOther =
        isClientError(error) && (error.status === 404 || error.reason === "not-a-directory");
      if (!isOther || (path.endsWith("/") && !stats.isDirectory())) throw error;
      return false;
    },
  );
  const inFolder = CONTENTS.test(source) ? "" : basename(resolve(source));
  const name = isFolder ? inFolder : posix.basename(path);
  const children = stats.isDirectory() ? await listFolder(source) : [];
  const entries = [{ name: "", path: source, stats }, ...children]
    .map((entry) => ({ ...entry, name: posix.join(name, entry.name) }))
    .filter((entry) => entry.name !== ".");
  await put(isFolder ? path : posix.dirname(path), streamArchive(entries.map(archiveEntryOf)));
}
