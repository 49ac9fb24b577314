import type { Agent } from "@waggle/swarm-agent";
import { byLabel, counter, type MetricFamily, gauge } from "../base/metrics-registry.ts";

/**
 * Creates the agent's metrics. Call it as soon as the agent has started, before it has a session.
 */
export function agentMetrics(
  agent: Pick<Agent, "subscribe" | "taskStatuses" | "aloneSinceMs">,
): MetricFamily[] {
  let isConnected = false;
  let sessions = 0;
  let refusals = 0;
  agent.subscribe(({ type }) => {
    if (type.startsWith("session:")) isConnected = type === "session:opened";
    if (type === "session:opened") sessions += 1;
    if (type === "session:refused") refusals += 1;
  });
  return [
    gauge("agent_connected", "1 if the agent has a session with a manager, else 0", () =>
      Number(isConnected),
    ),
    gauge("agent_alone", "1 if no manager with a quorum can be reached, else 0", () =>
      Number(agent.aloneSinceMs() !== undefined),
    ),
    counter("agent_sessions_total", "Sessions that the agent has opened", () => sessions),
    counter("agent_session_refusals_total", "Sessions that a manager refused", () => refusals),
    gauge("agent_tasks", "Tasks on this node by state", () => {
      const states = new Map([["running", 0]]);
      for (const { status } of agent.taskStatuses()) {
        states.set(status.state, (states.get(status.state) ?? 0) + 1);
      }
      return byLabel("state", states);
    }),
  ];
}
