import { OLDEST_RELEASE } from "@waggle/client/internal";
import type { PeerDirectory } from "@waggle/swarm-manager";
import type { SessionHello, SwarmStore } from "@waggle/swarm-state";
import { clusterOf, hostnameOf, OLDEST_STATE_VERSION, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../base/clock.ts";
import type { Conditions } from "../base/conditions.ts";
import { NodeError } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import { describeUnsupported, isUnsupportedNode } from "../base/oldest-peer.ts";
import { overNewConnection, RemoteError, type RpcConnection } from "../peer/rpc/client.ts";

/** How often and how long the join of a manager waits for its session, which shows its release. */
const JOINER_POLL_MS = 100;
const JOINER_WAIT_MS = 5_000;

/** Without a final period, as the other messages of a node's status. */
const REFUSAL = describeUnsupported("its session is refused: the node").slice(0, -1);

export interface ReleaseGuardOptions {
  readonly store: Pick<SwarmStore, "view" | "update">;
  readonly peers: Pick<PeerDirectory, "all">;
  readonly conditions: Pick<Conditions, "set">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps the nodes of unsupported releases away from this manager, and tells the operator. */
export class ReleaseGuard {
  readonly #options: ReleaseGuardOptions;
  /** Ids of the nodes whose last session was refused. */
  readonly #refused = new Set<string>();
  /** Ids of the managers that this one does not connect to. */
  readonly #avoided = new Set<string>();

  constructor(options: ReleaseGuardOptions) {
    this.#options = options;
  }

  /** Returns why a node gets no session, if so. The leader also stores that in its status. */
  checkSession({ nodeId, description }: SessionHello): string | undefined {
    const { store, logger } = this.#options;
    if (!isUnsupportedNode(description)) {
      this.#refused.delete(nodeId);
      return undefined;
    }
    const { hostname, version } = description;
    if (!this.#refused.has(nodeId)) logger.warn(REFUSAL, { nodeId, hostname, version });
    this.#refused.add(nodeId);
    const written = store.update((tx) => {
      const node = tx.get("node", nodeId);
      // Until the node is down, its status belongs to the failure detection.
      const isSettled = node?.status.state === "down" || node?.description === undefined;
      if (node === undefined || !isSettled || node.status.message === REFUSAL) return;
      tx.update({ ...node, status: { ...node.status, message: REFUSAL } });
    });
    // Only the leader can write. The node tries all managers in turn.
    written.catch(() => undefined);
    return REFUSAL;
  }

  /**
   * Waits for the session of a joining manager. Its join request does not tell 0.30.0 from the
   * releases before it.
   * @throws NodeError `invalid-argument` if its release is unsupported.
   */
  async checkJoiner(nodeId: string): Promise<void> {
    const { store, clock } = this.#options;
    const isOld = (): boolean | undefined => {
      const description = store.view().get("node", nodeId)?.description;
      return this.#refused.has(nodeId) || (description && isUnsupportedNode(description));
    };
    for (let ms = 0; isOld() === undefined && ms < JOINER_WAIT_MS; ms += JOINER_POLL_MS) {
      await sleep(clock, JOINER_POLL_MS);
    }
    if (isOld() === true) {
      throw new NodeError("invalid-argument", describeUnsupported("This machine"));
    }
  }

  /**
   * Checks another manager before each connection to it. Without a connection, this manager gives
   * it no vote, entry or request, and cannot be elected by it.
   * @param dial - Connects to its `manager/1`. Used only if the state gives a reason for doubt.
   * @throws NodeError `unavailable` if its release is unsupported, and the errors of a call.
   */
  async checkManager(nodeId: string, dial: () => Promise<RpcConnection>): Promise<void> {
    const { store, peers, conditions } = this.#options;
    if (await this.#isUnsupportedManager(nodeId, dial)) this.#avoided.add(nodeId);
    else this.#avoided.delete(nodeId);
    const names = peers.all().flatMap(({ nodeId: id, address }) => {
      const node = store.view().get("node", id);
      return this.#avoided.has(id) ? [node ? hostnameOf(node) : address] : [];
    });
    const message =
      describeUnsupported(
        `This manager does not work with ${names.join(", ")}. As far as it knows, each`,
      ) + ` Install ${OLDEST_RELEASE} on this machine too. If an update is held, finalize it.`;
    conditions.set("releases", names.length === 0 ? [] : [{ kind: "release", message }]);
    if (this.#avoided.has(nodeId)) throw new NodeError("unavailable", message);
  }

  /** Whether the last check of this manager has found an unsupported release. */
  avoids(nodeId: string): boolean {
    return this.#avoided.has(nodeId);
  }

  async #isUnsupportedManager(
    nodeId: string,
    dial: () => Promise<RpcConnection>,
  ): Promise<boolean> {
    const { store, clock } = this.#options;
    const view = store.view();
    const { description, manager } = view.get("node", nodeId) ?? {};
    const wasOld = description !== undefined && isUnsupportedNode(description);
    // Absent in data from before 0.1.0, and on a manager that has no state yet.
    const { stateVersion = 1 } = manager ?? clusterOf(view) ?? {};
    if (!wasOld && stateVersion >= OLDEST_STATE_VERSION) return false;
    // The state is outdated if all managers were upgraded while they were stopped.
    const call = overNewConnection(dial, clock, {});
    if ((await call("getPeerVersion", null).catch(zeroIfUnknown)) !== 0) return false;
    return (
      wasOld ||
      Number(await call("getStateVersion", null).catch(zeroIfUnknown)) < OLDEST_STATE_VERSION
    );
  }
}

function zeroIfUnknown(error: unknown): 0 {
  if (error instanceof RemoteError && error.code === "unimplemented") return 0;
  throw error;
}
