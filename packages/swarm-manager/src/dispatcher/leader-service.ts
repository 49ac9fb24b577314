import { taskStateRank } from "@waggle/swarm-state/internal";
import type { Node, NodeStatus, SwarmStore, Transaction } from "@waggle/swarm-state";
import { ControlError, throwAsControlError } from "../errors.ts";
import { chunksOf } from "../internal/chunks.ts";
import { createStatusMasker } from "../rules/task-mask.ts";
import { deepEqual } from "../internal/deep-equal.ts";
import { isTooLarge, writeWithSplitting } from "../internal/write-with-splitting.ts";
import { RESTARTING_MESSAGE } from "../rules/node-restart.ts";
import type {
  LateSessions,
  LeaderPort,
  ReportedStatus,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "./leader-port.ts";
import { NODES_PER_TRANSACTION_MAX, STATUSES_PER_TRANSACTION_MAX } from "./limits.ts";

/** Receives session reports of all managers, in order. Implemented by the node monitor. */
export interface SessionObserver {
  /** @throws ControlError `no-leader` if the monitor is not running. */
  sessionOpened(session: Pick<SessionOpened, "managerId" | "nodeId" | "sessionId">): void;
  sessionClosed(session: SessionClosed): void;
  sessionsAnnounced(announcement: Omit<SessionsAnnounced, "stateVersion">): void;
  sessionsLate(report: LateSessions): void;
}

/** Options of {@link createLeaderService}. */
export interface LeaderServiceOptions {
  readonly store: SwarmStore;
  readonly sessions: SessionObserver;
  /** Returns the time in Unix milliseconds. */
  readonly now: () => number;
  /** Called with each announcement that `sessions` accepted. Default: nothing. */
  readonly onAnnounced?: (announcement: SessionsAnnounced) => void;
}

/**
 * Creates the service that stores the reports of all dispatchers. It can be created on every
 * manager; on followers every call fails with `no-leader`.
 */
export function createLeaderService(options: LeaderServiceOptions): LeaderPort {
  const { store, sessions, now, onAnnounced } = options;

  return {
    reportStatuses: ({ statuses }) =>
      writeInParts(store, statuses, STATUSES_PER_TRANSACTION_MAX, (tx, part) =>
        writeStatuses(tx, part, now()),
      ),
    sessionOpened: async (session) => {
      sessions.sessionOpened(session);
      await store.update((tx) => writeSession(tx, session)).catch(throwAsControlError);
    },
    sessionClosed: async (session) => {
      sessions.sessionClosed(session);
      return Promise.resolve();
    },
    reportLateSessions: async (report) => {
      sessions.sessionsLate(report);
      return Promise.resolve();
    },
    announceSessions: async (announcement) => {
      sessions.sessionsAnnounced(announcement);
      onAnnounced?.(announcement);
      await writeInParts(store, announcement.sessions, NODES_PER_TRANSACTION_MAX, (tx, part) =>
        part.forEach(({ nodeId }) => markReady(tx, nodeId)),
      );
    },
  };
}

/**
 * Writes one batch at a time, so that the reports of several managers together do not block the
 * event loop. Skips a single item that is too large for a transaction. It would never fit, and must
 * not block the others.
 */
async function writeInParts<T>(
  store: SwarmStore,
  items: readonly T[],
  partMax: number,
  change: (tx: Transaction, part: readonly T[]) => void,
): Promise<void> {
  const write = async (part: readonly T[]): Promise<void> => {
    try {
      await store.update((tx) => change(tx, part));
    } catch (error) {
      if (part.length > 1 || !isTooLarge(error)) throw error;
    }
  };
  for (const part of chunksOf(items, partMax)) {
    await writeWithSplitting(part, write).catch(throwAsControlError);
  }
}

/**
 * Stores task statuses. Ignores states that precede the stored one, and unchanged statuses. Secret
 * values are masked here, so no explanation, event or alert can quote them.
 */
function writeStatuses(tx: Transaction, statuses: readonly ReportedStatus[], nowMs: number): void {
  const masked = createStatusMasker(tx);
  for (const { nodeId, taskId, status: reported } of statuses) {
    const task = tx.get("task", taskId);
    if (task?.nodeId !== nodeId) continue;
    const status = masked(task, reported);
    if (taskStateRank(status.state) < taskStateRank(task.status.state)) continue;
    // `complete` is the result of a job, and must stay. An agent that could not persist it reports
    // a different final state after a restart.
    if (task.status.state === "complete" && status.state !== "complete") continue;
    const known = {
      ...task.status,
      timestampMs: status.timestampMs,
      appliedAtMs: status.appliedAtMs,
    };
    if (deepEqual(known, status)) continue;
    const runningSinceMs = task.runningSinceMs ?? (status.state === "running" ? nowMs : undefined);
    tx.update({ ...task, status: { ...status, appliedAtMs: nowMs }, runningSinceMs });
  }
}

function writeSession(tx: Transaction, session: SessionOpened): void {
  const node = tx.get("node", session.nodeId);
  if (node === undefined) {
    throw new ControlError("not-found", `node ${session.nodeId} not found`);
  }
  const { description } = session;
  const status: NodeStatus =
    description.isRestarting === true
      ? { state: "disconnected", message: RESTARTING_MESSAGE, address: session.address }
      : { state: "ready", message: "", address: session.address };
  // Update the manager's address too: it may have restarted at a different one.
  const manager = node.manager && { ...node.manager, address: description.address };
  if (
    deepEqual(node.status, status) &&
    deepEqual(node.description, description) &&
    manager?.address === node.manager?.address
  ) {
    return;
  }
  tx.update({ ...withStatus(tx, node, status), description, manager, hostname: undefined });
}

/** Marks a node that has a session as ready. */
export function markReady(tx: Transaction, nodeId: string): void {
  const node = tx.get("node", nodeId);
  if (node === undefined || node.status.state === "ready" || node.description === undefined) return;
  // The session that announced the restart can still be open.
  if (node.description.isRestarting === true) return;
  tx.update(withStatus(tx, node, { ...node.status, state: "ready", message: "" }));
}

function withStatus(tx: Transaction, node: Node, status: NodeStatus): Node {
  const wasAway = node.status.state !== "ready" && node.description !== undefined;
  const isRecorded = wasAway && status.state === "ready";
  return { ...node, status, ...(isRecorded && { returnedAtMs: tx.nowMs }) };
}
