import type { RaftJson } from "@waggle/client";
import { managerReports, type ManagerJson } from "../data/measurements.ts";
import { compareNames, formatBytes, formatNumber, formatTime } from "../format.ts";
import { Badge, NodeLink, Panel } from "../parts/basics.tsx";
import { OnDemand } from "../parts/on-demand.tsx";
import { Table } from "../parts/table.tsx";

const PLOTS = { Commit: "Commit latency", Apply: "Apply latency", Sync: "Disk sync" } as const;

export function Managers() {
  const managers = managerReports.value?.toSorted((a, b) => compareNames(a.Hostname, b.Hostname));
  if (managers === undefined) return null;
  return (
    <>
      <Members managers={managers} />
      <div class="thirds">
        {(["Commit", "Apply", "Sync"] as const).map((kind) => (
          <Panel key={kind} title={`${PLOTS[kind]}, last hour`}>
            <OnDemand load={() => import("../parts/latency-plot.tsx")}>
              {({ LatencyPlot }) => <LatencyPlot managers={managers} kind={kind} />}
            </OnDemand>
          </Panel>
        ))}
      </div>
      <Terms managers={managers} />
    </>
  );
}

function Members({ managers }: { readonly managers: readonly ManagerJson[] }) {
  const figure =
    (read: (raft: RaftJson) => number) =>
    ({ Raft: raft }: ManagerJson) =>
      raft === null ? undefined : formatNumber(read(raft));
  return (
    <div class="panel">
      <Table
        label="Managers"
        rows={managers}
        keyOf={({ NodeID }) => NodeID}
        empty="No manager is known."
        columns={{
          Manager: ({ NodeID }) => <NodeLink id={NodeID} />,
          Role: ({ Raft: raft }) => (
            <Badge word={raft?.Learner === true ? "learner" : (raft?.Role ?? "unreachable")} />
          ),
          Term: figure((raft) => raft.Term),
          "Last index": figure((raft) => raft.LastIndex),
          Committed: figure((raft) => raft.CommitIndex),
          Applied: figure((raft) => raft.AppliedIndex),
          Snapshot: ({ Raft: raft }) =>
            raft === null ? undefined : describeSnapshots(raft.Snapshots),
          Address: ({ Addr }) => <code>{Addr}</code>,
        }}
        noteOf={({ Error: error }) => error}
      />
    </div>
  );
}

function describeSnapshots({
  Index: index,
  Taken: taken,
  InProgress: transfers,
}: RaftJson["Snapshots"]): string {
  return [
    index === 0 ? "none" : `log begins after ${formatNumber(index)}`,
    ...(taken === 0 ? [] : [`${formatNumber(taken)} taken`]),
    ...transfers.map(
      (each) => `${each.Direction} ${formatBytes(each.DoneBytes)} of ${formatBytes(each.Bytes)}`,
    ),
  ].join(", ");
}

/** The leaders that any manager has seen, with the time at which the first one saw each. */
function Terms({ managers }: { readonly managers: readonly ManagerJson[] }) {
  const seen = managers
    .flatMap(({ Raft: raft }) => raft?.Terms ?? [])
    .filter(({ Leader }) => Leader !== "");
  const terms = new Map(seen.sort((a, b) => b.At - a.At).map((term) => [term.Term, term]));
  return (
    <Panel title="Terms">
      <Table
        label="Terms"
        rows={[...terms.values()].sort((a, b) => b.Term - a.Term)}
        keyOf={({ Term }) => String(Term)}
        empty="No manager has seen a leader since its start."
        columns={{
          Term: ({ Term }) => Term,
          Leader: ({ Leader }) => <NodeLink id={Leader} />,
          Since: ({ At }) => formatTime(At),
        }}
      />
    </Panel>
  );
}
