import type { Agent } from "@waggle/swarm-agent";
import type { HeldLeaseStatus, LeaseGrant, LeaseUpdate, Task } from "@waggle/swarm-state";
import { VOLUME_LEASE_MS } from "@waggle/swarm-state/internal";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { FencePort, Platform } from "../../base/platform.ts";
import { canBeFenced, HeldLease, type LeaseTimer } from "./held-lease.ts";
import { KernelFences } from "./kernel-fences.ts";

/** The tasks of this node. */
export interface LocalTasks extends Pick<Agent, "tasks" | "unfinishedTasks" | "interruptTask"> {
  /** Asks the Docker Engine which tasks have a running container. It has a deadline. */
  listRunning(): Promise<readonly string[]>;
}

export interface LeaseHolderOptions {
  readonly platform: Pick<Platform, "clock" | "random">;
  readonly fences: FencePort;
  readonly tasks: LocalTasks;
  /** Asks a standby's node to renew leases. Resolves to the ids of those that it has renewed. */
  readonly askStandby: (standby: LeaseGrant["standby"], ids: string[]) => Promise<string[]>;
  readonly logger: Logger;
}

/** The side of leases on a volume's node: it renews them, and fences the volume's tasks. */
export class LeaseHolder {
  readonly kernel: KernelFences;
  readonly #options: LeaseHolderOptions;
  /** By volume. */
  readonly #leases = new Map<string, HeldLease>();
  /** The leases that were over at the last check. */
  #over: readonly HeldLease[] = [];

  /** The agent must have restored its tasks. */
  constructor(options: LeaseHolderOptions, stored: readonly LeaseGrant[]) {
    this.#options = options;
    for (const grant of stored) this.#add(grant);
    this.kernel = new KernelFences(options.fences, options.platform, () =>
      this.#all.map((lease) => lease.fence(this.#nowMs)),
    );
  }

  get grants(): LeaseGrant[] {
    return this.#all.map(({ grant }) => grant);
  }

  /** Applies the leader's update. `timer` ran before the report that the update responds to. */
  async update(
    { grants, lost }: Pick<LeaseUpdate, "grants" | "lost">,
    timer?: LeaseTimer,
  ): Promise<void> {
    for (const [volume, lease] of this.#leases) {
      lease.isLost = lost.includes(volume);
      const isGranted = grants.some((grant) => grant.volume === volume);
      if (!isGranted && !lease.isLost) this.#leases.delete(volume);
    }
    // A new lease without time left would only stop the tasks.
    if (timer !== undefined && this.#nowMs - timer.startMs < VOLUME_LEASE_MS) {
      for (const grant of grants) {
        const lease = this.#leases.get(grant.volume) ?? this.#add(grant);
        if (lease.grant.id !== grant.id) lease.standbyAtMs = this.#nowMs;
        lease.grant = grant;
        lease.renew(timer);
      }
    }
    await this.kernel.apply();
  }

