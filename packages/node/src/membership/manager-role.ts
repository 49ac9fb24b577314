import { join } from "node:path";
import { createRaftId } from "@waggle/swarm-identity";
import type { EndReason } from "@waggle/swarm-manager";
import { STATE_VERSION } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Platform } from "../base/platform.ts";
import { callAnyManager } from "../peer/rpc/call-managers.ts";
import type { AuthorityResponse, AuthorityClient } from "../protocols/certificates/calls.ts";
import { ownPeer } from "../protocols/certificates/own-certificate.ts";
import type { Peer } from "../peer/network/peer.ts";
import type { Dashboard } from "../manager/dashboard/dashboard.ts";
import type { UserAccess } from "../manager/users/user-access.ts";
import { codeOf, messageOf } from "../base/errors.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import { createLogKey, type Identity, type ManagerKeys } from "../base/identity/identity.ts";
import { relock } from "./relock.ts";
import type { NewSwarm, RunningManager, StartManagerOptions } from "../manager/manager.ts";
import type { NodeContext } from "../base/context.ts";
import { BLOB_FOLDER, deleteLogs } from "../member-files.ts";
import { describeOutage, LOG_STALLED, type ManagerOutage, outageOf } from "./manager-outage.ts";

/** Delay before a node tries again to complete its promotion, or to change its unlock key. */
const ROLE_RETRY_MS = 1_000;
/** Delay before a manager whose disk failed tries to start again. */
const MANAGER_RETRY_MS = 5_000;

const AS_MEMBER: NewSwarm = { isFirst: false, availability: "active" };

export interface ManagerRoleOptions extends Pick<StartManagerOptions, "network" | "gossip"> {
  readonly context: NodeContext;
  readonly identity: IdentityStore;
  readonly otherManagers: () => readonly AuthorityClient[];
  /** Called when the dashboard or a port for users has opened or closed. */
  readonly onPortsChanged: () => void;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

/**
 * Runs the manager of this node while it has that role: starts it after a promotion, and ends it
 * after a demotion. While the manager cannot use its log, the node runs without it.
 */
export class ManagerRole {
  manager: RunningManager | undefined;
  dashboard: Dashboard | undefined;
  users: UserAccess | undefined;
  readonly #options: ManagerRoleOptions;
  #outage: ManagerOutage | undefined;
  /** After a lost log: ends the requests to remove this node's member from the Raft group. */
  #retiring: AbortController | undefined;
  /** The response to these requests. */
  #retired: AuthorityResponse | undefined;
  #isRemoved = false;
  #isQueued = false;
  #cancelRetry: (() => void) | undefined;

  constructor(options: ManagerRoleOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => this.#cancelRetry?.(), { once: true });
  }

  /**
   * Starts the manager if the identity has manager keys. An unusable log fails the creation of a
   * new swarm; otherwise it is recorded as an outage.
   */
  async start(newSwarm: NewSwarm): Promise<void> {
    const { context, identity, network, gossip } = this.#options;
    if (identity.current.manager === undefined) return;
    // Workers do not load the code of a manager, which saves memory.
    const { encryptLog } = await context.platform.load(import("../migrations/encrypt-log.ts"));
    const { startManager } = await context.platform.load(import("../manager/manager.ts"));
    try {
      await encryptLog(context, identity);
      this.manager = await startManager({
        ...context,
        ...newSwarm,
        network,
        gossip,
        identity: { ...identity.current, manager: identity.current.manager },
        logKeys: () => identity.current.manager ?? {},
        onManagersChanged: (managers) => void identity.update({ managers: [...managers] }),
        onEnded: (reason) => this.ended(reason),
        onDiskStalled: (isStalled) => this.#report(isStalled ? LOG_STALLED : ""),
      });
    } catch (error) {
      const outage = outageOf(error);
      if (newSwarm.isFirst || outage.kind === "other") throw error;
      this.#setOutage(outage);
      return;
    }
    this.#setOutage(undefined);
    this.#followTrust(this.manager);
    await this.#openDashboard(this.manager);
    await this.#serveUsers(this.manager);
  }

  /** Stops the manager and its ports. */
  async stop(): Promise<void> {
    await this.#closePorts();
    await this.manager?.stop();
    this.#setOutage(undefined);
  }

