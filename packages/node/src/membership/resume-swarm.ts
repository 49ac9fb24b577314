import { formatAddress, parseAddress } from "@waggle/transport";
import { NodeError } from "../base/errors.ts";
import { writeIdentity } from "../base/identity/identity-file.ts";
import type { Identity } from "../base/identity/identity.ts";
import { type Host, isUnspecified } from "../base/addresses.ts";
import { addChecksum } from "../migrations/add-checksum.ts";
import { openNodeNetwork } from "../peer/network/node-network.ts";
import {
  chooseAddresses,
  isLocalAddress,
  memberAddresses,
} from "../peer/network/member-addresses.ts";
import type { NodeContext } from "../base/context.ts";
import { followAddress } from "./address/follow.ts";
import { type Member, startMember } from "./member.ts";

/**
 * Continues the stored membership after a restart, at the same address unless the user gave another
 * one, or the machine has a new one.
 * @throws NodeError `invalid-argument` if a manager would get an address that the others do not
 *   know.
 */
export async function resumeSwarm(context: NodeContext, stored: Identity): Promise<Member> {
  const { disk, network: host } = context.platform;
  const identity = await followAddress(context, await resolveStartAddresses(context, stored, host));
  const network = await openNodeNetwork(context, parseAddress(identity.listenAddress));
  if (identity !== stored) await writeIdentity(disk, context.dataDirectory, identity);
  else await addChecksum(disk, context.dataDirectory, identity);
  const role = { isFirst: false, isResumed: true, availability: "active" } as const;
  return startMember(context, { network, identity, ...role });
}

/**
 * Applies the addresses that the user gave for this start. With an advertised address, a manager
 * may move too: it announces its new address by gossip, and the others store it.
 * @throws NodeError `invalid-argument`
 */
export async function resolveStartAddresses(
  { listenAddress, advertiseAddress }: Pick<NodeContext, "listenAddress" | "advertiseAddress">,
  identity: Identity,
  host: Host,
): Promise<Identity> {
  if (advertiseAddress === undefined) return applyListenAddress(listenAddress, identity, host);
  const stored = parseAddress(identity.listenAddress);
  const canListenThere = isUnspecified(stored.host) || isLocalAddress(stored.host, host);
  const started = listenAddress ?? (canListenThere ? identity.listenAddress : undefined);
  const { listen, advertise } = await chooseAddresses(
    { started, listenAddress: "", advertiseAddress },
    host,
  );
  // The interface of the node's address may be down. That is no reason to listen on all others from
  // now on.
  if (started === undefined && advertise.host === stored.host) return identity;
  const listening = listen.port === 0 ? { ...listen, port: stored.port } : listen;
  const addresses = memberAddresses(listening, advertise);
  const isSame =
    addresses.listenAddress === identity.listenAddress &&
    addresses.advertiseAddress === identity.advertiseAddress;
  return isSame ? identity : { ...identity, ...addresses };
}

/**
 * Applies a changed listen address. Without `--advertise-addr`, a manager may move only if its old
 * address is gone from this machine, as after the restoration of a backup on another one.
 * @throws NodeError `invalid-argument`
 */
export function applyListenAddress(
  listenAddress: string | undefined,
  identity: Identity,
  machine: Pick<Host, "addresses">,
): Identity {
  if (listenAddress === undefined) return identity;
  const { host, port } = parseAddress(listenAddress);
  // Port 0 keeps the stored port.
  const moved = formatAddress({
    host,
    port: port === 0 ? parseAddress(identity.listenAddress).port : port,
  });
  if (moved === identity.listenAddress) return identity;
  if (identity.advertiseAddress !== identity.listenAddress) {
    return { ...identity, listenAddress: moved };
  }
  if (
    identity.manager !== undefined &&
    isLocalAddress(parseAddress(identity.listenAddress).host, machine)
  ) {
    throw new NodeError(
      "invalid-argument",
      `the other managers know this one at ${identity.listenAddress} and would not find it at ${moved}.` +
        ` Start it without --listen-addr, or to change its address, add --advertise-addr ${moved}.`,
    );
  }
  return { ...identity, listenAddress: moved, advertiseAddress: moved };
}
