import type { GenericResource } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, type RecordCodec } from "../json/record.ts";
import { count, list, text } from "../json/values.ts";
import type { GenericResourceJson } from "../types/common.ts";

interface DiscreteResource {
  readonly kind: string;
  readonly value: number;
}

export const discreteResource: RecordCodec<DiscreteResource> = record<DiscreteResource>(
  "DiscreteGenericResource",
  { fields: { kind: field("Kind", text), value: field("Value", count) } },
);

interface ReservedResource {
  readonly discrete: DiscreteResource;
}

export const reservedResource: RecordCodec<ReservedResource> = record<ReservedResource>(
  "GenericResource",
  {
    fields: { discrete: field("DiscreteResourceSpec", discreteResource) },
    refused: { NamedResourceSpec: "reserve a number; the scheduler chooses the units" },
  },
);

/** The generic resources that a service reserves. */
export const reservedResources: Codec<readonly GenericResource[]> = list(
  convert<ReservedResource, GenericResource>(reservedResource, {
    read: ({ discrete: { kind, value } }) => ({ kind, count: value }),
    write: ({ kind, count: value }) => ({ discrete: { kind, value } }),
  }),
);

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
