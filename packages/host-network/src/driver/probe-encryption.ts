// Tries the encrypted tunnels of a network before any traffic depends on them.
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { HostConfig } from "../core/config.ts";
import { sendsEncrypted, tunnelAddress, usesWireGuard, wireGuardName } from "../core/encryption.ts";
import type { NetworkModel } from "../core/model.ts";
import { encodeReverseQuery } from "../dns/message.ts";
import type { OverlayNetwork } from "../types.ts";
import { vxlanFrame } from "./vxlan-frame.ts";

/** How long each attempt of a probe waits for its answer. */
const PROBE_WAITS_MS = [250, 750, 2_000];
const PROBES_AT_ONCE_MAX = 64;
const DNS_PORT = 53;

/** Another host, and its address in a network that still sends plain frames. */
interface Peer {
  readonly host: string;
  readonly hostKey: string | undefined;
  readonly network: OverlayNetwork;
  readonly address: string;
}

/** Implements `HostNetwork.probeEncryption`. */
export async function probeEncryption(model: NetworkModel, config: HostConfig): Promise<string[]> {
  const blocked: string[] = [];
  const waiting = peersOf(model).values();
  const probeWaiting = async (): Promise<void> => {
    for (const peer of waiting) if (await isOnlyPlain(peer, config)) blocked.push(peer.host);
  };
  await Promise.all(Array.from({ length: PROBES_AT_ONCE_MAX }, probeWaiting));
  return blocked.sort();
}

/** All networks take the same route to a host, so one of them is enough. */
function peersOf({ members, networks }: NetworkModel): ReadonlyMap<string, Peer> {
  const peers = new Map<string, Peer>();
  for (const { isHost = false, ready, host, hostKey, addresses } of members.values()) {
    if (!isHost || !ready || host === undefined) continue;
    for (const { networkId, address } of addresses) {
      const network = networks.get(networkId);
      if (network === undefined || !usesWireGuard(network) || sendsEncrypted(network)) continue;
      peers.set(host, { host, hostKey, network, address });
    }
  }
  return peers;
}

/**
 * Asks the peer's DNS server twice. The kernel sends the first query through the plain tunnel. The
 * second is a frame for the encrypted one, so it passes WireGuard and all firewalls as traffic
 * would. Both answers return through the plain tunnel, as replies to the first query.
 */
async function isOnlyPlain(peer: Peer, config: HostConfig): Promise<boolean> {
  const { hostKey, network, address } = peer;
  const { publicKey, vxlanPort } = config;
  // A failure to send counts as a lost probe.
  await using inner = createSocket("udp4").on("error", () => undefined);
  await using outer = createSocket("udp6").on("error", () => undefined);
  await once(inner.bind(0, network.address), "listening");
  const sendPlain = (query: Buffer): void => inner.send(query, DNS_PORT, address);
  if (!(await isAnswered(inner, encodeReverseQuery(1, address), sendPlain))) return false;
  if (publicKey === undefined || hostKey === undefined) return true;
  const target = `${tunnelAddress(hostKey)}%${wireGuardName(config, publicKey)}`;
  const sendEncrypted = (query: Buffer): void => {
    const frame = vxlanFrame(network.vxlanId, inner.address(), { address, port: DNS_PORT }, query);
    outer.send(frame, vxlanPort, target);
  };
  return !(await isAnswered(inner, encodeReverseQuery(2, address), sendEncrypted));
}

async function isAnswered(
  socket: Socket,
  query: Buffer,
  send: (query: Buffer) => void,
): Promise<boolean> {
  const answered = Promise.withResolvers<boolean>();
  socket.on("message", (response) => {
    // The first two bytes are the id.
    if (response.subarray(0, 2).equals(query.subarray(0, 2))) answered.resolve(true);
  });
  for (const waitMs of PROBE_WAITS_MS) {
    send(query);
    if (await Promise.race([answered.promise, sleep(waitMs, false, { ref: false })])) return true;
  }
  return false;
}
