import { DEFAULT_NODE_RESTART_MS } from "@waggle/swarm-state";
import type { Clock } from "../../../base/clock.ts";
import { GOSSIP_JOINED_MS } from "../../limits.ts";
import type { GossipNetwork } from "../gossip-network.ts";
import { isStartingNotice } from "./notice.ts";

export interface LostNodesOptions {
  readonly gossip: Pick<GossipNetwork, "member">;
  readonly clock: Pick<Clock, "setTimer">;
  /** Called when `isLost` may have changed for any node. */
  readonly onChange: () => void;
}

/**
 * Decides which nodes get no traffic at all. These are the dead ones. While there are managers, they judge the nodes that
 * have left, or that gossip does not know. Without them, such nodes are lost too.
 */
export class LostNodes {
  readonly #options: LostNodesOptions;
  readonly #lostStates = new Set(["dead"]);
  #timers: (() => void)[] = [];

  constructor(options: LostNodesOptions) {
    this.#options = options;
  }

  isLost(nodeId: string, wasLost: boolean): boolean {
    const member = this.#options.gossip.member(nodeId);
    if (this.#lostStates.has(member?.state ?? "unknown")) return true;
    // Its machine may have rebooted.
    return wasLost && member !== undefined && isStartingNotice(member.meta);
  }

  setAlone(isAlone: boolean): void {
    const { clock, onChange } = this.#options;
    const addLater = (state: string, delayMs: number): (() => void) =>
      clock.setTimer(delayMs, () => {
        this.#lostStates.add(state);
        onChange();
      });
    this.stop();
    // A node that has just started does not learn of the dead ones. One that has left may only restart.
    if (isAlone)
      this.#timers = [
        addLater("unknown", GOSSIP_JOINED_MS),
        addLater("left", DEFAULT_NODE_RESTART_MS),
      ];
    else if (this.#lostStates.delete("unknown")) {
      this.#lostStates.delete("left");
      onChange();
    }
  }

  stop(): void {
    for (const cancel of this.#timers.splice(0)) cancel();
  }
}
