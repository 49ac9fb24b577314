// `offsite set` and `offsite update`.
import { existsSync } from "node:fs";
import type { OffsiteBackups, OffsiteJson } from "@waggle/client";
import { fingerprintOf } from "@waggle/node/internal/backups";
import { ensureKeyFile } from "../backup.ts";
import { type BucketOptions, readBucketAccess, readCaFile, readCredentials } from "../bucket.ts";
import { refusal } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { NOT_SET } from "./render.ts";

export interface SetOptions extends BucketOptions {
  readonly keyFile: string;
  readonly keep: number;
  readonly schedule: string;
  readonly timezone: string;
  readonly exclude?: readonly string[];
  readonly asIs?: readonly string[];
  readonly maxPause?: number;
}

export interface UpdateOptions
  extends BucketOptions, Partial<Pick<SetOptions, "keep" | "schedule" | "timezone" | "maxPause">> {
  readonly newKeyFile?: string;
  readonly excludeAdd?: readonly string[];
  readonly excludeRm?: readonly string[];
  readonly asIsAdd?: readonly string[];
  readonly asIsRm?: readonly string[];
}

/** Replaces all settings. Once the swarm has a key, the key file must have that one. */
export async function setOffsite(
  offsite: Pick<OffsiteBackups, "inspect" | "set">,
  url: string,
  options: SetOptions,
  io: CliIo,
): Promise<void> {
  const access = await readBucketAccess(url, options, io);
  // Create no key file if the node cannot make backups.
  const key = await readCurrentKey(await offsite.inspect(), options.keyFile, io);
  io.err("testing the bucket\n");
  const { KeyChanged: isKeyChanged } = await offsite.set({
    URL: url,
    Endpoint: access.endpoint,
    Region: access.region,
    CACertificate: access.caCertificate,
    AccessKeyID: access.accessKeyId,
    SecretAccessKey: access.secretAccessKey,
    Key: key,
    Schedule: options.schedule,
    TimeZone: options.timezone,
    Keep: options.keep,
    Exclude: options.exclude,
    AsIs: options.asIs,
    MaxPauseMs: options.maxPause,
  });
  if (isKeyChanged) io.err("Warning: the key has changed. Keep the old one for the old backups.\n");
  io.out(`Backups are scheduled. To restore one, you need the key in ${options.keyFile}.\n`);
}

/** Changes only the settings that the options name. */
export async function updateOffsite(
  offsite: Pick<OffsiteBackups, "inspect" | "update">,
  url: string | undefined,
  options: UpdateOptions,
  io: CliIo,
): Promise<void> {
  const status = await offsite.inspect();
  const { Settings: current, KeyFingerprint: earlier } = status;
  if (!status.Configured) throw refusal(`${NOT_SET} Nothing changed. Use \`offsite set\`.`);
  if (current === undefined || earlier === undefined) {
    throw refusal("this needs an administrator. Nothing changed.");
  }
  const { credentialsFile, credentialsProfile, caFile, newKeyFile } = options;
  if (credentialsProfile !== undefined && credentialsFile === undefined) {
    throw refusal("--credentials-profile needs --credentials-file. Nothing changed.");
  }
  const credentials =
    credentialsFile === undefined
      ? undefined
      : await readCredentials(credentialsFile, credentialsProfile, io);
  const settings = {
    URL: url ?? current.URL,
    Endpoint: options.endpoint ?? current.Endpoint,
    Region: options.region ?? current.Region,
    CACertificate: caFile === undefined ? current.CACertificate : await readCaFile(caFile, io),
    AccessKeyID: credentials?.accessKeyId,
    SecretAccessKey: credentials?.secretAccessKey,
    Schedule: options.schedule ?? current.Schedule,
    TimeZone: options.timezone ?? current.TimeZone,
    Keep: options.keep ?? current.Keep,
    Exclude: editList(current.Exclude, options.excludeAdd, options.excludeRm),
    AsIs: editList(current.AsIs, options.asIsAdd, options.asIsRm),
    MaxPauseMs: options.maxPause ?? current.MaxPauseMs,
  };
  const key = newKeyFile === undefined ? undefined : await ensureKeyFile(newKeyFile, io);
  const { KeyChanged: isKeyChanged } = await offsite.update({ ...settings, Key: key });
  io.out(
    isKeyChanged
      ? `New backups need the key in ${newKeyFile}. Keep the earlier key, ${earlier}, for the earlier ones.\n`
      : "The settings are stored. The key is the same.\n",
  );
}

/** Reads the key file, or creates it for a swarm that has no key yet. */
async function readCurrentKey(status: OffsiteJson, path: string, io: CliIo): Promise<string> {
  const { Configured: hasKey, KeyFingerprint: current } = status;
  const refuse = (reason: string) =>
    refusal(
      `${reason}, and the backups already have a key${current === undefined ? "" : ` (${current})`}. Nothing changed. ` +
        "Name the file with that key, or change settings without it: `swarm-node offsite update`. " +
        "To replace the key, add --new-key-file to that command.",
    );
  if (hasKey && path !== "-" && !existsSync(path)) throw refuse(`${path} does not exist`);
  const key = await ensureKeyFile(path, io);
  if (current === undefined || current === fingerprintOf(key)) return key;
  throw refuse(`${path} has the key ${fingerprintOf(key)}`);
}

function editList(
  names: readonly string[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): string[] {
  const unknown = removed.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const listed = names.length === 0 ? "It is empty" : `It has ${names.join(", ")}`;
    throw refusal(`the list does not have ${unknown}. Nothing changed. ${listed}.`);
  }
  return [...new Set([...names.filter((name) => !removed.includes(name)), ...added])];
}
