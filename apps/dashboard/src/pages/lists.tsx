import { useState } from "preact/hooks";
import { healthOfService, worstFirst } from "../data/health.ts";
import { loads } from "../data/measurements.ts";
import {
  conditionOf,
  isRunning,
  roleOf,
  sortedNodes,
  sortedServices,
  tasksByNode,
} from "../data/swarm.ts";
import { Badge, Filter, NodeLink, PageHead } from "../parts/basics.tsx";
import { useRoutes } from "../parts/routes.tsx";
import { portsOf, ServiceTable } from "../parts/service-table.tsx";
import { Table } from "../parts/table.tsx";
import { useUsage } from "../parts/usage.tsx";
import { LoadMeters } from "./node-column.tsx";

/** Services with a problem come first. */
export function ServicesPage() {
  const [search, setSearch] = useState("");
  const wanted = search.trim().toLowerCase();
  const found = sortedServices.value.filter((service) =>
    [service.name, service.stack, service.runs, portsOf(service)]
      .join(" ")
      .toLowerCase()
      .includes(wanted),
  );
  return (
    <>
      <PageHead title="Services">
        <Filter label="Filter by name, stack, image or port" text={search} onChange={setSearch} />
      </PageHead>
      <div class="panel">
        <ServiceTable
          services={worstFirst(found, healthOfService)}
          usage={useUsage({}).data}
          routes={useRoutes()}
          empty={wanted === "" ? "The swarm has no services." : "No service matches the filter."}
        />
      </div>
    </>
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
            State: (node) => <Badge word={conditionOf(node)} />,
            Role: (node) => <Badge word={roleOf(node)} />,
            Tasks: ({ id }) => tasksByNode.list(id).filter(isRunning).length,
            Address: ({ address }) => <code>{address}</code>,
            Load: ({ id }) =>
              loads.value.has(id) ? <LoadMeters load={loads.value.get(id)} /> : undefined,
          }}
        />
      </div>
    </>
  );
}
