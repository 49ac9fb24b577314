import type { MapInput, Operation, RegisterOutput } from "@waggle/simkit";

export type ClientOperation = Operation<MapInput, RegisterOutput>;

/**
 * The same history without unknown outcomes, which are what makes it slow to check. Since all
 * values are different, who saw one proves that its write was made, and by when; and a write that
 * nobody saw may as well not have been made. It takes that a compare-and-set which did not set says
 * what it found: it is a read.
 */
export function withKnownOutcomes(history: readonly ClientOperation[]): ClientOperation[] {
  const operations = history.map(asRead);
  const seenAt = new Map<string, number>();
  const unsure = new Map<string, ClientOperation>();
  // A change that was made for sure has seen what it expected, and so on back.
  const see = (value: string, at: number): void => {
    if (at >= (seenAt.get(value) ?? Infinity)) return;
    seenAt.set(value, at);
    const operation = unsure.get(value)?.input.operation;
    if (operation?.kind === "compare-and-set") see(operation.expected, at);
  };
  for (const operation of operations) {
    const value = valueOf(operation);
    if (operation.output === undefined && value !== undefined) unsure.set(value, operation);
  }
  for (const { input, output, returnedAt } of operations) {
    if (typeof output === "string") see(output, returnedAt);
    else if (output === true && input.operation.kind === "compare-and-set") {
      see(input.operation.expected, returnedAt);
    }
  }
  return operations.flatMap((operation) => {
    if (operation.output !== undefined) return [operation];
    const value = valueOf(operation);
    const at = value === undefined ? undefined : seenAt.get(value);
    if (at === undefined) return [];
    return [{ ...operation, output: true, returnedAt: Math.max(at, operation.calledAt) }];
  });
}

function asRead(operation: ClientOperation): ClientOperation {
  const { input, output } = operation;
  if (input.operation.kind !== "compare-and-set" || typeof output !== "string") return operation;
  return { ...operation, input: { key: input.key, operation: { kind: "read" } } };
}

/** What an operation writes; undefined for one that writes nothing. */
function valueOf({ input: { operation } }: ClientOperation): string | undefined {
  return "value" in operation ? operation.value : undefined;
}
