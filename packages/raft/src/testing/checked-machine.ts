import type { AppliedEntry, StateMachine } from "../state-machine.ts";
import type { NodeId } from "@waggle/raft-core";
import { GuardedMachine } from "../guards/machine.ts";

/**
 * Checks what the members apply: the same entry at every index, in order, and nothing twice in one
 * process lifetime.
 */
export class AppliedChecker {
  /** By index: the first applied entry, and the member that applied it. */
  readonly #seen = new Map<number, { readonly digest: string; readonly by: NodeId }>();
  readonly #violations: string[] = [];

  get violations(): readonly string[] {
    return this.#violations;
  }

  /** The number of distinct entries that the members have applied. */
  get entries(): number {
    return this.#seen.size;
  }

  /**
   * Wraps a state machine with checks. `onApplied` is called for each entry, for the history of the
   * run.
   */
  watch(
    by: NodeId,
    inner: StateMachine,
    onApplied: (index: number, digest: string) => void,
  ): StateMachine {
    const machine = new GuardedMachine(inner);
    let last = 0;
    return {
      apply: (entries) => {
        for (const { index, data } of entries) {
          if (index <= last) this.#report(`member ${by} applied entry ${index} after ${last}`);
          last = index;
          const digest = digestOf(data);
          this.#compare({ index, digest, by });
          onApplied(index, digest);
        }
        return machine.apply(entries.map(copied));
      },
      snapshot: () => machine.snapshot(),
      releasedBytes: () => machine.releasedBytes(),
      fingerprint: () => machine.fingerprint(),
      isCostlyEntry: (data) => machine.isCostlyEntry(data),
      formats: () => machine.formats(),
      stateHash: machine.stateHash,
      restore: async (index, chunks) => {
        if (index <= last) this.#report(`member ${by} went back from ${last} to ${index}`);
        last = index;
        await machine.restore(index, chunks);
      },
    };
  }

  #compare(entry: { readonly index: number; readonly digest: string; readonly by: NodeId }): void {
    const { index, digest, by } = entry;
    const first = this.#seen.get(index);
    if (first === undefined) this.#seen.set(index, { digest, by });
    else if (first.digest !== digest) {
      this.#report(`entry ${index} differs between members ${first.by} and ${by}`);
    }
  }

  #report(violation: string): void {
    this.#violations.push(violation);
  }
}

// Copies an entry, which a state machine may retain. The copy reveals a driver that reuses its
// bytes.
function copied({ index, data }: AppliedEntry): AppliedEntry {
  return { index, data: new Uint8Array(data) };
}

/** Length and FNV-1a hash of the bytes. */
function digestOf(data: Uint8Array): string {
  let hash = 0x811c9dc5;
  for (const byte of data) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  return `${data.byteLength}:${hash.toString(16)}`;
}
