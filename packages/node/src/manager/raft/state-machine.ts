import type { StateMachine } from "@waggle/raft";
import type { SwarmStore } from "@waggle/swarm-state";
import { type Clock, yieldToEventLoop } from "../../base/clock.ts";
import { TASK_BYTES_MIN } from "../limits.ts";

/**
 * Makes the store the state machine of a Raft node.
 * @param sliceMs - Returns for how long entries are applied before yielding to the event loop.
 *   Default: without a limit.
 */
export function createStoreStateMachine(
  store: SwarmStore,
  clock: Clock,
  sliceMs: () => number = () => Infinity,
): StateMachine {
  // Counts across calls, because Raft makes several in one event-loop iteration.
  let spentMs = 0;
  let releasedBytes = 0;
  store.subscribe(({ changes }) => {
    for (const { type, object } of changes) {
      if (object.kind === "task" && type !== "update") {
        releasedBytes += type === "delete" ? TASK_BYTES_MIN : -TASK_BYTES_MIN;
      } else if (type === "delete" && (object.kind === "secret" || object.kind === "config")) {
        releasedBytes += object.spec.data.length;
      }
    }
  });
  return {
    apply: async (entries) => {
      for (const { index, data } of entries) {
        if (spentMs >= sliceMs()) {
          await yieldToEventLoop(clock);
          spentMs = 0;
        }
        const startedMs = clock.awake();
        store.apply(index, data);
        spentMs += clock.awake() - startedMs;
      }
      return entries.map(({ index }) => index);
    },
    snapshot: () => store.snapshot(),
    restore: (index, chunks) => store.restore(index, chunks),
    stateHash: () => store.stateHash(),
    releasedBytes: () => releasedBytes,
  };
}