  /**
   * Whether this manager knows that it was removed from the Raft group. It may still be running.
   */
  isDemoted(): boolean {
    const { current } = this.#options.identity;
    return current.manager !== undefined && (this.#isRemoved || this.#certifiedRole() === "worker");
  }

  /**
   * Handles the end of the Raft member: a removed manager continues as a worker, and a failure
   * becomes an outage.
   */
  ended(reason: EndReason): void {
    if (reason !== "removed") this.#setOutage(outageOf(reason.error));
    else if (this.#options.identity.current.manager !== undefined) this.#isRemoved = true;
    this.check();
  }

  /**
   * Schedules a reconciliation of the running role with the identity, after any join or leave in
   * progress. Call it after each identity change.
   */
  check(): void {
    const { context, signal } = this.#options;
    if (this.#isQueued) return;
    this.#isQueued = true;
    void context.inTurn(async () => {
      this.#isQueued = false;
      this.#cancelRetry?.();
      if (signal.aborted) return;
      const isDone = await this.#reconcile().catch((error: unknown) => {
        context.logger.warn("cannot apply the role of this node yet; trying again", {
          error: messageOf(error),
        });
        return false;
      });
      const delayMs = this.#outage === undefined ? ROLE_RETRY_MS : MANAGER_RETRY_MS;
      if (!isDone) this.#cancelRetry = context.platform.clock.setTimer(delayMs, () => this.check());
    });
  }

  /** Reconciles the role once. Returns false if a retry is needed. */
  async #reconcile(): Promise<boolean> {
    const { context, identity } = this.#options;
    if (this.isDemoted()) await this.#demote();
    if (identity.current.manager === undefined) await this.#deleteState();
    if (this.#outage !== undefined) await this.#repair(this.#outage);
    if (this.#outage !== undefined) return this.#outage.kind === "other";
    if (this.#isPromoted()) await this.#promote();
    const { manager } = this;
    if (manager !== undefined) {
      await relock({ ...context, identity, rotateLogKey: () => manager.rotateLogKey() });
    }
    return !this.#isPromoted();
  }

  #certifiedRole(): Peer["role"] | undefined {
    const { context, identity } = this.#options;
    return ownPeer(identity.current, context.platform.clock.now())?.role;
  }

  #setOutage(outage: ManagerOutage | undefined): void {
    const { context, identity } = this.#options;
    this.#outage = outage;
    this.#retiring?.abort();
    this.#retiring = undefined;
    this.#retired = undefined;
    this.#report(outage ? describeOutage(outage, identity.current, context.dataDirectory) : "");
  }

  #report(message: string): void {
    const { conditions } = this.#options.context;
    conditions.set("manager", message === "" ? [] : [{ kind: "manager", message }]);
  }

  /** Takes the next step to end an outage. */
  async #repair({ kind }: ManagerOutage): Promise<void> {
    if (this.manager !== undefined) await this.#stopManager();
    else if (kind === "disk") await this.start(AS_MEMBER);
    if (this.#outage?.kind !== "lost-log") return;
    if (this.#retired === undefined) void this.#retire();
    else await this.#replaceRaftId(this.#retired);
  }

  /**
   * Asks the other managers to remove this node's member from the Raft group, until they have done
   * it. That needs a quorum without this node. So it runs outside the queue of membership changes,
   * where it would delay a stop or a leave.
   */
  async #retire(): Promise<void> {
    if (this.#retiring !== undefined) return;
    const { context, otherManagers } = this.#options;
    this.#retiring = new AbortController();
    const { signal } = this.#retiring;
    while (!signal.aborted) {
      try {
        const answer = await callAnyManager(otherManagers(), (other) =>
          other["retire-member"](null),
        );
        signal.throwIfAborted();
        this.#retired = answer;
        this.check();
        return;
      } catch (error) {
        // Log only the code: the message of a leaderless manager contains advice that is wrong for
        // this node.
        context.logger.debug("cannot rejoin the Raft group yet", { code: codeOf(error) });
        await sleep(context.platform.clock, ROLE_RETRY_MS, signal);
      }
    }
  }

  /**
   * Replaces the Raft id after the group has removed it. Until then nothing was changed, so an
   * operator could still put the log back. After a crash before the deletion, the old log does not
   * fit the new key, and counts as lost again.
   */
  async #replaceRaftId({ trust, managers }: AuthorityResponse): Promise<void> {
    const { context, identity } = this.#options;
    const others = managers.filter(({ nodeId }) => nodeId !== identity.current.nodeId);
    identity.adoptTrust(trust);
    await identity.update({
      manager: newKeys(identity.current, context.platform),
      managers: others,
    });
    await deleteLogs(context.platform.disk, context.dataDirectory);
    this.#setOutage(undefined);
    context.logger.warn("this manager rejoins the Raft group with a new id and an empty log");
  }

