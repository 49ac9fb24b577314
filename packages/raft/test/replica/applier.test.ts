import type { Entry } from "@waggle/raft-core";
import type { AppliedEntry } from "../../src/index.ts";
import { logIndex, term } from "@waggle/raft-core";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it } from "vitest";
import { GuardedMachine } from "../../src/guards/machine.ts";
import { type AppliedBatch, Applier } from "../../src/replica/applier.ts";
import { confStateOf } from "../conf-state.ts";
import { Register, text } from "../register.ts";
import { recorderOf, Registry } from "../telemetry/registry.ts";
import { VirtualClock } from "../virtual-clock.ts";

const confState = confStateOf([]);

function entry(index: number, line: string): Entry {
  return { index: logIndex(index), term: term(1), kind: "normal", data: text(line) };
}

/** Takes 10 ms for each entry. */
class SlowRegister extends Register {
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock) {
    super();
    this.#clock = clock;
  }

  override apply(entries: readonly AppliedEntry[]): Promise<readonly string[]> {
    this.#clock.advance(10 * entries.length);
    return super.apply(entries);
  }
}

it("measures how long the state machine takes for a batch, and not how long the batch waited", async () => {
  const clock = new VirtualClock();
  const registry = new Registry();
  const batches: AppliedBatch[] = [];
  const applier = new Applier(
    {
      options: {
        clock,
        soon: queueMicrotask,
        applyTimeoutMs: Infinity,
        logger: console,
        recorder: recorderOf(clock, registry),
      },
      stateMachine: new GuardedMachine(new SlowRegister(clock)),
      store: createMemoryStore(),
      onApplied: (batch) => batches.push(batch),
      onRestored: () => undefined,
      onFailed: (error) => expect.unreachable(String(error)),
    },
    logIndex(1),
  );
  applier.apply([entry(2, "a"), entry(3, "b")], confState);
  applier.apply([entry(4, "c")], confState);
  // The first entry of a leader is empty, and no matter of the state machine.
  applier.apply([entry(5, "")], confState);
  await new Promise((resolve) => setImmediate(resolve));
  expect(batches).toHaveLength(3);
  expect(registry.observed("raft_apply_seconds")).toEqual([0.02, 0.01]);
});
