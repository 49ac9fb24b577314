import type { NetworkMember } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { SmallestMtus } from "../../../src/task-networks/overlay/smallest-mtus.ts";

const node = (
  id: string,
  overlayMtu: number | undefined,
  ...networkIds: string[]
): NetworkMember => ({
  kind: "member",
  id,
  nodeId: id,
  host: "192.0.2.1",
  addresses: networkIds.map((networkId) => ({ networkId, address: "10.0.0.2" })),
  serviceId: "",
  names: [],
  ready: true,
  overlayMtu,
});

test("names the networks whose smallest MTU has changed", () => {
  const mtus = new SmallestMtus();
  expect(mtus.apply([node("n1", 1450, "a", "b"), node("old", undefined, "a")], [])).toEqual([
    "a",
    "b",
  ]);
  expect(mtus.apply([node("n2", 1250, "a"), node("n3", 1250, "a")], [])).toEqual(["a"]);
  expect([mtus.of("a"), mtus.of("b")]).toEqual([1250, 1450]);
  expect(mtus.apply([], ["n2"])).toEqual([]);
  expect(mtus.apply([node("n3", 1250, "b")], [])).toEqual(["a", "b"]);
  expect([mtus.of("a"), mtus.of("b")]).toEqual([1450, 1250]);
  mtus.apply([], ["n1"]);
  expect(mtus.of("a")).toBeUndefined();
});
