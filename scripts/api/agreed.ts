/**
 * Intended losses compared with `api/promised`: the line that `npm run api` prints, and the reason. The command reports
 * entries that no longer apply; remove them.
 */
export const exceptions: Readonly<Record<string, string>> = {};

/**
 * Types that functions accept but only the packages create. A new method in them breaks nobody. Users may implement all
 * other interfaces that functions accept, and would then lack the new method.
 */
export const services: ReadonlySet<string> = new Set([
  "@waggle/gossip-swim#KeyRing",
  "@waggle/raft#RaftNode",
  "@waggle/raft-core#WideIds",
  "@waggle/simkit#Random",
  "@waggle/simkit#Scheduler",
  "@waggle/simkit#VirtualClock",
  "@waggle/swarm-manager#ControlApi",
  "@waggle/swarm-manager#LeaderPort",
  "@waggle/swarm-state#SwarmStore",
  "@waggle/swarm-state#View",
]);
