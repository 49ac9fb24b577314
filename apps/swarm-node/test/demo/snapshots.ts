import type { NodeRow, SwarmSnapshot, TaskRow } from "../../src/demo/snapshot.ts";

export const node = (id: string, changes: Partial<NodeRow> = {}): NodeRow => ({
  id,
  name: `host-${id}`,
  address: "127.0.0.1:1",
  role: "worker",
  state: "ready",
  updatedAtMs: 0,
  pid: 7,
  raft: undefined,
  gossip: "alive",
  isReplacementDelayed: false,
  ...changes,
});

/** A manager. Without a Raft role, it is offline. */
export const manager = (id: string, Role?: string): NodeRow =>
  node(id, {
    role: "manager reachable",
    raft: Role === undefined ? undefined : { Role, Term: 2, AppliedIndex: 30 },
  });

export const task = (id: string, changes: Partial<TaskRow> = {}): TaskRow => ({
  id,
  name: `web.${id}`,
  node: "host-a",
  state: "running",
  updatedAtMs: 0,
  ...changes,
});

export const snapshot = (
  nodes: NodeRow[],
  tasks: TaskRow[],
  changes: Partial<SwarmSnapshot> = {},
): SwarmSnapshot => ({
  observer: "host-a",
  readAtMs: 0,
  nodes,
  tasks,
  terms: [],
  suspicions: [],
  staleReason: undefined,
  ...changes,
});
