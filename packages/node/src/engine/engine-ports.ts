import type { EnginePorts } from "@waggle/engine-api";
import type { RouteStats } from "@waggle/relay";
import { hasEnded } from "@waggle/swarm-state";
import { NodeError } from "../base/errors.ts";
import { engineSocketOf } from "../base/setup.ts";
import { fetchDiskReport } from "../protocols/data/calls.ts";
import { DialQueue } from "../peer/network/dial-queue.ts";
import { createUsageClient } from "../protocols/usage/calls.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import type { NodeState } from "../membership/node-state.ts";
import type { NodeContext } from "../base/context.ts";
import { routeOfId } from "../task-networks/relay/sites.ts";
import { createLogsPort } from "./logs-port.ts";
import { createSwarmPort } from "./swarm-port.ts";

/** Connects the Engine API to this node. */
export function createEnginePorts(context: NodeContext, state: NodeState): EnginePorts {
  const manager = () => (state.member?.isDemoted() === true ? undefined : state.member?.manager);
  const { clock, machine } = context.platform;
  // Read once, because the headers of every response need some of these facts and the system calls
  // are slow.
  const facts = machine.facts();
  const usage = createUsageClient(clock);
  const dials = new DialQueue(clock);
  return {
    control: () => manager()?.control,
    events: () => manager()?.monitor.events,
    monitoring: () => manager()?.monitor,
    artifacts: () => manager()?.artifacts,
    users: () => state.member?.users,
    swarm: createSwarmPort(context, state),
    logs: createLogsPort(context, state, () => networkOf(state)),
    tasks: {
      access: async (task, { signal }) =>
        (await import("./connect-task.ts")).connectTask(state, dials, task, signal),
    },
    localTasks: () => {
      const agent = state.member?.agent;
      return (
        agent && {
          tasks: () => agent.tasks(),
          taskLogs: ({ id }, options) => agent.taskLogs(id, options),
        }
      );
    },
    volumes: async (node, signal) => {
      const { connectVolumes } = await import("../protocols/volumes/client.ts");
      return connectVolumes(networkOf(state), node, signal);
    },
    usage: (node, request) => usage.measure(networkOf(state), node, request),
    disks: (node) => fetchDiskReport(networkOf(state), node),
    routeTraffic: async (node, routes) => {
      const ids = routes.map(({ Host, Path }) => Host + Path);
      return (await usage.countRequests(networkOf(state), node, ids)).map(routeCountsOf);
    },
    system: {
      info: () => ({
        ...facts,
        hostname: context.hostname,
        version: context.program.version,
        rootDirectory: context.dataDirectory,
        labels: context.labels ?? {},
        tasks: countTasks(state),
        runtimeVersion: `node ${process.version}`,
        buildTime: "",
        gitCommit: "",
      }),
    },
    engine: () => {
      const socketPath = engineSocketOf(context);
      return socketPath === undefined ? undefined : { socketPath };
    },
    attachments: () => state.member?.attachments,
    checkPath: async (from, to) => {
      const { checkPath } = await import("../protocols/doctor/check-path.ts");
      const [network, view] = [state.member?.network, manager()?.store.view()];
      if (network === undefined || view === undefined) {
        throw new NodeError("unavailable", "this node is no longer a manager");
      }
      return checkPath({ name: context.hostname, view, network }, [from, to]);
    },
    logRequest: (entry) => context.logger.info("request of a user", entry),
    now: clock.now,
  };
}

function routeCountsOf({ id, statusCounts }: Pick<RouteStats, "id" | "statusCounts">) {
  const { host: Host, path: Path } = routeOfId(id);
  const [, , , ClientErrors = 0, ServerErrors = 0] = statusCounts;
  const Requests = statusCounts.reduce((sum, count) => sum + count, 0);
  return { Host, Path, Requests, ClientErrors, ServerErrors };
}

function networkOf({ member }: NodeState): NodeNetwork {
  if (member === undefined) throw new NodeError("unavailable", "this node has left the swarm");
  return member.network;
}

function countTasks(state: NodeState): { readonly running: number; readonly stopped: number } {
  const statuses = state.member?.agent.taskStatuses() ?? [];
  const running = statuses.filter(({ status }) => status.state === "running").length;
  const stopped = statuses.filter(hasEnded).length;
  return { running, stopped };
}
