import type { DataRow, NodeRow, Risks } from "@waggle/node/dashboard";
import { pageEndpoints } from "@waggle/node/internal/dashboard";
import { nowMs } from "../data/clock.ts";
import { pageUrl } from "../data/endpoints.ts";
import { backupTimeOf, managerRiskOf, survivorOf } from "../data/loss.ts";
import { nodeDisplayStatus, sortedNodes } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { compareNames, count, formatDuration } from "../format.ts";
import {
  Age,
  Badge,
  ErrorText,
  NodeLink,
  PageHead,
  Panel,
  PropertyList,
} from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";
import { Standby } from "./stack-storage.tsx";

const WITHOUT_BACKUP = { path: "host path", unpinned: "not pinned", excluded: "excluded" };
const OFFSITE_PROBLEMS = {
  paused: "paused",
  failed: "last attempt failed",
  late: "late",
  partial: "latest is partial",
};

/** Answers "what do I lose if this machine dies now?" for each node. */
export function RisksPage() {
  const { data: risks, error } = useJson(pageUrl(pageEndpoints.getRisks, {}), nowMs.value);
  return (
    <>
      <PageHead title="Risks" />
      <p class="muted">What you lose if a machine dies now.</p>
      <ErrorText error={error} />
      {risks && (
        <>
          <div class="halves">
            <Backups {...risks} />
            <Panel title="Open alerts">
              <Alerts {...risks} />
            </Panel>
          </div>
          <Machines risks={risks} />
        </>
      )}
    </>
  );
}

function ageOrNone(ms: number | undefined) {
  return ms === undefined ? <span class="muted">none</span> : <Age ms={ms} />;
}

function Backups({ lastBackup, offsite }: Risks) {
  return (
    <Panel title="Last backup">
      <PropertyList
        rows={{
          "Off-site, checked":
            offsite === undefined ? (
              <span class="badge warn">not set up</span>
            ) : (
              <span class="words">
                {ageOrNone(offsite.checkedAtMs)}
                {offsite.problem && (
                  <span class="badge bad">{OFFSITE_PROBLEMS[offsite.problem]}</span>
                )}
                {offsite.hasShrunk === true && <span class="badge bad">data has shrunk</span>}
              </span>
            ),
          "Any backup": ageOrNone(lastBackup?.atMs),
          "With volumes": ageOrNone(lastBackup?.withVolumesAtMs),
        }}
      />
      <p class="muted">
        The swarm does not know where you keep your own backup files, or which volumes they exclude.
      </p>
    </Panel>
  );
}

function Alerts({ alerts }: Risks) {
  if (alerts === undefined) return <p class="muted">Only administrators see alerts.</p>;
  if (!alerts.isOn) {
    return (
      <p class="notice warn">
        Alerts are off, so a failure sends no message. Turn them on with{" "}
        <code>swarm-node alert set</code>.
      </p>
    );
  }
  return (
    <>
      <Table
        label="Open alerts"
        rows={alerts.open}
        keyOf={({ key }) => key}
        empty="No alert is open."
        columns={{
          Subject: ({ subject }) => subject,
          Cause: ({ cause }) => <span class="badge bad">{cause}</span>,
          Began: ({ sinceMs }) => <Age ms={sinceMs} />,
        }}
      />
      {alerts.undelivered > 0 && (
        <p class="notice warn">
          The webhook has not accepted {count(alerts.undelivered, "message")} yet.
        </p>
      )}
    </>
  );
}

function Machines({ risks }: { readonly risks: Risks }) {
  const managers = sortedNodes.value.filter(({ isManager }) => isManager);
  const machines = new Map(
    sortedNodes.value.map((node) => [
      node.id,
      {
        node,
        rows: [] as DataRow[],
        copies: [] as string[],
        warning: managerRiskOf(node, managers),
      },
    ]),
  );
  for (const row of risks.data) {
    machines.get(row.nodeId)?.rows.push(row);
    machines.get(row.standby?.copy?.nodeId ?? "")?.copies.push(row.name);
  }
  const exposed = [...machines.values()].filter(
    ({ rows, copies, warning }) => rows.length + copies.length > 0 || warning !== undefined,
  );
  const others = machines.size - exposed.length;
  return (
    <>
      {exposed.map((each) => (
        <Machine key={each.node.id} {...each} risks={risks} />
      ))}
      {risks.isPartial && (
        <p class="notice warn">
          This list is incomplete. See <code>swarm-node volume ls --all</code>.
        </p>
      )}
      {!risks.isPartial && others > 0 && (
        <p class="muted">
          Not listed: {count(others, "machine")} without local volumes or pinned host paths of
          services.
        </p>
      )}
    </>
  );
}

interface MachineProps {
  readonly node: NodeRow;
  readonly rows: readonly DataRow[];
  /** The volumes whose standby copies it stores. */
  readonly copies: readonly string[];
  readonly warning: string | undefined;
  readonly risks: Risks;
}

/** The data with the largest loss comes first. */
function Machine({ node, rows, copies, warning, risks }: MachineProps) {
  const savedAt = (row: DataRow): number => survivorOf(row, risks)?.atMs ?? 0;
  return (
    <section class="panel">
      <h2>
        <NodeLink id={node.id} /> <Badge word={nodeDisplayStatus(node)} />
      </h2>
      {warning !== undefined && <p class="notice warn">{warning}</p>}
      <Table
        label={`Data on ${node.name}`}
        rows={rows.toSorted((a, b) => savedAt(a) - savedAt(b) || compareNames(a.name, b.name))}
        keyOf={({ name }) => name}
        empty="It has no local volumes or pinned host paths of services."
        columns={{
          Data: ({ name }) => <code class="long">{name}</code>,
          "You lose": (row) => lossOf(row, risks),
          "Standby copy": Standby,
          Failover: failoverOf,
          Backup: (row) =>
            row.kind === "volume" ? (
              ageOrNone(backupTimeOf(row, risks))
            ) : (
              <span class="muted">never: {WITHOUT_BACKUP[row.kind]}</span>
            ),
        }}
        noteOf={({ standby }) => standby?.problem ?? standby?.failover?.obstacle?.text}
      />
      {copies.length > 0 && (
        <p class="muted">
          You also lose the standby copies and recovery points of {copies.join(", ")}.
        </p>
      )}
    </section>
  );
}

function lossOf(row: DataRow, risks: Risks) {
  const survivor = survivorOf(row, risks);
  if (survivor === undefined) return <span class="badge bad">everything</span>;
  const isFresh = survivor.source === "standby copy" && row.standby?.state === "fresh";
  const ageMs = Math.max(0, Date.now() - survivor.atMs);
  return (
    <span class={isFresh ? "badge good" : "badge warn"}>{formatDuration(ageMs)} of writes</span>
  );
}

function failoverOf({ standby }: DataRow) {
  if (standby === undefined) return undefined;
  const { failover, copy } = standby;
  if (failover === undefined) return copy && "manual";
  if (failover.state === "armed") return "automatic";
  const text = failover.state === "failing-over" ? "failing over" : "automatic, not armed";
  return <span class="badge warn">{text}</span>;
}
