import { loads } from "../data/measurements.ts";
import {
  conditionOf,
  isRunning,
  replicasOf,
  roleOf,
  sortedNodes,
  sortedServices,
  tasksByNode,
} from "../data/swarm.ts";
import { formatNumber } from "../format.ts";
import { Badge, Bar, NodeLink, PageHead, ServiceLink } from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";
import type { ServiceRow } from "@waggle/node/dashboard";
import { LoadMeters } from "./node-column.tsx";

export function ServicesPage() {
  return (
    <>
      <PageHead title="Services" />
      <div class="panel">
        <Table
          label="Services"
          rows={sortedServices.value}
          keyOf={({ id }) => id}
          empty="The swarm has no services."
          columns={{
            Name: ({ id }) => <ServiceLink id={id} />,
            Running: (service) => <Replicas service={service} />,
            Mode: ({ mode }) => mode,
            Update: ({ update }) => update && <Badge word={update.state} />,
            Runs: ({ runs }) => <code class="long">{runs}</code>,
          }}
        />
      </div>
    </>
  );
}

function Replicas({ service }: { readonly service: ServiceRow }) {
  const { running, wanted } = replicasOf(service);
  return (
    <span class="words">
      <Bar share={wanted === 0 ? 0 : running / wanted} tone={running < wanted ? "warn" : "good"} />
      {formatNumber(running)} of {formatNumber(wanted)}
    </span>
  );
}

/** Nodes with a problem come first. */
export function NodesPage() {
  const rows = sortedNodes.value.toSorted(
    (a, b) => Number(conditionOf(a) === "ready") - Number(conditionOf(b) === "ready"),
  );
  return (
    <>
      <PageHead title="Nodes" />
      <div class="panel">
        <Table
          label="Nodes"
          rows={rows}
          keyOf={({ id }) => id}
          empty="The swarm has no nodes."
          columns={{
            Name: ({ id }) => <NodeLink id={id} />,
            Role: (node) => <Badge word={roleOf(node)} />,
            State: (node) => <Badge word={conditionOf(node)} />,
            Tasks: ({ id }) => tasksByNode.list(id).filter(isRunning).length,
            Load: ({ id }) => <LoadMeters load={loads.value.get(id)} />,
            Address: ({ address }) => <code>{address}</code>,
          }}
        />
      </div>
    </>
  );
}
