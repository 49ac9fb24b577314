import type { Agent, AgentStopOptions } from "@waggle/swarm-agent";
import { type Clock, timeoutSignal } from "../base/clock.ts";
import { messageOf } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import type { GossipNetwork } from "../peer/gossip/gossip-network.ts";
import type { NodeAddresses } from "../peer/network/dial.ts";

const LEAVE_TIMEOUT_MS = 3_000;

export interface LeaveGossipOptions extends AgentStopOptions {
  readonly isRestartRecorded: boolean;
  readonly agent: Pick<Agent, "aloneSinceMs"> | undefined;
  /** The other managers. */
  readonly managers: readonly NodeAddresses[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Sends a gossip leave message if that is beneficial. Without one, the other nodes declare this one
 * dead and stop sending it traffic.
 *
 * Managers replace the tasks of a node that has left, unless they have recorded its restart. If no
 * manager is reachable, the other nodes expect a node that has left to return.
 */
export async function leaveGossip(
  gossip: GossipNetwork,
  options: LeaveGossipOptions,
): Promise<void> {
  const { tasks, announcesRestart, isRestartRecorded, agent, managers, clock, logger } = options;
  const hasNoManagers =
    agent?.aloneSinceMs() !== undefined ||
    managers.every(({ announced }) => announced === undefined);
  const shouldAnnounce =
    tasks === "stop" ? !hasNoManagers : isRestartRecorded || (announcesRestart && hasNoManagers);
  if (!shouldAnnounce) return;
  await gossip.leave(timeoutSignal(clock, LEAVE_TIMEOUT_MS)).catch((error: unknown) => {
    logger.debug("other nodes may not know that this one has left", { error: messageOf(error) });
  });
}
