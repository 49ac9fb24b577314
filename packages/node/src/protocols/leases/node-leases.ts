import { isDeepStrictEqual } from "node:util";
import type { StepOptions } from "@waggle/swarm-agent";
import type { LeaseGrant, LeaseReport, LeaseUpdate, Task } from "@waggle/swarm-state";
import { createServer } from "@waggle/swarm-state/calls";
import { LEASE_RENEWAL_MS, localVolumesOf, oneAtATime, sleep } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../../base/context.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import type { FencePort } from "../../base/platform.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf } from "../../peer/rpc/client.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import { createSenders, LEASE_CALLS, RENEWAL_CALLS } from "./calls.ts";
import type { LeaseTimer } from "./held-lease.ts";
import { LeaseHolder, type LocalTasks } from "./holder.ts";
import { NO_LEASES, type StoredLeases, writeLeases } from "./lease-file.ts";
import { LeaseRenewer } from "./renewer.ts";

/** How long a node that stops waits for the leader to learn of it. */
const STOP_NOTICE_TIMEOUT_MS = 8_000;

/** How long a node that shuts down waits for a last copy of its volumes. */
const LAST_COPY_TIMEOUT_MS = 20_000;

/** The interval at which a task that waits for its lease, or a node that stops, looks again. */
const LEASE_POLL_MS = 200;

export interface NodeLeasesOptions extends Pick<
  NodeContext,
  "dataDirectory" | "platform" | "logger"
> {
  readonly network: NodeNetwork;
  readonly fences: FencePort;
  readonly tasks: LocalTasks;
  /** Of several nodes on one machine, only one has its overlay networks, and so its fences. */
  readonly ownsOverlay: boolean;
  /** Called when `exist` may have changed. */
  readonly onChange: () => void;
}

/** Serves and stores the leases that this node holds or renews. Without leases, it does nothing. */
export class NodeLeases {
  readonly #options: NodeLeasesOptions;
  readonly #holder: LeaseHolder;
  readonly #renewer: LeaseRenewer;
  readonly #inTurn = oneAtATime();
  /** As on the disk. Absent while that is unknown. */
  #stored: StoredLeases | undefined;
  #saving: Promise<void> | undefined;
  #diskError: string | undefined;
  #lastReport: (LeaseReport & { readonly timer: LeaseTimer | undefined }) | undefined;
  #stopping: LeaseReport["stopping"];
  #isStopNoticed = false;
  #awaitsCopy = false;
  #isClosed = false;
  #cancelTick: (() => void) | undefined;

