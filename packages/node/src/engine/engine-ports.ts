import type { EnginePorts, LogLine, LogOptions } from "@waggle/engine-api";
import type { RouteStats } from "@waggle/relay";
import { hasEnded, type Task, taskStateRank } from "@waggle/swarm-state";
import type { Clock } from "../base/clock.ts";
import { NodeError } from "../base/errors.ts";
import { engineSocketOf } from "../base/setup.ts";
import { fetchDiskReport } from "../protocols/data/calls.ts";
import { DialQueue } from "../peer/network/dial-queue.ts";
import { dialNode } from "../peer/network/dial.ts";
import { readTaskLogs, ignoreAbsentTask } from "../protocols/logs/client.ts";
import { createDialPacer, type DialPacer } from "../protocols/logs/dial-pacer.ts";
import { followResumed } from "../protocols/logs/resume.ts";
import { createUsageClient } from "../protocols/usage/calls.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import type { NodeState } from "../membership/node-state.ts";
import type { NodeContext } from "../base/context.ts";
import { routeOfId } from "../task-networks/relay/sites.ts";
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
    logs: createLogsPort(context, state),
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

function createLogsPort({ platform }: NodeContext, state: NodeState): EnginePorts["logs"] {
  const { clock } = platform;
  const untilTurn = createDialPacer(clock);
  return {
    taskLogs: (task, options) =>
      ignoreAbsentTask(taskLogs({ clock, state, untilTurn }, task, options), () => {
        const isNew =
          !options.follow && taskStateRank(task.status.state) <= taskStateRank("assigned");
        const view = state.member?.manager?.store.view();
        return isNew || (view !== undefined && view.get("task", task.id) === undefined);
      }),
    ofNode: async (node) => {
      const { connectLogs } = await platform.load(import("../protocols/logs/search-calls.ts"));
      await untilTurn();
      return connectLogs(networkOf(state), node);
    },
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

interface LogsContext {
  readonly clock: Clock;
  readonly state: NodeState;
  readonly untilTurn: DialPacer;
}

/** Reads the output of a task from the node that runs it. */
function taskLogs(
  context: LogsContext,
  task: Task,
  options: LogOptions,
): AsyncIterable<readonly LogLine[]> {
  const { clock, state } = context;
  if (!options.follow) return openTaskLogs(context, task, options);
  let isResumed = false;
  const view = () => state.member?.manager?.store.view();
  // A task that was removed counts as ended.
  const status = () => view()?.get("task", task.id)?.status ?? ({ state: "remove" } as const);
  return followResumed({
    clock,
    open: (sinceMs) => {
      const resumed = { ...options, sinceMs, tail: undefined, onBacklog: undefined };
      const log = openTaskLogs(context, task, isResumed ? resumed : options);
      isResumed = true;
      return log;
    },
    isNew: () => taskStateRank(status().state) <= taskStateRank("assigned"),
    hasEnded: () => hasEnded({ status: status() }),
    isAway: () => {
      const { desiredState, mayStay = false } = view()?.get("task", task.id) ?? {};
      const isDown = view()?.get("node", task.nodeId)?.status.state === "down";
      return isDown && (mayStay || desiredState === "running");
    },
    signal: options.signal,
  });
}

/** @throws NodeError `unavailable` if the node is down or not in the swarm. */
function openTaskLogs(
  { state, untilTurn }: LogsContext,
  task: Task,
  options: LogOptions,
): AsyncIterable<readonly LogLine[]> {
  const { member } = state;
  const node = member?.manager?.store.view().get("node", task.nodeId);
  if (member === undefined || node?.description === undefined) {
    throw new NodeError("unavailable", `node ${task.nodeId} is not available`);
  }
  if (node.status.state === "down") {
    throw new NodeError("unavailable", `node ${task.nodeId} is not available: it is down`);
  }
  return readTaskLogs(
    async (signal) => {
      await untilTurn(signal);
      return dialNode(member.network, node, PROTOCOLS.logs.name, { signal });
    },
    {
      taskId: task.id,
      stdout: options.stdout,
      stderr: options.stderr,
      follow: options.follow,
      tail: options.tail,
      sinceMs: options.sinceMs,
      text: options.text,
    },
    options,
  );
}

function countTasks(state: NodeState): { readonly running: number; readonly stopped: number } {
  const statuses = state.member?.agent.taskStatuses() ?? [];
  const running = statuses.filter(({ status }) => status.state === "running").length;
  const stopped = statuses.filter(hasEnded).length;
  return { running, stopped };
}
