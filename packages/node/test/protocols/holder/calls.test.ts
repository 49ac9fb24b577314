import type { Node, NodeDescription } from "@waggle/swarm-state";
import { formatAddress } from "@waggle/transport";
import { expect, onTestFinished, test } from "vitest";
import { createConditions } from "../../../src/base/conditions.ts";
import { hasOtherHolder } from "../../../src/protocols/holder/calls.ts";
import { serveHolder } from "../../../src/protocols/holder/server.ts";
import { nodeId } from "../../support/local-store.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";
import { credentialsOf, openTestNetwork, TRUST } from "../../support/test-authority.ts";

const gossip = { addressOf: () => undefined, probeNow: () => undefined };

/**
 * A manager whose state has node 1 at an address, and the port of the node that really is there.
 */
async function setup(listenerId = nodeId(1)) {
  const open = (credentials: ReturnType<typeof credentialsOf>) =>
    openTestNetwork({ credentials, trust: TRUST });
  const manager = await open(credentialsOf("manager", { nodeId: nodeId(9) }));
  const network = await open(credentialsOf("worker", { nodeId: listenerId }));
  const description = { address: formatAddress(network.address) } as NodeDescription;
  const node = { id: nodeId(1), description, status: { state: "ready" } } as Node;
  const conditions = createConditions(createSilentLogger());
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  const { signal } = stopped;
  return {
    network,
    conditions,
    serve: () =>
      serveHolder({
        nodeId: listenerId,
        network,
        gossip,
        conditions,
        nodeOf: () => undefined,
        signal,
      }),
    isTaken: (runId: string | undefined) =>
      hasOtherHolder({ network: manager, gossip }, node, { ...description, runId }, "192.0.2.6"),
  };
}

test("a running node keeps its identity, and reports the copy", async () => {
  const { serve, isTaken, conditions } = await setup();
  serve();
  expect(await isTaken("copy")).toBe(true);
  expect(conditions.all().map(({ kind }) => kind)).toEqual(["identity"]);
  expect(conditions.all()[0]?.message).toContain("192.0.2.6");
});

test("a restarted node whose connections come from another address is not its own copy", async () => {
  const { serve, isTaken, conditions } = await setup();
  expect(await isTaken(serve())).toBe(false);
  expect(conditions.all()).toEqual([]);
});

test("the identity is free if its address has another node or none", async () => {
  const { network, serve, isTaken } = await setup(nodeId(2));
  serve();
  expect(await isTaken("moved")).toBe(false);
  await network.close();
  expect(await isTaken("moved")).toBe(false);
});
