import { loads } from "../data/measurements.ts";
import { nodeDisplayStatus, isRunning, roleOf, sortedNodes, tasksByNode } from "../data/swarm.ts";
import { Badge, NodeLink, PageHead, Tabs } from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";
import { Gossip } from "./gossip.tsx";
import { Managers } from "./managers.tsx";
import { FreeDisk, LoadMeters } from "./node-column.tsx";

const TABS = { "": "All nodes", managers: "Managers", gossip: "Gossip" };

/** Whether the part of the address after `nodes` names a tab, and not a node. */
export function isNodesTab(part: string): boolean {
  return Object.hasOwn(TABS, part);
}

export function NodesPage({ tab }: { readonly tab: string }) {
  return (
    <>
      <PageHead title="Nodes" />
      <Tabs base="#/nodes" current={tab} tabs={TABS} />
      {tab === "" && <AllNodes />}
      {tab === "managers" && <Managers />}
      {tab === "gossip" && <Gossip />}
    </>
  );
}

/** Nodes with a problem come first. */
function AllNodes() {
  const rows = sortedNodes.value.toSorted(
    (a, b) => Number(nodeDisplayStatus(a) === "ready") - Number(nodeDisplayStatus(b) === "ready"),
  );
  return (
    <div class="panel">
      <Table
        label="Nodes"
        rows={rows}
        keyOf={({ id }) => id}
        empty="The swarm has no nodes."
        columns={{
          Name: ({ id }) => <NodeLink id={id} />,
          State: (node) => <Badge word={nodeDisplayStatus(node)} />,
          Role: (node) => <Badge word={roleOf(node)} />,
          Tasks: ({ id }) => tasksByNode.list(id).filter(isRunning).length,
          Address: ({ address }) => <code>{address}</code>,
          "Free disk": ({ id }) => <FreeDisk load={loads.value.get(id)} />,
          Load: ({ id }) =>
            loads.value.has(id) ? <LoadMeters load={loads.value.get(id)} /> : undefined,
        }}
      />
    </div>
  );
}
