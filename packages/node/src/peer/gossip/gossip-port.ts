import type { SwimDriver, SwimDriverOptions } from "@waggle/gossip-swim/driver";
import type { GossipPort } from "@waggle/swarm-manager";

/**
 * Settings of the swarm's gossip. It detects failures faster than the default: the swarm replaces a node's tasks only
 * after this, and is usually small.
 */
export const SWARM_GOSSIP: NonNullable<SwimDriverOptions["config"]> = { suspicionScaleMin: 2 };

/** The gossip network as managers need it. */
export function createGossipPort(driver: SwimDriver): GossipPort {
  return {
    stateOf: (id) => driver.member(id)?.state ?? "unknown",
    subscribe: (listener) => driver.subscribe(({ member }) => listener(member.name)),
    probeNow: (id) => {
      driver.probeNow(id);
    },
  };
}
