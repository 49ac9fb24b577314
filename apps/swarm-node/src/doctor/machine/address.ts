import { type Finding, type Host, OPEN_FIREWALLS, systemDisk } from "@waggle/node/internal";
import { describeLostAddress, isLost, readAddressRecord } from "@waggle/node/internal/maintenance";
import { reportOn } from "./report.ts";
import type { LocalNodeFacts } from "./local-node-facts.ts";

/**
 * Whether the machine still has the address of a node that does not run. A running one reports that
 * itself.
 */
export async function checkAddress(
  { running, identity, address }: Pick<LocalNodeFacts, "running" | "identity" | "address">,
  dataDirectory: string,
  host: Host,
): Promise<Finding[]> {
  if (address === undefined || running?.swarm.LocalNodeState === "active") return [];
  const addresses = identity ?? { advertiseAddress: address, listenAddress: address };
  const record = await readAddressRecord(systemDisk, dataDirectory);
  if (record === undefined || !isLost(record, addresses, host)) return [];
  const message = describeLostAddress(record, addresses, host);
  return message === undefined ? [] : [reportOn("address").fault(message.replace(/\.$/, ""))];
}

/**
 * Checks that the swarm knows this manager's current address. After an address change, firewalls
 * that allow only the former address may block the manager.
 */
export function checkAddressIsKnown({
  running,
  address,
}: Pick<LocalNodeFacts, "running" | "address">): Finding[] {
  const { NodeID: id, RemoteManagers: managers, Error: error } = running?.swarm ?? {};
  const known = managers?.find(({ NodeID }) => NodeID === id)?.Addr;
  if (!error || address === undefined || known === undefined || known === address) return [];
  const message = `this manager has moved to ${address}, but the swarm still has it at ${known}`;
  const fix = `let the new address into the firewalls of the other nodes. For ufw and firewalld: ${OPEN_FIREWALLS}`;
  return [reportOn("address").fault(message, fix)];
}
