import type { ManagerPeer } from "@waggle/swarm-state";
import type { AgentClock } from "../clock.ts";
import { reconnectSpreadMs } from "./backoff.ts";
import type { ManagerList } from "./manager-list.ts";

/**
 * Time without a heartbeat of its manager, after which an agent asks another one for a session. It
 * waits up to a third longer, at random. Managers send a heartbeat every 5 s.
 */
const MANAGER_SILENCE_MS = 15_000;
/** The heartbeat timeout for a manager that gossip considers dead: one missed heartbeat. */
const DEAD_MANAGER_SILENCE_MS = 6_000;
/**
 * Extra heartbeat timeout per swarm node, in milliseconds. Without a quorum, all agents try other
 * managers.
 */
const MANAGER_SILENCE_MS_PER_NODE = 10;

/** How often an agent checks whether its silent manager seems dead by now. */
const SILENCE_CHECK_MS = 1_000;

interface HeartbeatMonitorOptions {
  readonly clock: AgentClock;
  readonly random: () => number;
  readonly managers: Pick<ManagerList, "current">;
  readonly swarmSize: () => number;
  readonly seemsDead?: ((managerId: string) => boolean) | undefined;
  /** Asks another manager for a session. */
  readonly tryOther: (manager: ManagerPeer) => void;
}

/**
 * Notices that the manager of a session sends no heartbeats. It may be stale or slow, or the swarm
 * has no quorum. So the session stays until another manager accepts one, which it does only if it
 * follows the log.
 */
export class HeartbeatMonitor {
  readonly #options: HeartbeatMonitorOptions;
  #cancelSilenceTimer: (() => void) | undefined;
  #cancelDeathTimer: (() => void) | undefined;
  /** Selects the next manager to ask. */
  #nextIndex: number | undefined;

  constructor(options: HeartbeatMonitorOptions) {
    this.#options = options;
  }

  /** Resets the heartbeat timeout. Call it at the start of a session, and with each heartbeat. */
  reset(managerId: string): void {
    const { random, swarmSize, seemsDead } = this.#options;
    this.stop();
    this.#watchSilence(managerId);
    if (seemsDead === undefined) return;
    this.#watchDeath(managerId, DEAD_MANAGER_SILENCE_MS + reconnectSpreadMs(swarmSize(), random));
  }

  stop(): void {
    this.#cancelSilenceTimer?.();
    this.#cancelDeathTimer?.();
    this.#nextIndex = undefined;
  }

  #watchSilence(managerId: string): void {
    const { clock, random, swarmSize } = this.#options;
    const silenceMs = MANAGER_SILENCE_MS + swarmSize() * MANAGER_SILENCE_MS_PER_NODE;
    this.#cancelSilenceTimer = clock.setTimer(silenceMs * (1 + random() / 3), () => {
      this.#watchSilence(managerId);
      this.#tryNext((nodeId) => nodeId !== managerId);
    });
  }

  #watchDeath(managerId: string, delayMs: number): void {
    const { clock, seemsDead } = this.#options;
    this.#cancelDeathTimer = clock.setTimer(delayMs, () => {
      const isDead = seemsDead?.(managerId) === true;
      this.#watchDeath(managerId, isDead ? DEAD_MANAGER_SILENCE_MS : SILENCE_CHECK_MS);
      if (isDead) this.#tryNext((nodeId) => !seemsDead(nodeId));
    });
  }

  #tryNext(isWanted: (managerId: string) => boolean): void {
    const { managers, random, tryOther } = this.#options;
    const others = managers.current().filter(({ nodeId }) => isWanted(nodeId));
    const at = this.#nextIndex ?? Math.floor(random() * others.length);
    this.#nextIndex = at + 1;
    const other = others[at % others.length];
    if (other !== undefined) tryOther(other);
  }
}