  constructor(options: NodeLeasesOptions, stored: StoredLeases | undefined) {
    const { grants, renewals } = stored ?? NO_LEASES;
    const senderTo = createSenders(options.network, PROTOCOLS.leaseRenewal.name);
    const askStandby = async (standby: LeaseGrant["standby"], ids: string[]): Promise<string[]> => {
      const request = { ids, isShuttingDown: this.#stopping === "shutdown" };
      return (await clientOf(RENEWAL_CALLS, senderTo(standby)).renew(request)).ids;
    };
    this.#options = options;
    this.#stored = stored;
    this.#holder = new LeaseHolder({ ...options, askStandby }, grants);
    this.#renewer = new LeaseRenewer(options.platform.clock, renewals);
    // A node whose data directory was deleted may have left fences, which would hit other tasks.
    if (options.ownsOverlay && stored?.grants.length === 0) void this.#holder.kernel.apply();
    this.#serve();
    this.#tick();
  }

  /** Whether the node may have leases. */
  get exist(): boolean {
    return this.#holder.kernel.exist || !isDeepStrictEqual(this.#stored, NO_LEASES);
  }

  /** Resolves when the task has the leases of its volumes, and is behind their fences. */
  async admit(task: Task, { signal, onProgress }: StepOptions): Promise<void> {
    if (localVolumesOf(task).length === 0) return;
    for (;;) {
      const reason =
        this.#stored === undefined
          ? "waits for the leader, because this node cannot read the leases of its volumes"
          : await this.#holder.admit(task);
      signal.throwIfAborted();
      if (reason === undefined) return;
      onProgress?.(reason);
      await sleep(this.#options.platform.clock, LEASE_POLL_MS, signal);
    }
  }

  /**
   * Announces a planned stop, so that it causes no failover. Before a restart, the leader takes the
   * leases back, so that the tasks can continue without this process. Before a shutdown, it copies
   * the volumes once more.
   */
  async announceStop(kind: NonNullable<LeaseReport["stopping"]>): Promise<void> {
    const { logger } = this.#options;
    this.#stopping = kind;
    // An update that is on its way could still grant a lease.
    await this.#inTurn(() => Promise.resolve((this.#lastReport = undefined)));
    if (this.#holder.grants.length === 0) return;
    void this.#holder.renewAtStandbys();
    const fields = { volumes: this.#holder.grants.map(({ volume }) => volume) };
    if (!(await this.#until(() => this.#isStopNoticed, STOP_NOTICE_TIMEOUT_MS))) {
      logger.warn(
        "no leader has noticed the stop; tasks are fenced unless this node returns soon",
        fields,
      );
    } else if (this.#awaitsCopy) {
      logger.info("waiting for a last standby copy", fields);
      const isCopied = await this.#until(() => !this.#awaitsCopy, LAST_COPY_TIMEOUT_MS);
      if (!isCopied) logger.warn("shutting down without a last standby copy", fields);
    }
  }

  /** Stops the renewals. The fences must stay unless all tasks have ended. */
  async close({ keepFences }: { readonly keepFences: boolean }): Promise<void> {
    this.#isClosed = true;
    this.#cancelTick?.();
    await this.#inTurn(async () => {
      if (!keepFences && this.exist) await this.#holder.update({ grants: [], lost: [] });
      await this.#holder.kernel.close();
      await this.#saving;
    });
  }

  async #until(isTrue: () => boolean, timeoutMs: number): Promise<boolean> {
    for (let ms = 0; !isTrue() && ms < timeoutMs; ms += LEASE_POLL_MS) {
      await sleep(this.#options.platform.clock, LEASE_POLL_MS);
    }
    return isTrue();
  }

  #serve(): void {
    const { network } = this.#options;
    const forLeader = createServer(
      LEASE_CALLS,
      {
        report: ({ isHolder }) => this.#inTurn(() => this.#report(isHolder)),
        update: (update) => this.#inTurn(() => this.#update(update)),
      },
      NodeError,
    );
    network.serve(
      PROTOCOLS.volumeLeases.name,
      (connection) => void serveRpc(connection, forLeader),
    );
    network.serve(PROTOCOLS.leaseRenewal.name, (connection, peer) => {
      const renew = ({ ids, isShuttingDown }: { ids: string[]; isShuttingDown: boolean }) => ({
        ids: ids.filter((id) => this.#renewer.renew(id, peer?.nodeId, isShuttingDown)),
      });
      void serveRpc(connection, createServer(RENEWAL_CALLS, { renew }, NodeError));
    });
  }

  async #report(isHolder: boolean): Promise<LeaseReport> {
    if (this.#isClosed) throw new NodeError("unavailable", "the node is stopping");
    const { kernel } = this.#holder;
    const { grants, renewals } = this.#stored ?? NO_LEASES;
    const held = await this.#holder.statuses(grants);
    const fenceError = kernel.error;
    const timer = isHolder ? await kernel.startTimer() : undefined;
    const report = {
      ticket: this.#options.platform.random.bytes(16).toHex(),
      held,
      renewed: this.#renewer.statuses(renewals),
      stopping: this.#stopping,
      error: fenceError ?? kernel.error ?? this.#diskError,
    };
    this.#lastReport = { ...report, timer };
    return report;
  }

  async #update(update: LeaseUpdate): Promise<void> {
    const report = this.#lastReport;
    if (report?.ticket !== update.ticket || this.#isClosed) return;
    this.#renewer.update(update.renewals);
    await this.#holder.update(update, report.timer);
    // Renewals must not wait for a slow disk. The next update saves what this one cannot.
    const leases = { grants: this.#holder.grants, renewals: update.renewals };
    const isSaved = this.#diskError === undefined && isDeepStrictEqual(leases, this.#stored);
    if (!isSaved) this.#saving ??= this.#save(leases);
    this.#isStopNoticed = report.stopping !== undefined;
    this.#awaitsCopy = update.awaitsCopy === true;
    if (this.#cancelTick === undefined) this.#tick();
  }

  async #save(leases: StoredLeases): Promise<void> {
    this.#diskError = await writeLeases(this.#options, leases).then(() => undefined, messageOf);
    if (this.#diskError === undefined) this.#stored = leases;
    this.#saving = undefined;
    this.#options.onChange();
  }

  /** Ticks do not wait for each other, so that a silent standby or Engine delays nothing else. */
  #tick(): void {
    this.#cancelTick = undefined;
    if (this.#holder.grants.length === 0 || this.#isClosed) return;
    void this.#holder.enforce();
    void this.#holder.renewAtStandbys();
    this.#cancelTick = this.#options.platform.clock.setTimer(LEASE_RENEWAL_MS, () => this.#tick());
  }
}
