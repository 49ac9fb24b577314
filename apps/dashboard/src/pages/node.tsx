import type { NodeJson } from "@waggle/client";
import { setAvailability } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import { isAdmin } from "../data/access.ts";
import { loads } from "../data/measurements.ts";
import {
  compareTasks,
  nodeDisplayStatus,
  isWanted,
  nodes,
  roleOf,
  tasksByNode,
} from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { formatBytes } from "../format.ts";
import { Badge, PropertyList, NotFound, PageHead, Panel } from "../parts/basics.tsx";
import { Explanation } from "../parts/explanation.tsx";
import { TaskTable } from "../parts/task-table.tsx";
import { useUsage } from "../parts/usage.tsx";
import type { NodeRow } from "@waggle/node/internal/dashboard";
import { FreeDisk, LoadMeters } from "./node-column.tsx";

export function NodePage({ id }: { readonly id: string }) {
  const node = nodes.value.get(id);
  const usage = useUsage({ node: id, history: "1" });
  if (node === undefined) return <NotFound kind="node" />;
  const tasks = tasksByNode.list(id).filter(({ hasEnded }) => !hasEnded);
  const revision = `${node.version} ${tasksByNode.revision(id)}`;
  return (
    <>
      <PageHead kind="Node" title={node.name}>
        <Badge word={roleOf(node)} />
        <Badge word={nodeDisplayStatus(node)} />
        {isAdmin() && (
          <div class="buttons">
            {node.availability !== "active" && (
              <ActionButton action={setAvailability(node, "active")}>Activate</ActionButton>
            )}
            {node.availability !== "drain" && (
              <ActionButton action={setAvailability(node, "drain")}>Drain</ActionButton>
            )}
          </div>
        )}
      </PageHead>
      <div class="halves">
        <Explanation kind="node" id={id} revision={revision} showsOutput={isAdmin()} />
        <Details node={node} />
      </div>
      <Panel title="Tasks">
        <TaskTable label="Tasks" tasks={tasks.sort(compareTasks)} usage={usage.data} />
      </Panel>
    </>
  );
}

function Details({ node }: { readonly node: NodeRow }) {
  const { data } = useJson<NodeJson>(`/api/nodes/${node.id}`, node.version);
  const load = loads.value.get(node.id);
  const tasks = tasksByNode.list(node.id).filter(isWanted);
  const reserved = (field: "nanoCpus" | "memoryBytes"): number =>
    tasks.reduce((sum, task) => sum + (task[field] ?? 0), 0);
  const platform = data?.Description.Platform;
  const labels = Object.entries(data?.Spec.Labels ?? {}).map((pair) => pair.join("="));
  return (
    <Panel title="Details">
      <PropertyList
        rows={{
          Load: <LoadMeters load={load} />,
          "Free disk": <FreeDisk load={load} />,
          "CPUs reserved": `${reserved("nanoCpus") / 1e9} of ${node.nanoCpus / 1e9}`,
          "Memory reserved": `${formatBytes(reserved("memoryBytes"))} of ${formatBytes(node.memoryBytes)}`,
          Status: node.message,
          Address: <code>{node.address}</code>,
          Platform: platform && `${platform.OS}/${platform.Architecture}`,
          Labels: labels.join(", "),
          ID: <code>{node.id}</code>,
        }}
      />
    </Panel>
  );
}
