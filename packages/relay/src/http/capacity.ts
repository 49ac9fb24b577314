import {
  BACKLOGS_MEMORY_SHARE,
  CONNECTIONS_MAX,
  CONNECTIONS_MIN,
  FULL_SHARE,
  HELD_BYTES_MAX,
  HELD_MEMORY_SHARE,
  HTTP_CONNECTIONS_MAX,
  HTTP_REQUESTS_MAX,
  MEMORY_BYTES_PER_COMPRESSOR,
  MEMORY_BYTES_PER_CONNECTION,
  MEMORY_BYTES_PER_REQUEST,
  OWN_MEMORY_SHARE,
  OWN_MEMORY_SHARE_MAX,
} from "../limits.ts";
import { memoryBytes, readKernelFile } from "../memory.ts";

/**
 * The limits of one process, from the memory of the machine or its control group, and the limit of
 * open files.
 */
export class Capacity {
  /** The processes of the relay, which share the memory. */
  processes = 1;
  /**
   * The current limit on connections of all kinds. It is lowered while the process is short of
   * memory.
   */
  sockets: number = CONNECTIONS_MAX;
  readonly #memoryBytes = memoryBytes();
  readonly #files = Number(
    /^Max open files +(\d+)/m.exec(readKernelFile("/proc/self", "limits"))?.[1] ?? Infinity,
  );
  #usedBytes = 0;
  /** A size above the limit that the process may have, because it could not return that memory. */
  #reachedBytes = 0;

  /** The limit on HTTP connections. */
  readonly connections = (): number =>
    Math.min(HTTP_CONNECTIONS_MAX, this.#bytes / MEMORY_BYTES_PER_CONNECTION, this.#files * 0.6);
  /**
   * The limit on concurrent requests. Each needs a connection to its target; the remaining file
   * descriptors are left to TCP and UDP.
   */
  readonly requests = (): number =>
    Math.min(HTTP_REQUESTS_MAX, this.#bytes / MEMORY_BYTES_PER_REQUEST, this.#files / 4);
  readonly compressors = (): number => this.#bytes / MEMORY_BYTES_PER_COMPRESSOR;
  readonly heldBytes = (): number => Math.min(HELD_BYTES_MAX, this.#bytes * HELD_MEMORY_SHARE);
  /**
   * The memory budget for backlogs: what is left of the process's maximum share, but at least a
   * quarter of their own share.
   */
  readonly backlogBytes = (): number => {
    const ownBytes = this.#bytes * BACKLOGS_MEMORY_SHARE;
    const leftBytes = this.#bytes * OWN_MEMORY_SHARE_MAX - this.#usedBytes;
    return Math.min(ownBytes, Math.max(leftBytes, ownBytes / 4));
  };

  /**
   * Adapts `sockets` to the memory that the process uses with `open` connections. The allocator
   * often keeps freed memory, and uses it again. So above the limit, only further growth shows a
   * shortage.
   */
  measure(usedBytes: number, open: number): void {
    const limit = this.#bytes * OWN_MEMORY_SHARE;
    const isLowered = this.sockets < CONNECTIONS_MAX;
    const hasFloodEnded = isLowered && open < this.sockets / 2;
    this.#usedBytes = usedBytes;
    // New connections also need some memory that the allocator has not kept.
    if (hasFloodEnded || this.#reachedBytes > usedBytes + limit / 4) {
      this.#reachedBytes = usedBytes + limit / 4;
    }
    const reached = Math.max(limit, this.#reachedBytes);
    const allowed = Math.min(reached, this.#bytes * OWN_MEMORY_SHARE_MAX);
    if (usedBytes > reached + limit / 32) {
      this.sockets = Math.max(CONNECTIONS_MIN, Math.min(this.sockets, open) * FULL_SHARE);
      this.#reachedBytes = usedBytes;
    } else if (usedBytes > allowed && !isLowered) this.sockets = Math.max(CONNECTIONS_MIN, open);
    // The margin exceeds the garbage that accumulates between two collections, so the limit does
    // not flap.
    else if (usedBytes < allowed - limit / 8) this.sockets = CONNECTIONS_MAX;
  }

  get #bytes(): number {
    return this.#memoryBytes / this.processes;
  }
}
