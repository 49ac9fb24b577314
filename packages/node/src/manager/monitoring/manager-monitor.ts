import {
  createEventHistory,
  type EventsPort,
  type ManagersJson,
  type MonitoringPort,
  type RaftJson,
} from "@waggle/engine-api";
import type { RaftNode } from "@waggle/raft";
import type { Manager, PeerDirectory, PlannerRun } from "@waggle/swarm-manager";
import type { SwarmStore } from "@waggle/swarm-state";
import type { Platform } from "../../base/platform.ts";
import { type MetricFamily, gauge, type MetricsRegistry } from "../../base/metrics-registry.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import type { RpcConnection } from "../../peer/rpc/client.ts";
import { gossipReport, nodeName } from "./gossip-report.ts";
import { PlannerMetrics } from "./planner-metrics.ts";
import { RaftRecorder } from "./raft-recorder.ts";
import { RaftReports } from "./raft-reports.ts";
import { storeMetrics, swarmMetrics } from "./state-metrics.ts";

/**
 * Metrics of the Raft group that the Raft node does not register itself. `nodeIdOf` translates a
 * Raft id.
 */
function raftGroupMetrics(
  raft: Pick<RaftNode, "status">,
  nodeIdOf: (raftId: number) => string,
): MetricFamily[] {
  const core = () => raft.status().core;
  return [
    gauge("raft_term", "Current term", () => core().term),
    gauge("raft_last_index", "Index of the last entry of the log", () => core().lastIndex),
    gauge("raft_voters", "Managers that count in the quorum", () => core().confState.voters.length),
    gauge(
      "raft_learners",
      "Managers that do not count in the quorum yet",
      () => core().confState.learners.length,
    ),
    gauge(
      "raft_follower_lag_entries",
      "On the leader: committed entries that a manager has not stored yet",
      () => {
        const { id, commit, peers } = core();
        return peers
          .filter((peer) => peer.id !== id)
          .map((peer) => ({
            labels: { node_id: nodeIdOf(peer.id) || `raft-${peer.id}` },
            value: Math.max(0, commit - peer.match),
          }));
      },
    ),
  ];
}

export interface ManagerMonitorOptions {
  readonly nodeId: string;
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly peers: PeerDirectory;
  readonly platform: Pick<Platform, "clock" | "machine">;
  readonly gossip: Pick<GossipNetwork, "summary" | "suspicions" | "stateOf" | "loads">;
  /** Opens a connection for calls to another manager. */
  readonly dial: (raftId: number) => Promise<RpcConnection>;
}

/** The events, metrics and reports of a running manager. */
export interface ManagerMonitor extends MonitoringPort {
  readonly events: EventsPort;
  readonly metrics: readonly MetricFamily[];
  /** This manager's own report, which other managers ask for. */
  raftReport(): RaftJson;
  close(): void;
}

/** A monitor before the start of the manager. */
export interface PreparedMonitor {
  /** For the Raft node. */
  readonly raftMetrics: MetricsRegistry;
  readonly onPlannerRun: (run: PlannerRun) => void;
  start(
    raft: RaftNode,
    manager: Pick<Manager, "sessions" | "failingWork" | "isRecovering">,
  ): ManagerMonitor;
}

/**
 * Prepares a manager's monitor. Call it before Raft starts: the entries that Raft applies from its
 * log restore the history of events.
 */
export function prepareMonitor(options: ManagerMonitorOptions): PreparedMonitor {
  const { nodeId, store, peers, gossip } = options;
  const { clock, machine } = options.platform;
  const history = createEventHistory(store, { memoryBytes: machine.usableMemoryBytes?.() });
  const recorder = new RaftRecorder(store, clock.now);
  const planners = new PlannerMetrics();
  const reports = new RaftReports(options.dial, clock);
  const nodeIdOf = (raftId: number | undefined): string =>
    peers.all().find((peer) => peer.raftId === raftId)?.nodeId ?? "";
  let isLeader = (): boolean => false;
  const stateMetrics = [
    ...storeMetrics(store),
    ...swarmMetrics(store, () => isLeader(), clock.now),
  ];
  const start: PreparedMonitor["start"] = (raft, manager) => {
    isLeader = () => raft.status().state === "running" && raft.status().leader === raft.id;
    const stopRecording = recorder.follow(raft);
    const raftReport = (): RaftJson => recorder.report(raft, nodeIdOf);
    const managers = async (): Promise<ManagersJson> => {
      reports.keepOnly(peers.all().map(({ raftId }) => raftId));
      const requests = peers.all().map(async (peer) => ({
        NodeID: peer.nodeId,
        Hostname: nodeName(store.view(), peer.nodeId).Hostname,
        Addr: peer.address,
        ...(peer.nodeId === nodeId
          ? { Raft: raftReport(), Error: "" }
          : await reports.fetchReport(peer.raftId)),
      }));
      return {
        Self: nodeId,
        Leader: nodeIdOf(raft.status().leader),
        Managers: await Promise.all(requests),
      };
    };
    return {
      events: { history, catchUp: () => raft.read() },
      metrics: [
        ...recorder.metrics.families,
        ...raftGroupMetrics(raft, nodeIdOf),
        ...stateMetrics,
        ...planners.families,
        gauge(
          "reconciler_failures",
          "Failed attempts in a row of the leader's background work for one key, with the code of the last error",
          () =>
            manager.failingWork().map(({ reconciler, key, code, count }) => ({
              labels: { reconciler, key, error: code },
              value: count,
            })),
        ),
        gauge("dispatcher_sessions", "Agents that have their session with this manager", () =>
          manager.sessions(),
        ),
        gauge("swarm_recovering", "1 on the leader while many nodes reconnect or answer late", () =>
          Number(manager.isRecovering()),
        ),
      ],
      raftReport,
      managers,
      gossip: () => ({ Self: nodeId, ...gossipReport(gossip, store.view()) }),
      load: async () => ({ Nodes: await gossip.loads() }),
      close: () => {
        history.close();
        stopRecording();
        reports.keepOnly([]);
      },
    };
  };
  return { raftMetrics: recorder.metrics, onPlannerRun: (run) => planners.record(run), start };
}
