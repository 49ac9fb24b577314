import type { LeaseGrant, Task } from "@waggle/swarm-state";
import { localVolumesOf, VOLUME_LEASE_MS, whyNoFence } from "@waggle/swarm-state/internal";
import type { Fence } from "../../base/platform.ts";

/** A timer of the kernel. It was started before any request that it is used for. */
export interface LeaseTimer {
  readonly id: number;
  /** The monotonic time just before its start. */
  readonly startMs: number;
}

/** The lease of one volume on this node, and the tasks behind its fence. Times are monotonic. */
export class HeldLease {
  grant: LeaseGrant;
  /** Whether the leader has said that the volume's tasks must end. */
  isLost = false;
  /** When the standby's node last renewed it. */
  standbyAtMs: number;
  /** The tasks whose containers may run, by id. */
  readonly tasks = new Map<string, Task>();
  readonly #knownSinceMs: number;
  /** Absent after a restart of the node. The kernel may then still have a timer of its own. */
  #timer: LeaseTimer | undefined;

  constructor(grant: LeaseGrant, nowMs: number) {
    this.grant = grant;
    this.standbyAtMs = nowMs;
    this.#knownSinceMs = nowMs;
  }

  renew(timer: LeaseTimer): void {
    if (timer.startMs > (this.#timer?.startMs ?? -Infinity)) this.#timer = timer;
  }

  /** Whether it has certainly ended. After a restart, it is neither valid nor over for a while. */
  isOver(nowMs: number): boolean {
    return this.isLost || nowMs >= (this.#timer?.startMs ?? this.#knownSinceMs) + VOLUME_LEASE_MS;
  }

  isValid(nowMs: number): boolean {
    return this.#timer !== undefined && !this.isOver(nowMs);
  }

  covers(task: Task): boolean {
    // The first task of a replica names the volumes of its image before the managers do.
    const reported = task.status.volumes?.map(({ name }) => name) ?? [];
    return [...localVolumesOf(task), ...reported].includes(this.grant.volume);
  }

  fence(nowMs: number): Fence {
    const addresses = [...this.tasks.values()].flatMap((task) => task.addresses ?? []);
    return {
      volume: this.grant.volume,
      addresses: addresses.map(({ address }) => address),
      // The kernel's timer stands still while the machine is suspended, but `nowMs` does not.
      timer: this.isOver(nowMs) ? "closed" : (this.#timer?.id ?? "unchanged"),
    };
  }
}

export function canBeFenced({ spec, addresses = [] }: Task): boolean {
  return whyNoFence(spec.container, addresses.length > 0) === undefined;
}
