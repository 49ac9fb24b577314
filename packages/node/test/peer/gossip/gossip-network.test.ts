import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import { createSwimDriver, type SwimDriver } from "@waggle/gossip-swim/driver";
import { expect, it, onTestFinished, vi } from "vitest";
import { startGossip } from "../../../src/peer/gossip/gossip-network.ts";
import { PROTOCOLS } from "../../../src/peer/network/protocols.ts";
import type { NodeNetwork } from "../../../src/peer/network/node-network.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";
import { credentialsOf, openTestNetwork, TRUST } from "../../support/test-authority.ts";

const open = () => openTestNetwork({ credentials: credentialsOf("worker"), trust: TRUST });

/** A member that reports what others announce. */
function startPeer(network: NodeNetwork): SwimDriver {
  const driver = createSwimDriver({
    name: "peer",
    address: network.address,
    datagrams: { send: (to, data) => network.sendDatagram(to, data) },
    streams: {
      dial: (to, { signal }) => network.dial(to, PROTOCOLS.gossip.name, { signal }),
    },
  });
  network.onDatagram((from, data) => driver.handleDatagram(from, data));
  network.serve(PROTOCOLS.gossip.name, (connection) => driver.acceptStream(connection));
  driver.start();
  onTestFinished(() => driver.stop());
  return driver;
}

it("starts before its advertised name is resolved, and announces the address later", async () => {
  const lookup = vi.spyOn(dns, "lookup").mockResolvedValue([
    { address: "2001:db8::1", family: 6 },
    { address: "127.0.0.2", family: 4 },
  ] as never);
  lookup.mockReturnValueOnce(new Promise(() => undefined) as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
  const [network, peerNetwork] = [await open(), await open()];
  const peer = startPeer(peerNetwork);
  const gossip = await startGossip({
    platform: systemPlatform,
    nodeId: "node",
    advertise: { host: "node.example", port: network.address.port },
    network,
    seeds: () => [peerNetwork.address],
    logger: createSilentLogger(),
  });
  onTestFinished(() => {
    gossip.stop();
  });
  await expect.poll(() => peer.member("node")?.address.host).toBe("127.0.0.2");
});
