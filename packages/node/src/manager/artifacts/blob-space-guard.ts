import { NodeError } from "../../base/errors.ts";
import type { Disk } from "../../base/platform.ts";
import { STORE_RESERVE_BYTES } from "./limits.ts";

/** The disk space that a running write still needs. */
interface SpaceReservation {
  readonly bytes: number;
}

/** This manager's disk has no space for a blob. */
export class InsufficientSpaceError extends NodeError {
  constructor(message: string) {
    super("unavailable", message);
  }
}

/** Keeps blobs from filling the disk under the Raft log. */
export class BlobSpaceGuard {
  /** How many writes were refused. */
  refusals = 0;
  readonly #disk: Pick<Disk, "freeBytes">;
  readonly #directory: string;
  readonly #claims = new Set<SpaceReservation>();

  constructor(disk: Pick<Disk, "freeBytes">, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** The bytes that further blobs may take. Negative if even the reserve is in use. */
  async available(): Promise<number> {
    let free = await this.#disk.freeBytes(this.#directory);
    for (const { bytes } of this.#claims) free -= bytes;
    return free - STORE_RESERVE_BYTES;
  }

  /**
   * Reserves disk space for a write. Repeat it during a long write, because other programs use the
   * disk too.
   * @throws NodeError `unavailable`
   */
  async claim(claim: SpaceReservation): Promise<void> {
    this.#claims.add(claim);
    const available = await this.available();
    if (available >= 0) return;
    this.refusals += 1;
    const lacking = `${Math.ceil(-available / 1e6)} MB`;
    throw new InsufficientSpaceError(`${this.problem} Nothing was stored: ${lacking} are lacking.`);
  }

  release(claim: SpaceReservation): void {
    this.#claims.delete(claim);
  }

  /** The message that users see when the disk is full. */
  get problem(): string {
    return (
      `The manager's disk has insufficient space for images and bundles: ${STORE_RESERVE_BYTES / 1e9} GB of ${this.#directory} must stay` +
      " free for the swarm's state. `swarm-node df` shows what uses the space, and how to free it."
    );
  }
}
