import type { Network, Task } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { ingressRedirectOf } from "../../../src/task-networks/overlay/task-network.ts";

const COMPOSE = { "waggle.compose": "true" };

test.for([
  [["front", "back"], ["ingress"], COMPOSE, "back"],
  [["a-internal", "front"], ["ingress"], COMPOSE, "front"],
  [["front"], [], COMPOSE, undefined],
  [["front"], ["ingress"], {}, undefined],
] as const)(
  "in %j and %j, with the labels %j, ports lead to %s",
  ([named, others, labels, expected]) => {
    const task = {
      service: { name: "web", labels },
      addresses: [...named, ...others].map((id) => ({ networkId: id, address: id })),
      spec: { networks: named.map((networkId) => ({ networkId })) } as unknown as Task["spec"],
    };
    const networkOf = (name: string) =>
      ({ spec: { name, internal: name.endsWith("internal") } }) as Network;
    expect(ingressRedirectOf(task, networkOf)?.to).toBe(expected);
  },
);
