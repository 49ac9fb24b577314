import { linearizationStatesMaxDefault } from "../limits.ts";
import type { Operation, SequentialModel } from "./operation.ts";
import { Search } from "./search.ts";

/** Result of a check. */
export type LinearizabilityResult<Input, Output> =
  | { readonly kind: "linearizable" }
  /** No order of the operations explains their outputs. */
  | {
      readonly kind: "violation";
      /** The partition without a valid order; empty if the model has no partitions. */
      readonly partition: string;
      /** The longest valid order that was found. */
      readonly explained: readonly Operation<Input, Output>[];
      /** The operations that could not follow it. */
      readonly stuck: readonly Operation<Input, Output>[];
    }
  /** The limit of states was reached before a result. */
  | { readonly kind: "undecided"; readonly partition: string };

/**
 * Checks whether the operations can be put into one order, each at a moment between its call and
 * its return, in which the model gives the same outputs (Herlihy & Wing 1990). Uses the search of
 * Wing & Gong (1993), which skips visited combinations of operations and state (Lowe 2017) and
 * checks independent partitions separately (Horn & Kroening 2015). The result is exact. In the
 * worst case, the time is exponential, especially with many operations of unknown outcome in one
 * partition.
 */
export function checkLinearizable<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  { statesMax = linearizationStatesMaxDefault }: { readonly statesMax?: number } = {},
): LinearizabilityResult<Input, Output> {
  let undecided: LinearizabilityResult<Input, Output> | undefined;
  for (const [partition, operations] of partitionHistory(model, history)) {
    const search = new Search(model, operations, statesMax);
    const outcome = search.run();
    if (outcome === "violation") return { kind: "violation", partition, ...search.deepest() };
    if (outcome === "undecided") undecided ??= { kind: "undecided", partition };
  }
  return undecided ?? { kind: "linearizable" };
}

function partitionHistory<Input, Output>(
  model: Pick<SequentialModel<unknown, Input, Output>, "partition">,
  history: readonly Operation<Input, Output>[],
): Map<string, Operation<Input, Output>[]> {
  const parts = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    const name = model.partition?.(operation.input) ?? "";
    parts.getOrInsert(name, []).push(operation);
  }
  return parts;
}
