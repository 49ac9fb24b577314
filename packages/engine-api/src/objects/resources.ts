import type { GenericResourceJson } from "@waggle/client";
import type { GenericResource, TaskSpec } from "@waggle/swarm-state";
import type { Codec } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import { count, integer, list, zeroAsAbsent, text, wrapped } from "../json/values.ts";

/** Resource limits and reservations of a task. */
export type Resources = Pick<TaskSpec, "limits" | "reservations">;

const discrete = record<Omit<GenericResource, "names">>("DiscreteGenericResource", {
  fields: { kind: field("Kind", text), count: field("Value", count) },
});

const generic = wrapped("GenericResource", field("DiscreteResourceSpec", discrete), {
  refused: { NamedResourceSpec: "reserve a number; the scheduler chooses the units" },
});

const amounts = {
  nanoCpus: field("NanoCPUs", integer),
  memoryBytes: field("MemoryBytes", integer),
};

const limit = record<Omit<Resources["limits"], "generic">>("Limit", {
  fields: { ...amounts, pids: field("Pids", zeroAsAbsent(count)) },
});

const reservation = record<Omit<Resources["reservations"], "pids">>("Resources", {
  fields: { ...amounts, generic: field("GenericResources", zeroAsAbsent(list(generic))) },
});

const NO_SWAP = "use of swap is a setting of the machine";

export const resources: Codec<Resources> = record<Resources>("ResourceRequirements", {
  fields: {
    limits: alwaysWritten("Limits", limit),
    reservations: alwaysWritten("Reservations", reservation),
  },
  refused: { SwapBytes: NO_SWAP, MemorySwappiness: NO_SWAP },
});

/** The units that a node has or a task uses. Docker lists each named unit on its own. */
export function writeGenericResources(
  resources: readonly GenericResource[] = [],
): readonly GenericResourceJson[] | undefined {
  if (resources.length === 0) return undefined;
  return resources.flatMap(({ kind, count: value, names }): GenericResourceJson[] =>
    names === undefined
      ? [{ DiscreteResourceSpec: { Kind: kind, Value: value } }]
      : names.map((name) => ({ NamedResourceSpec: { Kind: kind, Value: name } })),
  );
}
