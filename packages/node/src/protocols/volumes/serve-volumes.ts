import type { Agent } from "@waggle/swarm-agent";
import type { NodeContext } from "../../base/context.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";

/** Lets managers read and write the node's volumes. Loads the server at the first request. */
export function serveVolumes(
  network: NodeNetwork,
  agent: Agent,
  { logger, platform }: Pick<NodeContext, "logger" | "platform">,
): void {
  const open = (signal: AbortSignal) => agent.volumeAccess({ signal });
  for (const protocol of ["volumes", "volumeFiles"] as const)
    network.serve(PROTOCOLS[protocol].name, (connection) => {
      const options = { protocol, open, clock: network.clock, logger };
      platform
        .load(import("./server.ts"))
        .then(({ serveVolume }) => serveVolume(connection, options))
        .catch(() => connection.destroy());
    });
}