  /** A lease is enforced only if it is among the `stored` grants, which a restart would use. */
  async statuses(stored: readonly LeaseGrant[]): Promise<HeldLeaseStatus[]> {
    if (this.#leases.size === 0) return [];
    const isApplied = await this.kernel.apply();
    const unfinished = this.#options.tasks.unfinishedTasks();
    const required = new Set(unfinished.flatMap((task) => task.requiredVolumes ?? []));
    return this.#all.map(({ grant: { id, volume }, tasks, standbyAtMs }) => ({
      id,
      volume,
      isEnforced:
        isApplied &&
        stored.some((each) => each.id === id) &&
        [...tasks.values()].every(canBeFenced),
      isInUse: tasks.size > 0 || required.has(volume),
      reachesStandby: this.#nowMs - standbyAtMs < VOLUME_LEASE_MS,
    }));
  }

  /** Puts a task behind the fences of its volumes. Resolves to a reason if it must wait. */
  async admit(task: Task): Promise<string | undefined> {
    const leases = this.#all.filter((lease) => lease.covers(task));
    if (leases.length === 0) return undefined;
    if (!canBeFenced(task)) return "cannot be fenced, and waits until automatic failover is off";
    const missing = leases.find((lease) => !lease.isValid(this.#nowMs));
    if (missing !== undefined) {
      return `waits for the lease of volume ${missing.grant.volume}, from the leader or the standby`;
    }
    for (const lease of leases) lease.tasks.set(task.id, task);
    return (await this.kernel.apply()) ? undefined : `waits for its fence: ${this.kernel.error}`;
  }

  /** Asks the nodes of the standby copies for renewals. Never rejects. */
  async renewAtStandbys(): Promise<void> {
    const timer = await this.kernel.startTimer();
    if (timer === undefined) return;
    const grants = this.#all.flatMap(({ grant, isLost }) => (isLost ? [] : grant));
    const standbys = new Map(grants.map(({ standby }) => [standby.nodeId, standby]));
    const renewals = Array.from(standbys, async ([nodeId, standby]) => {
      const ids = grants.filter((each) => each.standby.nodeId === nodeId).map(({ id }) => id);
      const renewed = await this.#options.askStandby(standby, ids);
      for (const lease of this.#all.filter(({ grant }) => renewed.includes(grant.id))) {
        lease.renew(timer);
        lease.standbyAtMs = this.#nowMs;
      }
      await this.kernel.apply();
    });
    // Failures show in `reachesStandby`.
    await Promise.allSettled(renewals);
  }

  /**
   * Kills the tasks of leases that were over at the last check too. So a node that was stalled can
   * first try to renew them. Never rejects.
   */
  async enforce(): Promise<void> {
    const { tasks, logger } = this.#options;
    const over = this.#all.filter((lease) => lease.isOver(this.#nowMs));
    for (const lease of this.#all) this.#addStartedTasks(lease);
    for (const lease of over) {
      const { volume } = lease.grant;
      if (!this.#over.includes(lease)) {
        logger.warn("the lease of a volume has ended, so its tasks are fenced", { volume });
        continue;
      }
      const message = `this node lost the lease of volume ${volume}, and stopped the task`;
      for (const taskId of lease.tasks.keys()) tasks.interruptTask(taskId, message);
    }
    this.#over = over;
    await this.kernel.apply();
    await this.#forgetEndedTasks().catch((error: unknown) =>
      logger.debug("ended tasks stay behind their fence", { error: messageOf(error) }),
    );
  }

  /** The status of a task is no proof: the agent gives up on a container that it cannot stop. */
  async #forgetEndedTasks(): Promise<void> {
    const before = this.#endedTaskIds();
    if (before.length === 0) return;
    const running = await this.#options.tasks.listRunning();
    // An isolated node restarts a task with the same id.
    const gone = this.#endedTaskIds().filter((id) => before.includes(id) && !running.includes(id));
    for (const lease of this.#all) for (const id of gone) lease.tasks.delete(id);
  }

  #endedTaskIds(): string[] {
    const unfinished = new Set(this.#options.tasks.unfinishedTasks().map(({ id }) => id));
    return this.#all.flatMap(({ tasks }) => [...tasks.keys()]).filter((id) => !unfinished.has(id));
  }

  #add(grant: LeaseGrant): HeldLease {
    const lease = new HeldLease(grant, this.#nowMs);
    this.#leases.set(grant.volume, lease);
    this.#addStartedTasks(lease);
    for (const task of this.#options.tasks.tasks()) {
      const hasRun = task.status.container !== undefined;
      if (hasRun && lease.covers(task)) lease.tasks.set(task.id, task);
    }
    return lease;
  }

  /** Adds the tasks that have started without this lease. All later ones pass through `admit`. */
  #addStartedTasks(lease: HeldLease): void {
    for (const task of this.#options.tasks.unfinishedTasks()) {
      const hasStarted = ["starting", "running"].includes(task.status.state);
      if (hasStarted && lease.covers(task)) lease.tasks.set(task.id, task);
    }
  }

  get #all(): HeldLease[] {
    return [...this.#leases.values()];
  }

  get #nowMs(): number {
    return this.#options.platform.clock.monotonic();
  }
}
