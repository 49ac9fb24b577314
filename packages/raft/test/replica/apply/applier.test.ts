import type { Entry } from "@waggle/raft-core";
import type { AppliedEntry } from "../../../src/index.ts";
import { logIndex, term } from "@waggle/raft-core";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it } from "vitest";
import { GuardedMachine } from "../../../src/guards/machine.ts";
import { type AppliedBatch, Applier } from "../../../src/replica/apply/applier.ts";
import { confStateOf } from "../../conf-state.ts";
import { Register, text } from "../../register.ts";
import { recorderOf, Registry } from "../../telemetry/registry.ts";
import { VirtualClock } from "../../virtual-clock.ts";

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

function createApplier(clock: VirtualClock, registry: Registry, soon: (run: () => void) => void) {
  const batches: AppliedBatch[] = [];
  const recorder = recorderOf(clock, registry);
  const applier = new Applier(
    {
      options: { clock, soon, applyTimeoutMs: Infinity, logger: console, recorder },
      stateMachine: new GuardedMachine(new SlowRegister(clock)),
      store: createMemoryStore(),
      onApplied: (batch) => batches.push(batch),
      onRestored: () => undefined,
      onFailed: (error) => expect.unreachable(String(error)),
    },
    logIndex(1),
  );
  return { applier, batches };
}

it("measures how long the state machine takes for a batch, and not how long the batch waited", async () => {
  const registry = new Registry();
  const { applier, batches } = createApplier(new VirtualClock(), registry, queueMicrotask);
  applier.apply([entry(2, "a"), entry(3, "b")], confState);
  applier.apply([entry(4, "c")], confState);
  // The first entry of a leader is empty, and no matter of the state machine.
  applier.apply([entry(5, "")], confState);
  await new Promise((resolve) => setImmediate(resolve));
  expect(batches).toHaveLength(3);
  expect(registry.observed("raft_apply_seconds")).toEqual([0.02, 0.01]);
});

it("lets the messages of this turn of the event loop leave before it applies", async () => {
  const { applier, batches } = createApplier(new VirtualClock(), new Registry(), setImmediate);
  const nextTurn = () => new Promise((resolve) => setImmediate(resolve));
  const turnHasEnded = nextTurn();
  applier.apply([entry(2, "a")], confState);
  await turnHasEnded;
  expect(batches).toHaveLength(0);
  await nextTurn();
  expect(batches).toHaveLength(1);
});
