import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import type { XmlElement } from "@rgrove/parse-xml";
import type { BucketTraits } from "@waggle/swarm-state";
import type { Bucket } from "./bucket.ts";
import { hasCode, isDenied, returnsOtherData } from "./errors.ts";
import { childElements, childText } from "./xml.ts";

const TEST_PREFIX = "test-";

type Configuration = Omit<BucketTraits, "canDelete">;

/**
 * Tries each kind of request that backups need, and does not wait out an outage. If the credentials
 * may not delete, one tiny object stays.
 */
export async function probeBucket(target: Bucket): Promise<BucketTraits> {
  const bucket = target.impatient();
  const name = TEST_PREFIX + randomBytes(8).toString("hex");
  // Some services create a misspelt bucket at the first write.
  await bucket.list(name).next();
  const [canDelete, configuration] = await Promise.all([
    tryObject(bucket, name),
    readConfiguration(bucket),
  ]);
  return { ...(await inferVersions(bucket, configuration)), canDelete };
}

/** What the bucket says about its configuration. Writes nothing, and never rejects. */
export async function readTraits(target: Bucket): Promise<Configuration> {
  const bucket = target.impatient();
  return inferVersions(bucket, await readConfiguration(bucket));
}

/** Returns whether the credentials may delete. */
async function tryObject(bucket: Bucket, name: string): Promise<boolean> {
  const uploadId = await bucket.createUpload(name);
  // The abort of a completed upload tests the permission, and leaves nothing if it is denied.
  const remove = async (): Promise<boolean> => {
    const canAbort = await isAllowed(bucket.abortUpload(name, uploadId));
    return (await isAllowed(bucket.delete(name))) && canAbort;
  };
  try {
    await bucket.upload(name, uploadId, [Buffer.from(name)]);
    if (String(await buffer(bucket.read(name))) !== name) throw returnsOtherData();
  } catch (error) {
    await Promise.allSettled([remove()]);
    throw error;
  }
  return remove();
}

async function isAllowed(request: Promise<void>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (isDenied(error)) return false;
    throw error;
  }
}

async function readConfiguration(bucket: Bucket): Promise<Configuration> {
  const [keepsVersions, expiresVersions, lockDays] = await Promise.all([
    bucket.readConfiguration("versioning", /Versioning/).then(
      (versioning) => childText(versioning, "Status") === "Enabled",
      () => undefined,
    ),
    bucket.readConfiguration("lifecycle", /Lifecycle/).then(
      (rules) => childElements(rules, "Rule").some((rule) => expiresUnder(bucket.prefix, rule)),
      (error: unknown) => (hasCode(error, "NoSuchLifecycleConfiguration") ? false : undefined),
    ),
    bucket.readConfiguration("object-lock", /ObjectLock/).then(lockDaysOf, () => undefined),
  ]);
  return {
    ...(keepsVersions !== undefined && { keepsVersions }),
    ...(expiresVersions !== undefined && { expiresVersions }),
    ...(lockDays !== undefined && { lockDays, keepsVersions: true }),
  };
}

/** For credentials that may not read the configuration, the responses to writes tell. */
async function inferVersions(bucket: Bucket, known: Configuration): Promise<Configuration> {
  if (known.keepsVersions !== undefined || !bucket.hasNamedVersion) return known;
  // Some services name the version of each object, but cannot keep a second one.
  const [list] = await Promise.allSettled([bucket.listVersions(TEST_PREFIX).next()]);
  const isUnsupported = list.status === "rejected" && hasCode(list.reason, "NotImplemented");
  return { ...known, keepsVersions: !isUnsupported };
}

/** Whether a lifecycle rule removes every deleted backup under this prefix. */
function expiresUnder(prefix: string, rule: XmlElement): boolean {
  const [expiration] = childElements(rule, "NoncurrentVersionExpiration");
  if (childText(rule, "Status") !== "Enabled" || expiration === undefined) return false;
  // A backup has only one version, so a rule that spares any spares the backup.
  if (Number(childText(expiration, "NewerNoncurrentVersions")) > 0) return false;
  const [filter = rule] = childElements(rule, "Filter");
  const [conditions = filter] = childElements(filter, "And");
  const isNarrowed = childElements(conditions, "Tag", "ObjectSizeLessThan").some(
    ({ text }) => text.trim() !== "",
  );
  return (
    !isNarrowed && prefix.startsWith(childText(conditions, "Prefix") || childText(rule, "Prefix"))
  );
}

function lockDaysOf(configuration: XmlElement): number | undefined {
  const [retention] = childElements(childElements(configuration, "Rule")[0], "DefaultRetention");
  const days = Number(childText(retention, "Days")) + 365 * Number(childText(retention, "Years"));
  return Number.isSafeInteger(days) && days > 0 ? days : undefined;
}
