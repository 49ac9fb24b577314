// What a marker object says about its backup. It is neither encrypted nor authenticated.
import { createHash } from "node:crypto";
import type { BackupContents } from "@waggle/swarm-state";
import * as z from "zod";
import { formatUnlockKey, parseUnlockKey } from "../../base/identity/autolock.ts";

const FINGERPRINT_DIGITS = 12;

const markerSchema = z.object({
  keyFingerprint: z.string().regex(/^[0-9a-f]{1,64}$/),
  volumes: z.array(
    z.object({
      name: z.string().regex(/^[!-~]+$/),
      bytes: z.number(),
      copiedAtMs: z.number().optional(),
    }),
  ),
});

/**
 * Names a key without revealing it: the start of the SHA-256 of a key file, as `sha256sum` prints
 * it for a file that we have written.
 * @param key - The key in its user-facing format.
 * @throws NodeError `invalid-argument`
 */
export function fingerprintOf(key: string): string {
  const line = `${formatUnlockKey(parseUnlockKey(key))}\n`;
  return createHash("sha256").update(line).digest("hex").slice(0, FINGERPRINT_DIGITS);
}

export function encodeMarker(contents: BackupContents): Buffer {
  return Buffer.from(`${JSON.stringify(contents)}\n`);
}

/** Returns `undefined` for a marker that says nothing, such as one from before 0.26.0. */
export function decodeMarker(body: Buffer): BackupContents | undefined {
  try {
    return markerSchema.parse(JSON.parse(body.toString()));
  } catch {
    return undefined;
  }
}
