import {
  HEAP_MEMORY_SHARE,
  HEAP_MIB_MAX,
  HEAP_MIB_MIN,
  YOUNG_MEMORY_SHARE,
  YOUNG_MIB_MAX,
  YOUNG_MIB_MIN,
} from "./limits.ts";
import { memoryBytes } from "./memory.ts";
import type { RelaySettings } from "./options.ts";

/**
 * Whether the relay is limited to one process, which implies a small machine. It then trades some
 * speed for memory.
 */
function isSmall({ processesMax }: Pick<RelaySettings, "processesMax">): boolean {
  return processesMax === 1;
}

/**
 * The environment of the relay's processes. Flags cannot be used, because `command` may be any
 * program. The user's settings take precedence.
 */
export function environmentOf(
  settings: Pick<RelaySettings, "processesMax">,
  inherited: NodeJS.ProcessEnv = process.env,
): NodeJS.ProcessEnv {
  const mibOf = (share: number, min: number, max: number): number =>
    Math.min(Math.max(Math.round((memoryBytes() * share) / 2 ** 20), min), max);
  const flags = [
    `--max-old-space-size=${mibOf(HEAP_MEMORY_SHARE, HEAP_MIB_MIN, HEAP_MIB_MAX)}`,
    `--max-semi-space-size=${mibOf(YOUNG_MEMORY_SHARE, YOUNG_MIB_MIN, YOUNG_MIB_MAX)}`,
    ...(isSmall(settings) ? ["--v8-pool-size=1"] : []),
    inherited["NODE_OPTIONS"] ?? "",
  ];
  return {
    // V8's compilers need 12 MB for a moment, in blocks of this size. Below the threshold, glibc
    // would keep them.
    ...(isSmall(settings) && { MALLOC_MMAP_THRESHOLD_: String(32 * 1024) }),
    ...inherited,
    NODE_OPTIONS: flags.join(" "),
  };
}

/**
 * Applies the tuning that cannot be set through environment variables. Call it in the relay's own
 * process.
 */
export function tuneProcess(settings: RelaySettings): void {
  // A buffer pool below glibc's mmap threshold (see `environmentOf`) is allocated without a system
  // call.
  if (isSmall(settings)) Buffer.poolSize = 8 * 1024;
}
