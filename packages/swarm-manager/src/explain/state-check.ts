import type { View } from "@waggle/swarm-state";
import type { ManagerView } from "../control/api.ts";
import { namedNode, nodeArgument } from "../rules/format.ts";
import { problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/**
 * Reports that the managers' states have diverged. Every manager gets the finding, because it
 * concerns all.
 */
export function stateFindings(view: View, manager: ManagerView | undefined): Finding[] {
  if (manager?.stateDifference === undefined) return [];
  const { index, nodeIds, hasMajority } = manager.stateDifference;
  const related = nodeIds.map((id) => namedNode(view, id));
  const names = related.map(({ name }) => name).join(" and ");
  const details = [
    `found at index ${index} of the Raft log; the cause is a bug, faulty memory or changed data`,
    "a manager with a wrong state gives wrong answers, and as the leader it writes wrong changes",
  ];
  if (hasMajority) {
    const text = `The swarm's state on ${names} differs from that on most managers.`;
    const cures = nodeIds.map((id) => repairAdvice(nodeArgument(view, id))).join("; then ");
    const advice = [`Replace the wrong state. On another manager, ${cures}.`];
    return [problem("state-differs", text, { details, advice, related })];
  }
  const text = `The swarm's state differs between ${names}, and no majority of the managers shows which is right.`;
  const advice = [
    "If a manager is down, start it. Its state may decide.",
    `Compare the answers of these managers. For each wrong one, ${repairAdvice("NODE")}.`,
  ];
  return [problem("state-differs", text, { details, advice, related })];
}

/** A sentence for the summary of a manager, if all managers have agreed. */
export function agreementOf(manager: ManagerView | undefined): string[] {
  if (manager?.agreedIndex === undefined || manager.stateDifference !== undefined) return [];
  return [`All managers had the same state at Raft index ${manager.agreedIndex}.`];
}

/**
 * Advice on repairing a diverged manager. A demoted manager deletes its log, and a promoted one
 * gets the leader's.
 */
function repairAdvice(name: string): string {
  const setRole = (role: string): string => `\`swarm-node node update --role ${role} ${name}\``;
  return `run ${setRole("worker")}, wait until \`swarm-node node ls\` shows no manager status for it, and run ${setRole("manager")}`;
}
