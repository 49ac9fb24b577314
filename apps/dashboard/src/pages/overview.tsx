import { computed } from "@preact/signals";
import { useState } from "preact/hooks";
import { activity } from "../data/activity.ts";
import { loads } from "../data/measurements.ts";
import {
  conditionOf,
  leaderId,
  nodeName,
  replicasOf,
  serviceName,
  sortedNodes,
  sortedServices,
  tasksByNode,
} from "../data/swarm.ts";
import { count, formatNumber, formatTime } from "../format.ts";
import { LEGEND_SERVICES_MAX, NAMED_NODES_MAX, NAMED_TASKS_MAX } from "../limits.ts";
import { PageHead, Panel, ServiceLink, Stat } from "../parts/basics.tsx";
import { NamedTiles, Squares } from "../parts/tiles.tsx";
import type { NodeRow } from "@waggle/node/dashboard";
import { NodeCell, NodeColumn } from "./node-column.tsx";

const totals = computed(() => {
  const all = sortedServices.value.map(replicasOf);
  const sum = (key: "running" | "wanted") => all.reduce((total, each) => total + each[key], 0);
  return { running: sum("running"), wanted: sum("wanted") };
});
const hasManyTasks = computed(() => totals.value.wanted > NAMED_TASKS_MAX);

/** All nodes with their tasks. */
export function Overview() {
  const [search, setSearch] = useState("");
  return (
    <>
      <PageHead title="Overview">
        <Summary />
      </PageHead>
      <div class="overview">
        <div class="beside">
          <input
            type="search"
            value={search}
            onInput={({ currentTarget }) => setSearch(currentTarget.value)}
            placeholder="Filter by node, state or service"
            aria-label="Filter by node, state or service"
          />
          <Legend />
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

function Summary() {
  const all = sortedNodes.value;
  const share = (label: string, part: number, whole: number) => (
    <Stat label={label} isProblem={part < whole}>
      {formatNumber(part)} <small>of {formatNumber(whole)}</small>
    </Stat>
  );
  const ready = (nodes: readonly NodeRow[]) =>
    nodes.filter(({ state }) => state === "ready").length;
  const managers = all.filter(({ isManager }) => isManager);
  return (
    <dl class="stats">
      {share("Nodes ready", ready(all), all.length)}
      {share("Managers ready", ready(managers), managers.length)}
      {share("Tasks running", totals.value.running, totals.value.wanted)}
      <Stat label="Leader" isProblem={leaderId.value === ""}>
        {nodeName(leaderId.value) || "none"}
      </Stat>
    </dl>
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
      `${node.name} ${node.state} ${node.availability} ${conditionOf(node)}`.toLowerCase();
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
          <NodeColumn
            key={id}
            {...props}
            load={loads.value.get(id)}
            hasNames={!hasManyTasks.value}
          />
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

function Legend() {
  const all = sortedServices.value.map((service) => ({ service, ...replicasOf(service) }));
  // Services that lack tasks are never left out before others.
  const shown =
    all.length > LEGEND_SERVICES_MAX
      ? all.toSorted((a, b) => Number(b.running < b.wanted) - Number(a.running < a.wanted))
      : all;
  return (
    <Panel title="Services">
      {all.length === 0 && (
        <p class="muted">
          None yet. Create one with <code>docker service create</code>.
        </p>
      )}
      <ul class="legend">
        {shown.slice(0, LEGEND_SERVICES_MAX).map(({ service, running, wanted }) => (
          <li key={service.id}>
            <ServiceLink id={service.id} />
            <span class={running < wanted ? "lacking" : "muted"}>
              {formatNumber(running)}/{formatNumber(wanted)}
            </span>
          </li>
        ))}
      </ul>
      {all.length > LEGEND_SERVICES_MAX && (
        <a href="#/services">All {count(all.length, "service")}</a>
      )}
    </Panel>
  );
}

function RecentChanges() {
  return (
    <Panel title="Recent changes">
      {activity.value.length === 0 && <p class="muted">None since this page was opened.</p>}
      <ol class="activity">
        {activity.value.map(({ id, atMs, text, href, isProblem }) => (
          <li key={id} class={isProblem ? "bad" : ""}>
            <time>{formatTime(atMs)}</time> <a href={href}>{text}</a>
          </li>
        ))}
      </ol>
    </Panel>
  );
}
