import { randomBytes } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { open, stat, writeFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { Client } from "@waggle/client";
import { writeWhole } from "@waggle/client/internal";
import { systemDisk } from "@waggle/node/host";
import { checkBackup, formatUnlockKey, parseUnlockKey } from "@waggle/node/maintenance";
import { codeOf, messageOf, NodeError } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { readText } from "../io/read-file.ts";

const KEY_BYTES = 32;

/** The options of `swarm-node backup`. */
export interface SaveOptions {
  readonly keyFile?: string | undefined;
  readonly withLayers?: boolean | undefined;
}

/**
 * `swarm-node backup`. The file gets its name only when it is complete, on disk, and has the right checksum. A new key file
 * is written just before that, so a refused command leaves none.
 */
export async function saveBackup(
  client: Client,
  { file, keyFile, withLayers }: SaveOptions & { readonly file: string },
  io: CliIo,
): Promise<void> {
  if (existsSync(file) || (keyFile !== undefined && resolve(keyFile) === resolve(file)))
    throw new NodeError(
      "invalid-argument",
      `${file} exists already, or is the key file. Nothing was written. Choose another name.`,
    );
  const isNewKey = keyFile !== undefined && !existsSync(keyFile);
  const key = keyFile === undefined ? "" : isNewKey ? createKey() : await readKeyFile(keyFile, io);
  await writeWhole(file, async (partial) => {
    await writePrivate(partial, client.swarm.backup({ key, withLayers, signal: io.signal }), file);
    await checkBackup(createReadStream(partial));
    if (isNewKey) await writeKeyFile(keyFile, key, io);
  }).catch((error: unknown) => {
    if (!io.signal.aborted) throw error;
    throw new NodeError("unavailable", "interrupted. No backup was written.");
  });
  await systemDisk.sync(dirname(file));
  const kilobytes = Math.ceil((await stat(file)).size / 1_000);
  const needed = keyFile === undefined ? "the swarm's present unlock key" : `the key in ${keyFile}`;
  io.out(`Wrote ${file} (${kilobytes} kB). To restore it, you need ${needed}.\n`);
}

/** Returns the key as users see it. @throws NodeError `invalid-argument` */
export async function readKeyFile(path: string, io: CliIo): Promise<string> {
  // The exit code is that of a failure, not of wrong usage.
  const text = await readText(path, io).catch((cause: unknown) => {
    throw new NodeError("invalid-argument", messageOf(cause), { cause });
  });
  try {
    return formatUnlockKey(parseUnlockKey(text));
  } catch (cause) {
    const message = `cannot use the key file ${path}: it does not contain a key (SWMKEY-1-…)`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}

function createKey(): string {
  return formatUnlockKey(randomBytes(KEY_BYTES).toString("base64"));
}

async function writeKeyFile(path: string, key: string, io: CliIo): Promise<void> {
  await writePrivate(path, `${key}\n`);
  await systemDisk.sync(dirname(path));
  io.err(`Created the key file ${path}. Keep a copy on another machine, apart from the backups.\n`);
}

/** @param name - The path that the user knows, for errors. */
async function writePrivate(
  path: string,
  content: string | AsyncIterable<Uint8Array>,
  name = path,
): Promise<void> {
  const handle = await open(path, "wx", 0o600).catch((cause: unknown) => {
    const message = `cannot create ${name} (${codeOf(cause)}). No backup was written. Choose a folder that exists and that you may write to.`;
    throw new NodeError("invalid-argument", message, { cause });
  });
  try {
    await writeFile(handle, content);
    await handle.sync();
  } finally {
    await handle.close();
  }
}
