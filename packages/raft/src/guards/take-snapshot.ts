import type { SnapshotMetadata } from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import type { ResolvedOptions } from "../options.ts";
import type { StateMachine } from "../state-machine.ts";
import { Readable } from "node:stream";
import { inspect, isDeepStrictEqual } from "node:util";
import { SnapshotRejectedError, machineFailure, stateMachineContractError } from "./errors.ts";
import { SNAPSHOT_CHUNKS_PER_SLICE } from "./limits.ts";
import { saveAndVerifySnapshot } from "./store.ts";

/** Dependencies of a snapshot. */
export type StoreSnapshotOptions = Pick<
  ResolvedOptions,
  "clock" | "limits" | "stateMachine" | "trialMachine"
>;

/**
 * Saves a snapshot of the state machine's current state, and resolves to its size in bytes. A
 * restart always uses the newest snapshot, even if the log still exists, so a bad snapshot must
 * never be stored. All checks therefore run before the chunk stream ends.
 * @throws RaftNodeError `state-machine`, `storage`; store errors.
 */
export async function storeSnapshot(
  store: Pick<RaftStore, "saveSnapshot" | "openSnapshot">,
  metadata: SnapshotMetadata,
  options: StoreSnapshotOptions,
): Promise<number> {
  const { stateMachine, trialMachine } = options;
  const trial = trialMachine && {
    create: trialMachine,
    index: metadata.index,
    expected: fingerprintOf(stateMachine),
  };
  const source = stateMachine.snapshot();
  try {
    const chunks = withSizeLimit(source, options);
    return await saveAndVerifySnapshot(store, trial ? withTrialRestore(chunks, trial) : chunks, {
      metadata,
      truncateLog: false,
    });
  } finally {
    // The store may not have read at all. Not awaited, because the source may hang.
    source.return?.().catch(() => undefined);
  }
}

async function* withSizeLimit(
  chunks: AsyncIterable<Uint8Array>,
  { clock, limits }: StoreSnapshotOptions,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  let count = 0;
  for await (const chunk of chunks) {
    bytes += chunk.byteLength;
    if (bytes > limits.snapshotBytesMax) {
      throw new SnapshotRejectedError(
        `has not ended after ${limits.snapshotBytesMax} bytes. If the state is so large, raise limits.snapshotBytesMax`,
      );
    }
    yield chunk;
    count += 1;
    if (count % SNAPSHOT_CHUNKS_PER_SLICE > 0) continue;
    await new Promise<void>((resolve) => {
      clock.setTimer(0, resolve);
    });
  }
}

interface Trial {
  readonly create: () => StateMachine;
  readonly index: number;
  readonly expected: unknown;
}

async function* withTrialRestore(
  chunks: AsyncIterable<Uint8Array>,
  { create, index, expected }: Trial,
): AsyncGenerator<Uint8Array> {
  const kept: Uint8Array[] = [];
  for await (const chunk of chunks) {
    kept.push(chunk.slice());
    yield chunk;
  }
  try {
    const machine = create();
    await machine.restore(index, Readable.from(kept));
    const found = fingerprintOf(machine);
    if (expected === undefined || isDeepStrictEqual(found, expected)) return;
    throw new RangeError(`the fingerprint is ${inspect(found)}, not ${inspect(expected)}`);
  } catch (cause) {
    throw stateMachineContractError(
      `snapshot failed its trial restore. It was not stored, and the log is unchanged. ${String(cause)}`,
      cause,
    );
  }
}

// Returns a copy of the state machine's fingerprint, because the value may be part of its mutable
// state.
function fingerprintOf(machine: StateMachine): unknown {
  try {
    return structuredClone(machine.fingerprint?.());
  } catch (cause) {
    throw machineFailure("fingerprint", cause);
  }
}
