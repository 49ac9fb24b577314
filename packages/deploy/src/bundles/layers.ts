import { createHash } from "node:crypto";
import type { BundleEntry } from "./content.ts";

const DEPENDENCY = /(?:^|\/)node_modules(?:\/|$)/;

/** Some file systems keep times in steps of 2 s. A file that is younger may change again without a new time. */
const TIME_STEP_MS = 2_000;

/** A part of a bundle. */
export interface BundleLayer {
  readonly entries: readonly BundleEntry[];
  /** Changes whenever one of the files does. Undefined if that is not certain. */
  readonly fingerprint: string | undefined;
}

/**
 * Divides a bundle into its dependencies, which rarely change, and the rest. Two copies of a folder give the same archives.
 * @param listedAtMs - When the listing of the folder began.
 */
export function layersOf(entries: readonly BundleEntry[], listedAtMs: number): BundleLayer[] {
  const dependencies = entries.filter(({ header }) => DEPENDENCY.test(header.name));
  const rest = entries.filter(({ header }) => !DEPENDENCY.test(header.name));
  return (dependencies.length === 0 ? [rest] : [dependencies, rest]).map((part) => ({
    entries: part,
    fingerprint: fingerprintOf(part, listedAtMs - TIME_STEP_MS),
  }));
}

function fingerprintOf(entries: readonly BundleEntry[], settledMs: number): string | undefined {
  const hash = createHash("sha256");
  for (const { header, local } of entries) {
    const { ino, size, mtimeMs, ctimeMs = 0 } = local?.stats ?? {};
    if (ctimeMs > settledMs) return undefined;
    hash.update(
      JSON.stringify([header.name, header.mode, local?.path, ino, size, mtimeMs, ctimeMs]),
    );
  }
  return hash.digest("hex");
}
