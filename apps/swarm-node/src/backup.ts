import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { addAbortSignal } from "node:stream";
import type { Client, NodeSpecJson } from "@waggle/client";
import { writeFileAtomically } from "@waggle/client/internal";
import { systemDisk } from "@waggle/node/internal";
import {
  backUpAll,
  type BackUpAllOptions,
  checkFile,
  createKey,
  describeRestore,
  recordBackup,
  restoreSwarm,
  type SwarmRestoreResult,
  writePrivate,
} from "@waggle/node/internal/backups";
import { formatUnlockKey, parseUnlockKey } from "@waggle/node/internal/maintenance";
import { type BucketOptions, downloadBackup } from "./bucket.ts";
import { messageOf, refusal, unavailable } from "./errors.ts";
import { openArchive, saveArchive } from "./io/archives.ts";
import { type CliIo, explainInterrupt, type Format, print, progressLines } from "./io/cli-io.ts";
import { ago, useCliTerms } from "./io/output.ts";
import { readKey } from "./io/read-file.ts";
import { noteNewSecret, readSecret } from "./io/secret-files.ts";

/** The options of `swarm-node backup`. */
export interface SaveOptions extends Omit<BackUpAllOptions, "key" | "say"> {
  readonly all?: boolean | undefined;
  readonly maxPause?: number | undefined;
  readonly keyFile?: string | undefined;
  readonly withLayers?: boolean | undefined;
}

/**
 * `swarm-node backup`. The file gets its name only when it is complete, on disk, and has the right
 * checksum. A new key file is written just before that, so a refused command leaves none.
 */
export async function saveBackup(
  client: Client,
  { file, keyFile, withLayers, all, maxPause, ...options }: SaveOptions & { readonly file: string },
  io: CliIo,
): Promise<void> {
  if (
    (file !== "-" && existsSync(file)) ||
    (keyFile !== undefined && resolve(keyFile) === resolve(file))
  ) {
    throw refusal(
      `${file} exists already, or is the key file. Nothing was written. Choose another name.`,
    );
  }
  const isNewKey = keyFile !== undefined && !existsSync(keyFile);
  const key = keyFile === undefined ? "" : isNewKey ? createKey() : await readKeyFile(keyFile, io);
  const { signal } = io;
  const content =
    all === true
      ? backUpAll(client, { ...options, key, signal, maxPauseMs: maxPause, say: progressLines(io) })
      : client.swarm.backup({ key, withLayers, signal });
  const record = () =>
    recordBackup(client, { withVolumes: all === true, signal }, progressLines(io));
  if (file === "-") {
    // Remove the handler that exits with 0 on a closed pipe: an incomplete backup must fail.
    process.stdout.removeAllListeners("error");
    await saveArchive(content).catch(
      explainInterrupt(io, "interrupted. The backup is incomplete."),
    );
    if (isNewKey) await writeKeyFile(keyFile, key, io);
    return record();
  }
  await writeFileAtomically(file, async (partial) => {
    await writePrivate(partial, content, file);
    await checkFile(partial);
    if (isNewKey) await writeKeyFile(keyFile, key, io);
  }).catch((error: unknown) => {
    if (!io.signal.aborted) throw error;
    throw unavailable("interrupted. No backup was written.");
  });
  await systemDisk.sync(dirname(file));
  await record();
  await noteNewSecret(file, io);
  const kilobytes = Math.ceil((await stat(file)).size / 1_000);
  const needed = keyFile === undefined ? "the swarm's current unlock key" : `the key in ${keyFile}`;
  io.out(`Wrote ${file} (${kilobytes} kB). To restore it, you need ${needed}.\n`);
}

/**
 * Reads and validates a key file. Returns the key in its `SWMKEY-1-…` form.
 *
 * @throws NodeError `invalid-argument`
 */
