import { DEFAULT_NODE_RESTART_MS } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import type { Members } from "../member-index.ts";
import type { Reachability } from "./reachability.ts";
import { isStartingNotice } from "./notice.ts";

/**
 * Time for a node without managers to join the gossip. Nodes that it does not know by then get no
 * traffic.
 */
const GOSSIP_JOINED_MS = 2_000;

export interface LostNodesOptions {
  readonly gossip: Pick<GossipNetwork, "member">;
  readonly clock: Pick<Clock, "setTimer">;
  /** Learns when `isLost` may have changed. */
  readonly reachability: Pick<Reachability, "nodeChanged">;
  readonly members: Pick<Members, "hasNode">;
}

/**
 * Decides which nodes get no traffic: those that gossip declares dead. Nodes that have left, or
 * that gossip does not know, are left to the managers to judge; without managers, they count as
 * lost too.
 */
export class LostNodes {
  readonly #options: LostNodesOptions;
  #hasManagers = true;
  /** The nodes that were last seen as not alive. Only for them does it matter if managers exist. */
  readonly #absent = new Set<string>();
  #cancelTimer: (() => void) | undefined;
  /**
   * Nodes that have just left, and may only restart. With the function that cancels their timer.
   */
  readonly #restarting = new Map<string, () => void>();

  constructor(options: LostNodesOptions) {
    this.#options = options;
  }

  isLost(nodeId: string, wasLost: boolean): boolean {
    const member = this.#options.gossip.member(nodeId);
    if (member?.state === "alive") this.#absent.delete(nodeId);
    else this.#absent.add(nodeId);
    if (member === undefined) return !this.#hasManagers;
    if (member.state === "left" && !this.#hasManagers && !this.#restarting.has(nodeId)) return true;
    // A lost node stays lost while it is starting: its machine may have rebooted, so its tasks may
    // be gone.
    return member.state === "dead" || (wasLost && isStartingNotice(member.meta));
  }

  /** Call it when a node has left the gossip. */
  left(nodeId: string): void {
    const { clock, reachability, members } = this.#options;
    for (const id of this.#absent) if (!members.hasNode(id)) this.#absent.delete(id);
    const giveUp = (): void => {
      this.#restarting.delete(nodeId);
      reachability.nodeChanged(nodeId);
    };
    this.#restarting.get(nodeId)?.();
    this.#restarting.set(nodeId, clock.setTimer(DEFAULT_NODE_RESTART_MS, giveUp));
  }

  setIsolated(isIsolated: boolean): void {
    const follow = (): void => {
      if (this.#hasManagers !== isIsolated) return;
      this.#hasManagers = !isIsolated;
      for (const nodeId of [...this.#absent]) this.#options.reachability.nodeChanged(nodeId);
    };
    this.#cancelTimer?.();
    // A node that has just started needs a moment to learn of the others. It never learns of the
    // dead ones.
    if (isIsolated) this.#cancelTimer = this.#options.clock.setTimer(GOSSIP_JOINED_MS, follow);
    else follow();
  }

  stop(): void {
    this.#cancelTimer?.();
    for (const cancel of this.#restarting.values()) cancel();
  }
}
