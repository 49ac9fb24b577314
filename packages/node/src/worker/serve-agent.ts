import type { Relay } from "@waggle/relay";
import type { Agent } from "@waggle/swarm-agent";
import type { DiskMeter } from "@waggle/swarm-agent/internal";
import type { Logger } from "../base/logger.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { serveData } from "../protocols/data/calls.ts";
import type { ProbedNode } from "../protocols/doctor/serve-probes.ts";
import { createLogServer } from "../protocols/logs/server.ts";
import type { AccessServer } from "../protocols/task-access/server.ts";
import { serveUsage } from "../protocols/usage/calls.ts";
import type { DirectCopyServer } from "../protocols/volumes/direct-server.ts";

/**
 * Serves the protocols with which managers reach this node. The rare ones are loaded at their first
 * request.
 */
export function serveAgent(
  agent: Agent,
  relay: Pick<Relay, "stats">,
  node: ProbedNode & { readonly logger: Logger; readonly diskMeter: DiskMeter },
): void {
  const { network, platform, logger } = node;
  const { clock } = network;
  const logs = createLogServer(clock, (request, options) =>
    agent.taskLogs(request.taskId, { ...request, ...options }),
  );
  network.serve(PROTOCOLS.logs.name, (connection) => void logs(connection));
  network.serve(PROTOCOLS.logSearch.name, (connection) => {
    platform
      .load(import("../protocols/logs/search-calls.ts"))
      .then(({ serveLogSearch }) => serveLogSearch(connection, agent.logs, clock))
      .catch(() => connection.destroy());
  });
  serveData(network, agent, logger, node.diskMeter);
  serveUsage(network, agent, relay);

  const taskAccess = (taskId: string, signal: AbortSignal) => agent.taskAccess(taskId, { signal });
  let access: Promise<AccessServer> | undefined;
  const attachTask = agent.attachTask.bind(agent);
  for (const { name } of [PROTOCOLS.taskAccess, PROTOCOLS.oneOff]) {
    network.serve(name, (connection, peer) => {
      access ??= import("../protocols/task-access/server.ts").then(({ createAccessServer }) =>
        createAccessServer({ taskAccess, attachTask, clock, logger }),
      );
      access.then((accept) => accept(connection, peer?.nodeId)).catch(() => connection.destroy());
    });
  }
  let forward: Promise<AccessServer> | undefined;
  network.serve(PROTOCOLS.portForward.name, (connection, peer) => {
    forward ??= import("../protocols/port-forward/server.ts").then(({ createForwardServer }) =>
      createForwardServer({ taskAccess, clock, logger }),
    );
    forward.then((accept) => accept(connection, peer?.nodeId)).catch(() => connection.destroy());
  });

  const open = (signal: AbortSignal) => agent.volumeAccess({ signal });
  for (const protocol of ["volumes", "volumeFiles", "volumeCopies", "volumePoints"] as const) {
    network.serve(PROTOCOLS[protocol].name, (connection) => {
      platform
        .load(import("../protocols/volumes/server.ts"))
        .then(({ serveVolume }) => serveVolume(connection, { protocol, open, clock, logger }))
        .catch(() => connection.destroy());
    });
  }

  let direct: Promise<DirectCopyServer> | undefined;
  const loadDirect = () =>
    (direct ??= platform
      .load(import("../protocols/volumes/direct-server.ts"))
      .then(({ DirectCopyServer }) => new DirectCopyServer({ network, open, logger })));
  network.serve(PROTOCOLS.volumeOffers.name, (connection) => {
    loadDirect()
      .then((server) => server.serveManager(connection))
      .catch(() => connection.destroy());
  });
  network.serve(PROTOCOLS.volumeChanges.name, (connection, peer) => {
    loadDirect()
      .then((server) => server.serveNode(connection, peer?.nodeId))
      .catch(() => connection.destroy());
  });

  network.serve(PROTOCOLS.doctor.name, (connection) => {
    import("../protocols/doctor/serve-probes.ts")
      .then(({ serveProbes }) => serveProbes(connection, node))
      .catch(() => connection.destroy());
  });
}
