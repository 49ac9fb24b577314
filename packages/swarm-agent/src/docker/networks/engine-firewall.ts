// An Engine whose firewall is nftables has no chain for other programs. It drops connections to ports that it has not
// published itself, unless the network has this mode. The host's own table refuses what is not allowed.
import type { NodeCondition } from "@waggle/swarm-state";
import type { EngineClient } from "../engine/client.ts";
import { at, listAt, textAt } from "../engine/json.ts";
import { NODE_LABEL } from "../labels.ts";

const MODE = "nat-unprotected";
const IPV4_MODE = "com.docker.network.bridge.gateway_mode_ipv4";

/** The options of a network on such an Engine. */
export const OPEN_OPTIONS: Readonly<Record<string, string>> = {
  [IPV4_MODE]: MODE,
  "com.docker.network.bridge.gateway_mode_ipv6": MODE,
};

/** Whether such an Engine drops connections to the published ports in this inspected network. */
export function isClosed(network: unknown): boolean {
  return at(network, "Internal") !== true && textAt(network, "Options", IPV4_MODE) !== MODE;
}

/** The problem of networks from before the Engine changed its firewall. They are replaced when no container runs in them. */
export async function findClosedNetworks(
  engine: EngineClient,
  nodeId: string,
): Promise<NodeCondition | undefined> {
  const filters = { label: [`${NODE_LABEL}=${nodeId}`] };
  const answer = await engine.call("GET", "/networks", { query: { filters } });
  if (!listAt(answer).some(isClosed)) return undefined;
  const message =
    "the Docker Engine uses nftables now, and drops connections to published ports in the networks that it had before. Drain this node once";
  return { kind: "host", subject: "firewall", message };
}
