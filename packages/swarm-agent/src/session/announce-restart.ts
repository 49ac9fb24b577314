import { sleep } from "@waggle/swarm-state/internal";
import type { Agent } from "../agent-interface.ts";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import { RESTART_ANNOUNCEMENT_MS_MAX } from "../limits.ts";

/**
 * Sends the description of a restarting node, and waits until the leader has recorded the restart.
 * The announcement is a field of the description.
 */
export async function announceRestart(
  agent: Pick<Agent, "subscribe" | "refreshDescription" | "retrySession">,
  clock: AgentClock,
  logger: AgentLogger,
): Promise<void> {
  const recorded = new AbortController();
  const unsubscribe = agent.subscribe(({ type }) => {
    if (type === "restart:recorded") recorded.abort();
    else if (type === "session:opened") agent.refreshDescription();
  });
  agent.refreshDescription();
  agent.retrySession();
  await sleep(clock, RESTART_ANNOUNCEMENT_MS_MAX, recorded.signal);
  unsubscribe();
  if (recorded.signal.aborted) return;
  logger.warn("no manager confirmed the restart; the tasks of this node may be replaced", {});
}
