import type { ManagerMembership, Node, SwarmStore, Transaction } from "@waggle/swarm-state";
import { messageOf, withDeadline } from "@waggle/swarm-state/internal";
import { issueCertificate, type NodeChain } from "../authority/issue.ts";
import { securedCluster } from "../authority/secured-cluster.ts";
import type { Clock } from "../clock.ts";
import { ControlError, invalid, isControlError } from "../errors.ts";
import { createCallBatcher } from "../loop/call-batcher.ts";
import type { Logger } from "../logger.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import type { RaftPort } from "../ports/raft.ts";
import { addNode, type JoinRequest, setManagerMembership, withdrawNode } from "./joining.ts";
import { encodeMemberContext, type PeerDirectory } from "./peer-directory.ts";
import { isRaftMember } from "./raft-membership.ts";
import type { StateVersionReconciler } from "./state-version-reconciler.ts";

/**
 * Time for a new manager to catch up before its join is answered. After it the leader continues in
 * the background.
 */
const JOIN_PROMOTION_TIMEOUT_MS = 10_000;

/** A machine that was registered but has not completed its join. */
export interface Joiner {
  readonly nodeId: string;
  readonly address: string;
  /** Its id in the Raft group; only for managers. */
  readonly raftId: number | undefined;
  readonly stateVersion: number;
  /** Its first certificate, if it has requested one and the swarm has an authority. */
  readonly certificate?: NodeChain | undefined;
}

/**
 * Adds machines to the swarm. Runs on the leader. The caller has already checked the join token.
 */
export interface JoinService {
  /**
   * The leader's address, or undefined if this manager is the leader.
   * @throws ControlError `unavailable` while there is no leader.
   */
  leaderElsewhere(): string | undefined;
  /**
   * Creates the node object, and its certificate in the same write.
   * @throws ControlError as every write; `invalid-argument` if the release is too old for a
   *   manager, or the request for the certificate is invalid.
   */
  register(request: JoinRequest): Promise<Joiner>;
  /**
   * Adds a registered manager to the Raft group as a learner, after checking that its address is
   * reachable, and makes it a voter if it catches up soon. `unknown`: the change may still take
   * effect. If it rejects, the machine is not a member.
   */
  activate(joiner: Joiner): Promise<"member" | "unknown">;
  /**
   * Deletes the node object of a machine that did not become a member. Never rejects; failures are
   * logged.
   */
  withdraw(joiner: Joiner): Promise<void>;
}

/** Options of {@link createJoinService}. */
export interface JoinServiceOptions {
  readonly raft: RaftPort;
  readonly store: SwarmStore;
  readonly peers: PeerDirectory;
  readonly versions: Pick<StateVersionReconciler, "whileJoining">;
  readonly channels: Pick<ManagerChannels, "probe">;
  readonly crypto?: CryptoPort | undefined;
  readonly newId: () => string;
  readonly newRaftId: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export function createJoinService(options: JoinServiceOptions): JoinService {
  const { raft, store, peers, versions, channels, newId, newRaftId, crypto, logger } = options;
  const waitForBatch = createCallBatcher(options.clock);
  return {
    leaderElsewhere: () => {
      const { leader, id } = raft.status();
      if (leader === id) return undefined;
      const address = leader === undefined ? undefined : peers.addressOf(leader);
      if (address === undefined) {
        throw new ControlError("unavailable", "The swarm does not have a leader; try again");
      }
      return address;
    },

    register: async (request) => {
      const { role, address, stateVersion = 1, certificateRequest } = request;
      let certificate: NodeChain | undefined;
      const onCreated = (tx: Transaction, nodeId: string): void => {
        if (!crypto || certificateRequest === undefined || !securedCluster(tx)) return;
        const applicant = { type: "new", nodeId } as const;
        certificate = issueCertificate(tx, { applicant, request: certificateRequest }, crypto);
      };
      const add = (): Promise<Node> => addNode(store, request, { newId, onCreated });
      await waitForBatch();
      const isManager = role === "manager";
      const node = await (isManager ? versions.whileJoining(stateVersion, add) : add());
      const raftId = isManager ? newRaftId() : undefined;
      return { nodeId: node.id, raftId, address, stateVersion, certificate };
    },

    activate: async ({ nodeId, raftId, address, stateVersion }) => {
      if (raftId === undefined) {
        throw invalid("a worker cannot be a member of the Raft group");
      }
      await assertReachable(channels, address);
      const outcome = await versions.whileJoining(stateVersion, async () => {
        try {
          await raft.addLearner(raftId, encodeMemberContext({ nodeId, address }));
        } catch (error) {
          if (isOutcomeUnknown(error)) return "unknown";
          throw error;
        }
        const membership = { raftId, address, stateVersion };
        await recordMember(options, nodeId, membership);
        return "member";
      });
      if (outcome === "member") await promoteSoon(options, raftId);
      return outcome;
    },

    withdraw: async ({ nodeId, raftId }) => {
      // If it is a member after all, its node stays too.
      if (raftId !== undefined && isRaftMember(raft, raftId)) return;
      await withdrawNode(store, nodeId).catch((error: unknown) => {
        logger.warn(
          { nodeId, error },
          "could not delete a node that did not complete its join; remove it with `node rm --force`",
        );
      });
    },
  };
}

/**
 * Stores the membership of a node that has just joined the Raft group. A failed write is ignored,
 * because the next leader repeats it. If the node was removed meanwhile, removes its Raft member
 * and rethrows.
 */
async function recordMember(
  { raft, store }: JoinServiceOptions,
  nodeId: string,
  membership: ManagerMembership,
): Promise<void> {
  try {
    await setManagerMembership(store, nodeId, membership);
  } catch (error) {
    if (!isControlError(error) || error.code !== "not-found") return;
    // A user has removed the node meanwhile.
    await raft.removeMember(membership.raftId);
    throw error;
  }
}

/** Whether the change may still take effect; see {@link RaftPort.addLearner}. */
function isOutcomeUnknown(error: unknown): boolean {
  return error instanceof Error && "outcome" in error && error.outcome === "unknown";
}

/** Makes a learner a voter before the join is answered, if it catches up in time. */
async function promoteSoon(
  { raft, clock, logger }: JoinServiceOptions,
  raftId: number,
): Promise<void> {
  try {
    await withDeadline(clock, JOIN_PROMOTION_TIMEOUT_MS, (signal) =>
      raft.promoteMember(raftId, { signal }),
    );
  } catch (error) {
    logger.warn(
      { raftId, error },
      "a manager has joined; it counts in the quorum when it has caught up",
    );
  }
}

/**
 * Throws unless the new manager is reachable. A member that the others cannot reach would weaken
 * the quorum.
 */
async function assertReachable(
  channels: Pick<ManagerChannels, "probe">,
  address: string,
): Promise<void> {
  try {
    await channels.probe(address);
  } catch (cause) {
    const reason = messageOf(cause);
    throw invalid(
      `the managers cannot reach the joining node at ${address}: ${reason}. Choose its --advertise-addr so that they can.`,
      { cause },
    );
  }
}