async function readKeyFile(path: string, io: CliIo): Promise<string> {
  // The exit code is that of a failure, not of wrong usage.
  const text = await readSecret(path, io).catch((cause: unknown) => {
    throw refusal(messageOf(cause), { cause });
  });
  try {
    return formatUnlockKey(parseUnlockKey(text));
  } catch (cause) {
    const message = `cannot use the key file ${path}: it does not contain a key (SWMKEY-1-…)`;
    throw refusal(message, { cause });
  }
}

/** Returns the key of a key file. A new key is on disk before anything is encrypted with it. */
export async function ensureKeyFile(path: string, io: CliIo): Promise<string> {
  if (path !== "-" && !existsSync(path)) await writeKeyFile(path, createKey(), io);
  return readKeyFile(path, io);
}

async function writeKeyFile(path: string, key: string, io: CliIo): Promise<void> {
  await writePrivate(path, `${key}\n`);
  await systemDisk.sync(dirname(path));
  io.err(`Created the key file ${path}. Keep a copy on another machine, apart from the backups.\n`);
  await noteNewSecret(path, io);
}

/** The options of `swarm-node restore`. */
export interface RestoreOptions extends BucketOptions {
  readonly keyFile?: string;
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly availability?: NodeSpecJson["Availability"];
  readonly withoutNodes: boolean;
  readonly dryRun: boolean;
  readonly node?: string;
  readonly force?: boolean;
  readonly format: Format;
}

/** `swarm-node restore` */
export async function restoreFromBackupFile(
  client: Client,
  options: RestoreOptions & { readonly file: string },
  io: CliIo,
): Promise<SwarmRestoreResult> {
  const { content, key } = await openBackupFile(options.file, options, io);
  const how = { key, signal: io.signal, say: progressLines(io) };
  const restored = await restoreSwarm(client, content, {
    ...options,
    ...how,
  }).catch(explainInterrupt(io, "interrupted. Run the command again to continue."));
  print(restored, () => useCliTerms(describeRestore(restored, { ...options, ago })), options, io);
  if (restored.Volumes?.some(({ State }) => State === "waiting") === true) {
    throw unavailable(
      "some volumes are not restored, so their tasks wait. Choose their data, remove the cause, or add a machine for them. " +
        "With a backup that has volumes, run this command again to continue, if necessary with --node NODE.",
    );
  }
  return restored;
}

/** Opens a backup in a file or a bucket, and reads its key from the key file or a prompt. */
export async function openBackupFile(
  file: string,
  {
    keyFile,
    ...bucket
  }: BucketOptions & { readonly keyFile?: string | undefined; readonly volume?: string },
  io: CliIo,
): Promise<{ readonly content: AsyncIterable<Uint8Array>; readonly key: string }> {
  const isInBucket = file.startsWith("s3://");
  if (isInBucket && bucket.credentialsFile === "-" && (keyFile ?? "-") === "-") {
    throw refusal(
      "with the credentials on standard input, --key-file must name a file. Nothing changed.",
    );
  }
  if (file === "-" && (keyFile ?? "-") === "-") {
    throw refusal(
      "with the backup on standard input, --key-file must name a file. Nothing changed.",
    );
  }
  const usesUnlockKey = !isInBucket && file !== "-" && (await checkFile(file)).usesUnlockKey;
  const key =
    keyFile === undefined ? await askForKey(io, usesUnlockKey) : await readKeyFile(keyFile, io);
  if (isInBucket) return { key, content: await downloadBackup(file, { ...bucket, key }, io) };
  return { key, content: addAbortSignal(io.signal, await openArchive(file)) };
}

async function askForKey(io: CliIo, usesUnlockKey: boolean): Promise<string> {
  const typed = await readKey(io, usesUnlockKey ? "Unlock key" : "Key of the backup");
  try {
    return formatUnlockKey(parseUnlockKey(typed));
  } catch (cause) {
    const needed = usesUnlockKey
      ? "Enter the unlock key that the swarm had at the time of the backup."
      : "Use --key-file with the key file that the backup was made with.";
    const message = `the input is not a key (SWMKEY-1-…). Nothing changed. ${needed}`;
    throw refusal(message, { cause });
  }
}
