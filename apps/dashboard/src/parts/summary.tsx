import { computed } from "@preact/signals";
import type { NodeRow } from "@waggle/node/internal/dashboard";
import { leaderId, nodeName, replicasOf, sortedNodes, sortedServices } from "../data/swarm.ts";
import { formatNumber } from "../format.ts";
import { Stat } from "./basics.tsx";

export const totals = computed(() => {
  const all = sortedServices.value.map(replicasOf);
  const sum = (key: "running" | "wanted") => all.reduce((total, each) => total + each[key], 0);
  return { running: sum("running"), wanted: sum("wanted") };
});

/** Summarizes the swarm in four numbers. */
export function Summary() {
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
