import type { Client } from "@waggle/client";
import { isPublicAddress } from "@waggle/client/internal";
import type { Finding } from "@waggle/node/internal";
import { counted } from "../io/output.ts";
import { reportOn } from "./machine/report.ts";

/**
 * Warns if tasks send clear text between nodes with public addresses. The client must lead to a
 * manager.
 */
export async function checkEncryption(client: Client): Promise<Finding[]> {
  const addresses = new Set((await client.nodes.list()).map(({ Status }) => Status.Addr ?? ""));
  const exposed = [...addresses].find(isPublicAddress);
  if (addresses.size < 2 || exposed === undefined) return [];
  if ((await client.swarm.inspect()).Spec.EncryptNetworks === true) return [];
  const networks = await client.networks.list({ filters: { driver: "overlay" } });
  const [first, ...others] = networks.filter(({ Options }) => Options["encrypted"] === undefined);
  if (first === undefined && networks.length > 0) return [];
  const more = others.length === 0 ? "" : ` and ${counted(others.length, "other")}`;
  const which = first === undefined ? "new networks" : `the network ${first.Name}${more}`;
  const message = `nodes reach each other at public addresses, such as ${exposed}, so others can read and forge the traffic of tasks in ${which}`;
  const fix =
    "on each node, install wireguard-tools, restart the node and open UDP port 4788; then: swarm-node update --encrypt-networks";
  return [reportOn("encryption").warning(message, fix)];
}
