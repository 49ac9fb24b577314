import { computed } from "@preact/signals";
import { useState } from "preact/hooks";
import { loads } from "../data/measurements.ts";
import {
  nodeDisplayStatus,
  serviceName,
  sortedNodes,
  sortedServices,
  tasksByNode,
} from "../data/swarm.ts";
import { count } from "../format.ts";
import { LEGEND_SERVICES_MAX, NAMED_NODES_MAX, NAMED_TASKS_MAX } from "../limits.ts";
import { Filter, PageHead, Panel } from "../parts/basics.tsx";
import { RecentChanges } from "../parts/recent-changes.tsx";
import { ServiceList } from "../parts/service-list.tsx";
import { Summary, totals } from "../parts/summary.tsx";
import { NamedTiles, Squares } from "../parts/tiles.tsx";
import type { NodeRow } from "@waggle/node/internal/dashboard";
import { NodeCell, NodeColumn } from "./node-column.tsx";

const hasManyTasks = computed(() => totals.value.wanted > NAMED_TASKS_MAX);

/** All nodes with their tasks. */
export function TasksPage() {
  const [search, setSearch] = useState("");
  return (
    <>
      <PageHead title="Tasks">
        <Summary />
      </PageHead>
      <div class="overview">
        <div class="beside">
          <Filter label="Filter by node, state or service" text={search} onChange={setSearch} />
          <Panel title="Services">
            <ServiceList
              services={sortedServices.value}
              limit={LEGEND_SERVICES_MAX}
              all="#/services"
            />
          </Panel>
          <RecentChanges />
        </div>
        <div>
          <Unplaced />
          <NodeGrid search={search.trim().toLowerCase()} />
        </div>
      </div>
    </>
  );
}

function NodeGrid({ search }: { readonly search: string }) {
  const isLarge = sortedNodes.value.length > NAMED_NODES_MAX;
  // Among hundreds of nodes, one that is down or impaired would be hard to find.
  const isFirst = (node: NodeRow): number =>
    Number(isLarge && (node.state === "down" || node.problems !== undefined));
  const ordered = sortedNodes.value.toSorted((a, b) => isFirst(b) - isFirst(a));
  const shown = ordered.flatMap((node) => {
    const words =
      `${node.name} ${node.state} ${node.availability} ${nodeDisplayStatus(node)}`.toLowerCase();
    if (words.includes(search)) return [{ node, search: "" }];
    const tasks = tasksByNode.list(node.id);
    const hasService = tasks.some((task) =>
      serviceName(task.serviceId).toLowerCase().includes(search),
    );
    return hasService ? [{ node, search }] : [];
  });
  if (shown.length === 0) return <p class="muted">No node or service matches the filter.</p>;
  return (
    <section class={isLarge ? "cells" : "columns"} aria-label="Nodes">
      {shown.map((props) => {
        const { id } = props.node;
        return isLarge ? (
          <NodeCell key={id} {...props} cpu={loads.value.get(id)?.CPU} />
        ) : (
          <NodeColumn key={id} {...props} hasNames={!hasManyTasks.value} />
        );
      })}
    </section>
  );
}

/** Tasks that the scheduler could not place. Others have no node only for a moment. */
function Unplaced() {
  const tasks = tasksByNode
    .list("")
    .filter(({ error, hasEnded }) => error !== undefined && !hasEnded);
  if (tasks.length === 0) return null;
  return (
    <section class="unplaced" aria-label="Tasks without a node">
      <h2>{count(tasks.length, "task")} without a node</h2>
      {tasks.length > NAMED_NODES_MAX ? <Squares tasks={tasks} /> : <NamedTiles tasks={tasks} />}
    </section>
  );
}
