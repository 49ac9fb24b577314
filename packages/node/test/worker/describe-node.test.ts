import { expect, test } from "vitest";
import { describeNode } from "../../src/worker/describe-node.ts";

const ALWAYS = [
  "task-access/1",
  "port-forward/1",
  "one-off/1",
  "stored-images",
  "routes",
  "load-balancers",
  "route-checks",
  "route-options",
  "ingress-growth",
];

test.for([
  { networks: [], fences: {}, more: [] },
  {
    networks: ["overlay"],
    fences: undefined,
    more: ["waggle.client-address", "encryption-stages/1"],
  },
  {
    networks: ["overlay"],
    fences: {},
    more: ["waggle.client-address", "encryption-stages/1", "volume-leases/1"],
  },
  {
    networks: ["overlay-over-ipv6"],
    fences: {},
    more: ["waggle.client-address", "encryption-stages/1", "volume-leases/1"],
  },
])("a node with $networks announces the features of 0.30.0, and $more", (situation) => {
  const { networks, fences, more } = situation;
  const platform = { machine: { facts: () => ({ cpus: 1 }) }, hostNetwork: { fences } };
  const context = { program: {}, platform } as unknown as Parameters<typeof describeNode>[0];
  const { engine } = describeNode(context, { address: "a:2377", networks });
  expect(engine.features).toEqual([...ALWAYS, ...more]);
});
