import type { Random } from "@waggle/simkit";

/** Seeded bytes for the ids that nodes create. */
export function randomBytesOf(random: Random): (count: number) => Uint8Array {
  return (count) => Uint8Array.from({ length: count }, () => random.integer(256));
}
