import type { StructReader } from "../msgpack/struct-reader.ts";
import { versionsBytes } from "../../limits.ts";

/** memberlist's versions, and zeros for the application. */
export const defaultVersions: Uint8Array = Uint8Array.of(1, 5, 2, 0, 0, 0);

/**
 * Reads the versions of a member. Replaces missing or all-zero versions by the default, because
 * forwarding them would make memberlist reject every later state exchange.
 */
export function readVersions(reader: StructReader<string>): Uint8Array {
  const all = reader.sharedBytes(0xff);
  const versions = all.length > versionsBytes ? all.slice(0, versionsBytes) : all;
  // The first byte usually decides, and is faster to check than a call of `some`.
  const hasVersions = (versions[0] ?? 0) > 0 || versions.some((version) => version > 0);
  return hasVersions && versions.length === versionsBytes ? versions : defaultVersions;
}
