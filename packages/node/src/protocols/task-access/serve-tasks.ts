import type { Agent } from "@waggle/swarm-agent";
import type { Logger } from "../../base/logger.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import type { AccessServer } from "./server.ts";

/** Lets managers run commands in the agent's tasks and copy their files. Loads the server at the first request. */
export function serveTaskAccess(network: NodeNetwork, agent: Agent, logger: Logger): void {
  let server: Promise<AccessServer> | undefined;
  network.serve(PROTOCOLS.taskAccess.name, (connection, peer) => {
    server ??= import("./server.ts").then(({ createAccessServer }) =>
      createAccessServer({
        taskAccess: (taskId, signal) => agent.taskAccess(taskId, { signal }),
        clock: network.clock,
        logger,
      }),
    );
    server.then((accept) => accept(connection, peer?.nodeId)).catch(() => connection.destroy());
  });
}
