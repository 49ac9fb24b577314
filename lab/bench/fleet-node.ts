import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { PEER_VERSION } from "../../packages/node/src/base/oldest-peer.ts";
import { requestJoin } from "../../packages/node/src/protocols/join/client.ts";
import { createJoinDialer } from "../../packages/node/src/protocols/join/dialer.ts";
import { PROTOCOLS } from "../../packages/node/src/peer/network/protocols.ts";
import { systemNetwork } from "../../packages/node/src/system/network.ts";
import { createCertificateRequest, parseJoinToken } from "@waggle/swarm-identity";
import { type ManagerPeer, type NodeDescription, STATE_VERSION } from "@waggle/swarm-state";
import { type Address, type Connection, parseAddress } from "@waggle/transport";
import { createTlsTransport } from "@waggle/transport/tls";

/** One of many workers in this process, with its own certificate. It takes no part in gossip. */
export interface FleetNode {
  readonly nodeId: string;
  readonly managers: readonly ManagerPeer[];
  readonly description: NodeDescription;
  /** Opens a connection for a session. */
  readonly dial: (manager: string, signal: AbortSignal) => Promise<Connection>;
}

// A manager checks that something listens at the address of a joining node. Node accepts only one
// connection in each turn of the event loop, so many may wait.
const listener = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1", 8_192);
await once(listener, "listening");
listener.unref();
const address = `127.0.0.1:${(listener.address() as AddressInfo).port}`;

export async function joinFleetNode(
  tokenText: string,
  manager: Address,
  hostname: string,
): Promise<FleetNode> {
  const token = parseJoinToken(tokenText);
  const dialer = createJoinDialer(systemNetwork, token);
  const { request: certificateRequest, key } = createCertificateRequest();
  const { answer } = await requestJoin({
    now: Date.now,
    remotes: [manager],
    dial: dialer.dial,
    request: {
      availability: "active",
      hostname,
      address,
      stateVersion: STATE_VERSION,
      peerVersion: PEER_VERSION,
      certificateRequest,
    },
    token,
    signal: AbortSignal.timeout(60_000),
  });
  await dialer.close();
  const { trust, certificate } = answer.grant!;
  const transport = createTlsTransport({
    credentials: { certificate: certificate!.chain, key, roots: [trust.root] },
  });
  return {
    nodeId: answer.nodeId,
    managers: answer.managers,
    description: {
      hostname,
      platform: { os: "linux", architecture: "x86_64" },
      resources: { nanoCpus: 8e9, memoryBytes: 32e9 },
      engine: { version: "", labels: {}, executors: [] },
      address,
      peerVersion: PEER_VERSION,
      tls: { trustRoot: trust.root, issuer: trust.issuer },
    },
    dial: (to, signal) =>
      transport.dial(parseAddress(to), { protocol: PROTOCOLS.session.name, signal }),
  };
}
