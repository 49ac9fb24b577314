import { WIREGUARD_PORT_DEFAULT } from "@waggle/host-network";
import { createObjectId, createRaftId } from "@waggle/swarm-identity";
import type { NewClusterSettings } from "@waggle/swarm-manager";
import { defaultClusterSpec } from "@waggle/swarm-state";
import { NodeError } from "../base/errors.ts";
import { writeIdentity } from "../base/identity/identity-file.ts";
import { createLogKey, type Identity } from "../base/identity/identity.ts";
import { openNodeNetwork } from "../peer/network/node-network.ts";
import { chooseNewAddresses, memberAddresses } from "../peer/network/member-addresses.ts";
import type { MemberOptions, NodeContext } from "../base/context.ts";
import { deleteMemberData, undoOnFailure } from "../member-files.ts";
import { type Member, startMember } from "./member.ts";

/**
 * Creates a swarm with this node as its first manager. It encrypts its networks, unless the spec
 * turns that off.
 * @throws NodeError or ControlError; nothing changed then.
 */
export async function initSwarm(
  context: NodeContext,
  options: MemberOptions & { readonly newCluster?: NewClusterSettings | undefined },
): Promise<Member> {
  const { dataDirectory, platform } = context;
  const { disk, random } = platform;
  const { availability, newCluster: { spec = defaultClusterSpec(), ...settings } = {} } = options;
  const encryptNetworks = spec.encryptNetworks ?? true;
  const newCluster = { ...settings, spec: { ...spec, encryptNetworks } };
  const { validateNewCluster } = await platform.load(import("@waggle/swarm-manager/internal"));
  validateNewCluster(newCluster);
  const { listen, advertise } = await chooseNewAddresses(context, options);
  const { dataPathPort } = newCluster;
  if (dataPathPort === listen.port || dataPathPort === WIREGUARD_PORT_DEFAULT) {
    const user = dataPathPort === listen.port ? "gossip" : "encrypted networks";
    throw new NodeError(
      "invalid-argument",
      `UDP port ${dataPathPort} is needed for ${user}. Nothing changed. Choose another --data-path-port.`,
    );
  }
  const network = await openNodeNetwork(context, listen);
  return undoOnFailure(context, network, async () => {
    const addresses = memberAddresses(network.address, advertise);
    const nodeId = createObjectId(random.bytes);
    const raftId = createRaftId(random.bytes);
    const identity: Identity = {
      version: 2,
      nodeId,
      manager: { raftId, logKey: createLogKey(random) },
      ...addresses,
      managers: [{ nodeId, raftId, address: addresses.advertiseAddress }],
    };
    await deleteMemberData(disk, dataDirectory);
    await writeIdentity(disk, dataDirectory, identity);
    return startMember(context, { network, identity, isFirst: true, availability, newCluster });
  });
}
