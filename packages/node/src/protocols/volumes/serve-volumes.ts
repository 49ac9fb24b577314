import type { Agent } from "@waggle/swarm-agent";
import type { Logger } from "../../base/logger.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";

/** Lets managers read and write the node's volumes. Loads the server at the first request. */
export function serveVolumes(network: NodeNetwork, agent: Agent, logger: Logger): void {
  const open = (signal: AbortSignal) => agent.volumeAccess({ signal });
  network.serve(PROTOCOLS.volumes.name, (connection) => {
    import("./server.ts")
      .then(({ serveVolume }) => serveVolume(connection, { open, clock: network.clock, logger }))
      .catch(() => connection.destroy());
  });
}