  /** Whether this node has a manager's certificate, but no member in the Raft group yet. */
  #isPromoted(): boolean {
    const { trust, manager } = this.#options.identity.current;
    if (trust?.role !== "manager" || (trust.isRaftMember && manager !== undefined)) return false;
    return this.#certifiedRole() === "manager";
  }

  async #openDashboard(manager: RunningManager): Promise<void> {
    const { context, identity, onPortsChanged } = this.#options;
    const { dashboard: settings, logger } = context;
    if (settings === undefined) return;
    const { openDashboard } = await import("../manager/dashboard/dashboard.ts");
    const { nodeId } = identity.current;
    this.dashboard = await openDashboard({ ...settings, nodeId, manager, logger });
    onPortsChanged();
  }

  async #serveUsers(manager: RunningManager): Promise<void> {
    const { context, identity, onPortsChanged: onChanged } = this.#options;
    const { users: settings } = context;
    if (settings === undefined) return;
    const { startUserAccess } = await import("../manager/users/user-access.ts");
    this.users = startUserAccess({
      context,
      settings,
      identity: identity.current,
      manager,
      onChanged,
    });
  }

  async #closePorts(): Promise<void> {
    const { dashboard, users } = this;
    if (dashboard === undefined && users === undefined) return;
    [this.dashboard, this.users] = [undefined, undefined];
    await Promise.all([dashboard?.close(), users?.close()]);
    this.#options.onPortsChanged();
  }

  async #stopManager(): Promise<void> {
    const ending = this.manager;
    this.manager = undefined;
    await this.#closePorts();
    await ending?.stop();
  }

  async #demote(): Promise<void> {
    const { context, identity } = this.#options;
    await this.#stopManager();
    this.#setOutage(undefined);
    this.#isRemoved = false;
    void identity.update({ manager: undefined });
    context.logger.info("this node is no longer a manager");
  }

  /**
   * Deletes the logs and blobs of a former manager, also after a demotion that a crash interrupted.
   */
  async #deleteState(): Promise<void> {
    const { context, identity } = this.#options;
    if (identity.stored.manager !== undefined) await identity.update({});
    await deleteLogs(context.platform.disk, context.dataDirectory);
    await context.platform.disk.remove(join(context.dataDirectory, BLOB_FOLDER));
  }

  /** Completes a promotion. As in a join, the Raft member starts before the group adds it. */
  async #promote(): Promise<void> {
    const { identity, otherManagers } = this.#options;
    let keys: Identity["manager"] = identity.current.manager;
    if (keys === undefined) {
      const { trust, managers } = await callAnyManager(otherManagers(), async (other) => {
        const answer = await other.refresh({});
        // The group has a member for this node that no longer exists. It was added again from a log
        // that had its removal.
        return answer.trust.isRaftMember ? other["retire-member"](null) : answer;
      });
      identity.adoptTrust(trust);
      if (!this.#isPromoted()) return;
      keys = newKeys(identity.current, this.#options.context.platform);
      void identity.update({ manager: keys, managers });
    }
    if (this.manager === undefined) {
      // Persist the log key before anything is written to the log.
      await identity.update({});
      await this.start(AS_MEMBER);
      if (this.#outage !== undefined) return;
    }
    const promotion = {
      raftId: keys.raftId,
      address: identity.current.advertiseAddress,
      stateVersion: STATE_VERSION,
    };
    const answer = await callAnyManager(otherManagers(), (other) =>
      other["complete-promotion"](promotion),
    );
    identity.adoptTrust(answer.trust);
  }

  /** Keeps the trust bundle up to date from this manager's own state. */
  #followTrust({ store, certificates }: RunningManager): void {
    const { identity } = this.#options;
    const { nodeId } = identity.current;
    const read = (): void => {
      const trust = certificates.trustOf(nodeId);
      if (trust !== undefined) identity.adoptTrust(trust);
    };
    store.subscribe(({ changes, restored }) => {
      if (
        restored ||
        changes.some(({ object }) => object.kind === "cluster" || object.id === nodeId)
      ) {
        read();
      }
    });
    read();
  }
}

function newKeys({ trust }: Identity, { random }: Platform): ManagerKeys {
  return {
    raftId: createRaftId(random.bytes),
    logKey: createLogKey(random),
    unlockKey: trust?.unlockKey,
  };
}
