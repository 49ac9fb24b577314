import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import type { BucketTraits } from "@waggle/swarm-state";
import type { Bucket } from "./bucket.ts";
import { returnsOtherData } from "./errors.ts";

/** Tries each kind of request that backups need. */
export async function probeBucket(bucket: Bucket): Promise<BucketTraits> {
  const name = `test-${randomBytes(8).toString("hex")}`;
  // Some services create a misspelt bucket at the first write.
  await bucket.list(name).next();
  await bucket.abortUpload(name, await bucket.createUpload(name));
  const uploadId = await bucket.createUpload(name);
  try {
    await bucket.upload(name, uploadId, [Buffer.from(name)]);
    if (String(await buffer(bucket.read(name))) !== name) throw returnsOtherData();
  } catch (error) {
    await Promise.allSettled([bucket.abortUpload(name, uploadId).then(() => bucket.delete(name))]);
    throw error;
  }
  await bucket.delete(name);
  return { ...(await readTraits(bucket)), canDelete: true };
}

/** What the bucket says about its configuration. Writes nothing, and never rejects. */
export function readTraits(_bucket: Bucket): Promise<Omit<BucketTraits, "canDelete">> {
  return Promise.resolve({});
}
