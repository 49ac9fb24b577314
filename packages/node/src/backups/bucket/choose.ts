// Decides which backup in a bucket a restore reads.
import { NodeError } from "../../base/errors.ts";
import type { Bucket } from "./bucket.ts";
import {
  describeBackup,
  listBackups,
  type ListedBackup,
  listOriginals,
  positionOf,
} from "./catalog.ts";
import { fingerprintOf } from "./contents.ts";
import { BucketError, hasCode } from "./errors.ts";

/** What a restore asks for. */
export interface WantedBackup {
  /** The folder of the backups, for messages. */
  readonly url: string;
  readonly name?: string | undefined;
  /** Whether to read the named object as it is now, even if it was overwritten. */
  readonly isCurrent?: boolean | undefined;
  /** The only volume that is needed. */
  readonly volume?: string | undefined;
  readonly key: string;
  readonly say: (line: string) => void;
}

/**
 * Returns the named backup, or else the last checked one if there is no doubt about the choice.
 * In a bucket with versions, that is its first version.
 * @throws NodeError `invalid-argument`, `wrong-key`
 */
export async function findBackup(bucket: Bucket, wanted: WantedBackup): Promise<ListedBackup> {
  const { url, name, isCurrent, say } = wanted;
  const visible = await listBackups(bucket);
  const originals = isCurrent === true ? [] : await tryOriginals(bucket);
  const byName = new Map(
    originals instanceof Error ? [] : originals.map((each) => [each.Name, each]),
  );
  // Retention deletes backups too, so a deleted one is read only on request.
  const backups = visible.map((each) =>
    each.Status === "unchecked" ? each : (byName.get(each.Name) ?? each),
  );
  const hint = originals instanceof Error ? unlistedHint(originals) : hiddenHint(originals, url);
  const backup =
    name === undefined
      ? await chooseLast(bucket, sortChecked(backups, url, hint), wanted)
      : await describeBackup(bucket, byName.get(name) ?? requireNamed(backups, wanted, hint));
  checkKey(backup, wanted);
  const newer = [...byName.values()].find((each) => isHiddenSuccessor(each, backup, backups));
  if (name === undefined && newer !== undefined) {
    say(
      `Warning: the newer backup ${url}/${newer.Name} or its marker was deleted. To restore it, name it.`,
    );
  }
  if (backup.Hidden === "deleted") say("This backup was deleted, but the bucket has kept it.");
  if (backup.Hidden === "overwritten") {
    say(
      "Warning: this backup was overwritten, so its first version is used. For the current one, append @current to its name.",
    );
  }
  return backup;
}

/** Says that the bucket has backups that its plain list does not show. Otherwise empty. */
export async function describeHidden(bucket: Bucket, url: string): Promise<string> {
  const originals = await tryOriginals(bucket);
  return originals instanceof Error ? "" : hiddenHint(originals, url);
}

async function tryOriginals(bucket: Bucket): Promise<ListedBackup[] | BucketError> {
  try {
    return await bucket.tryOptional(listOriginals);
  } catch (error) {
    if (error instanceof BucketError) return error;
    throw error;
  }
}

function hiddenHint(originals: readonly ListedBackup[], url: string): string {
  return originals.some((each) => (each.Hidden ?? each.MarkerVersionID) !== undefined)
    ? `The bucket has kept deleted or overwritten backups, which you can restore by name: see \`swarm-node offsite ls ${url} --deleted\`.`
    : "";
}

function unlistedHint(error: BucketError): string {
  return hasCode(error, "NotImplemented")
    ? ""
    : `If the bucket keeps versions, it may have deleted backups, but this command ${error.message}`;
}

function isHiddenSuccessor(
  original: ListedBackup,
  chosen: ListedBackup,
  visible: readonly ListedBackup[],
): boolean {
  const [its, ours] = [positionOf(original), positionOf(chosen)];
  if (its.series !== ours.series || its.number <= ours.number) return false;
  return original.Status !== "unchecked" && !visible.includes(original);
}

function requireNamed(
  backups: readonly ListedBackup[],
  { url, name }: WantedBackup,
  hint: string,
): ListedBackup {
  const named = backups.find(({ Name }) => Name === name);
  if (named === undefined) throw refusal(url, `${url} has no backup ${name}`, [], hint);
  return named;
}

/** Returns the checked backups, newest first, if they are of one series. */
function sortChecked(backups: readonly ListedBackup[], url: string, hint: string): ListedBackup[] {
  const checked = backups
    .filter(({ Status }) => Status !== "unchecked")
    .sort((a, b) => positionOf(a).number - positionOf(b).number);
  if (checked.length === 0) throw refusal(url, `${url} has no checked backup`, [], hint);
  const lastBySeries = new Map(checked.map((each) => [positionOf(each).series, each]));
  if (lastBySeries.size > 1) {
    const reason = `${url} has backups of several swarms, or from before and after a restore`;
    throw refusal(url, reason, [...lastBySeries.values()]);
  }
  return checked.reverse();
}

/** Passes over a backup only if its marker says that it lacks the wanted volume. */
async function chooseLast(
  bucket: Bucket,
  checked: readonly ListedBackup[],
  { url, volume, say }: WantedBackup,
): Promise<ListedBackup> {
  for (const [index, candidate] of checked.entries()) {
    const backup = await describeBackup(bucket, candidate);
    const hasVolume =
      volume === undefined ? undefined : backup.Volumes?.some(({ Name }) => Name === volume);
    if (hasVolume === false) continue;
    if (hasVolume === undefined && backup.Status === "partial") {
      const complete = checked.slice(index).filter(({ Status }) => Status === "complete");
      const which = index === 0 ? "" : ` that may have volume ${volume}`;
      throw refusal(url, `the last backup${which} is partial`, [backup, ...complete.slice(0, 1)]);
    }
    if (index > 0) {
      const newer = index === 1 ? "The last backup lacks" : `The last ${index} backups lack`;
      say(`${newer} volume ${volume}, so an earlier one is used.`);
    }
    return backup;
  }
  throw refusal(url, `no backup in ${url} is recorded to have volume ${volume}`);
}

/** Anybody with the credentials can write a marker, so it cannot rule out a named backup. */
function checkKey({ Name, KeyFingerprint }: ListedBackup, { url, name, key, say }: WantedBackup) {
  const given = fingerprintOf(key);
  if (KeyFingerprint === undefined || KeyFingerprint === given) return;
  const mismatch = `${url}/${Name} is recorded to need the key with the fingerprint ${KeyFingerprint}, but the given key has ${given}`;
  if (name === undefined) {
    const advice = "Use that key, or name a backup to try this one.";
    throw new NodeError("wrong-key", `${mismatch}. Nothing changed. ${advice}`);
  }
  say(`Warning: ${mismatch}.`);
}

function refusal(
  url: string,
  reason: string,
  choices: readonly ListedBackup[] = [],
  hint = "",
): NodeError {
  const urls = choices.map(({ Name, Status }) => `${url}/${Name} (${Status})`).join(" or ");
  const advice = `${urls && `Name one, such as ${urls}. `}\`swarm-node offsite ls ${url}\` lists the backups.`;
  return new NodeError(
    "invalid-argument",
    `${reason}. Nothing changed. ${advice}${hint && ` ${hint}`}`,
  );
}
