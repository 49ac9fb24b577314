import type { Trust } from "@waggle/swarm-state";
import type { Client, Handlers, RequestOf } from "@waggle/swarm-state/calls";
import {
  ControlError,
  controlErrorOf,
  invalid,
  isControlError,
  throwAsControlError,
} from "../errors.ts";
import type { CertificateCalls, Grant, Promotion } from "./certificate-calls.ts";
import { setManagerMembership } from "./joining.ts";
import type { Logger } from "../logger.ts";
import type { JoinService } from "./join-service.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import {
  type CertificateRequester,
  issueCertificate,
  issueProvisional,
  keyNotAccepted,
  type NodeChain,
  requireMember,
} from "../authority/issue.ts";
import { isKeyOfNode, type ProvenKey } from "../authority/node-key.ts";
import { trustOf } from "../authority/node-trust.ts";
import { isRaftMember } from "./raft-membership.ts";
import { retireMember, type RetireMemberOptions } from "./retire-member.ts";

/**
 * The swarm's certificate authority, as nodes use it. Works on every manager. Requests are PKCS#10
 * as PEM.
 * @throws ControlError on every asynchronous method: `not-found` if the node was removed,
 *   `failed-precondition` if the key is not the node's. After other errors, repeat the call.
 */
export interface CertificateService {
  /**
   * The trust of a node by this manager's state, with the secrets of its role. `undefined` without
   * an authority.
   */
  trustOf(nodeId: string): Trust | undefined;
  /** Returns a certificate for the key in `request`, after the leader has recorded that key. */
  issue(applicant: CertificateRequester, request: string): Promise<Grant>;
  /**
   * Returns the node's trust; needs no leader. With a request for its current key, a manager also
   * gets a provisional certificate. Pass one only if the certificate of `key` has the role manager.
   */
  refresh(key: ProvenKey, request: string | undefined): Promise<Grant>;
  /** Adds a promoted node to the Raft group. Does nothing if it is a member. */
  completePromotion(key: ProvenKey, promotion: Promotion): Promise<void>;
  /**
   * Removes a manager that has lost its log from the Raft group. It keeps its role, and can then
   * complete a promotion with a new Raft id. Refused while its member still responds. Does nothing
   * if it is no member.
   */
  retireMember(key: ProvenKey): Promise<Grant>;
}

/** Options of {@link Certificates}. */
export interface CertificatesOptions extends RetireMemberOptions {
  readonly crypto?: CryptoPort | undefined;
  readonly joins: Pick<JoinService, "activate">;
  readonly barrier: () => Promise<void>;
  readonly leader: Client<CertificateCalls>;
  readonly logger: Logger;
}

/** Implements {@link CertificateService}, and the calls to the leader that it makes. */
export class Certificates implements CertificateService {
  readonly #options: CertificatesOptions;
  readonly #promoting = new Set<string>();

  constructor(options: CertificatesOptions) {
    this.#options = options;
  }

  trustOf(nodeId: string): Trust | undefined {
    return trustOf(this.#options.store.view(), nodeId, { isProven: true });
  }

  issue(applicant: CertificateRequester, request: string): Promise<Grant> {
    return this.#options.leader.issueCertificate({ applicant, request });
  }

  async refresh(key: ProvenKey, request: string | undefined): Promise<Grant> {
    await this.#assertKey(key);
    if (request === undefined) return this.#grant(key.nodeId, undefined);
    const view = this.#options.store.view();
    return this.#grant(key.nodeId, issueProvisional(view, { key, request }, this.#crypto()));
  }

  async completePromotion(key: ProvenKey, promotion: Promotion): Promise<void> {
    await this.#assertKey(key);
    await this.#options.leader.completePromotion({ ...promotion, nodeId: key.nodeId });
  }

  async retireMember(key: ProvenKey): Promise<Grant> {
    await this.#assertKey(key);
    return this.#options.leader.retireMember({ nodeId: key.nodeId });
  }

  /** Runs the calls on the leader. */
  readonly handlers: Handlers<CertificateCalls> = {
    issueCertificate: (params) => this.#issueHere(params),
    completePromotion: (joiner) => this.#promoteHere(joiner),
    retireMember: ({ nodeId }) => this.#retireHere(nodeId),
  };

  async #issueHere(params: RequestOf<CertificateCalls["issueCertificate"]>): Promise<Grant> {
    const { store, logger } = this.#options;
    const { nodeId } = params.applicant;
    try {
      const certificate = await store.update((tx) => issueCertificate(tx, params, this.#crypto()));
      return this.#grant(nodeId, certificate);
    } catch (error) {
      if (isControlError(error) && error.code === "failed-precondition") {
        logger.warn(
          { nodeId, error },
          "certificate refused: two machines may use this node's identity",
        );
      }
      throw controlErrorOf(error);
    }
  }

  async #promoteHere(joiner: Promotion & { readonly nodeId: string }): Promise<void> {
    const { store, joins, raft } = this.#options;
    const { nodeId, raftId, address, stateVersion } = joiner;
    const { spec, manager } = requireMember(store.view(), nodeId);
    if (manager !== undefined || this.#promoting.has(nodeId)) return;
    if (spec.role !== "manager") {
      throw invalid(`node ${nodeId} was not promoted`);
    }
    this.#promoting.add(nodeId);
    // An earlier attempt may have added the member without recording it.
    const added = isRaftMember(raft, raftId)
      ? setManagerMembership(store, nodeId, { raftId, address, stateVersion })
      : joins.activate(joiner);
    await added.finally(() => this.#promoting.delete(nodeId));
  }

  async #retireHere(nodeId: string): Promise<Grant> {
    const { logger } = this.#options;
    await retireMember(this.#options, nodeId).catch(throwAsControlError);
    const grant = this.#grant(nodeId, undefined);
    // Warn only for a manager. A demoted node also makes this call if its local state was behind.
    if (grant.trust.role === "manager") {
      logger.warn({ nodeId }, "a manager has lost its log; it rejoins as a new member");
    }
    return grant;
  }

  /** Refuses a key only after a read barrier, because this manager may be behind. */
  async #assertKey(key: ProvenKey): Promise<void> {
    const { store, barrier } = this.#options;
    if (isKeyOfNode(store.view(), key)) return;
    await barrier();
    if (!isKeyOfNode(store.view(), key)) {
      throw keyNotAccepted(requireMember(store.view(), key.nodeId));
    }
  }

  #grant(nodeId: string, certificate: NodeChain | undefined): Grant {
    const trust = this.trustOf(nodeId);
    if (trust !== undefined) return { trust, certificate };
    throw new ControlError("not-found", `node ${nodeId} was removed from the swarm`);
  }

  #crypto(): CryptoPort {
    const { crypto } = this.#options;
    if (crypto !== undefined) return crypto;
    throw new ControlError("unimplemented", "this manager was created without the option `crypto`");
  }
}
