import type { SwarmStore, Trust } from "@waggle/swarm-state";
import {
  integer,
  number,
  oneOf,
  optional,
  record,
  text,
  variants,
} from "@waggle/swarm-state/schema";
import { ControlError, controlErrorOf, isControlError } from "../errors.ts";
import { readParameters, requestId } from "../requests.ts";
import { setManagerMembership } from "./joining.ts";
import type { Logger } from "../logger.ts";
import type { JoinService } from "./join-service.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import {
  type Applicant,
  issueCertificate,
  issueProvisional,
  keyNotAccepted,
  type NodeChain,
  requireMember,
} from "../authority/issue.ts";
import { PEM_LENGTH_MAX } from "../authority/limits.ts";
import { isKeyOfNode, type ProvenKey } from "../authority/node-key.ts";
import { trustOf } from "../authority/trust-of.ts";

/** What a node gets from the authority. */
export interface Grant {
  readonly trust: Trust;
  readonly certificate?: NodeChain | undefined;
}

/** A promoted node whose Raft member has started. */
export interface Promotion {
  readonly raftId: number;
  readonly address: string;
  readonly stateVersion: number;
}

/**
 * The swarm's authority, as nodes use it. Works on every manager. Requests are PKCS#10 as PEM.
 * @throws ControlError on every asynchronous method: `not-found` if the node was removed, `failed-precondition` if the key is not
 * the node's. After other errors, repeat the call.
 */
export interface CertificateService {
  /** The trust of a node by this manager's state, with the secrets of its role. `undefined` without an authority. */
  trustOf(nodeId: string): Trust | undefined;
  /** Returns a certificate for the key in `request`, after the leader has recorded that key. */
  issue(applicant: Applicant, request: string): Promise<Grant>;
  /**
   * Returns the node's trust; needs no leader. With a request for its present key, a manager also gets a provisional
   * certificate. Pass one only if the certificate of `key` has the role manager.
   */
  refresh(key: ProvenKey, request: string | undefined): Promise<Grant>;
  /** Adds a promoted node to the Raft group. Does nothing if it is a member. */
  completePromotion(key: ProvenKey, promotion: Promotion): Promise<void>;
  /**
   * Removes a manager that has lost its log from the Raft group. It keeps its role, and can then complete a promotion with
   * a new Raft id. Refused while its member still answers. Does nothing if it is no member.
   */
  retireMember?(key: ProvenKey): Promise<Grant>;
}

/** Options of {@link Certificates}. */
export interface CertificatesOptions {
  readonly store: SwarmStore;
  readonly crypto: CryptoPort | undefined;
  readonly joins: Pick<JoinService, "activate">;
  readonly isRaftMember: (raftId: number) => boolean;
  readonly retireMember: (nodeId: string) => Promise<void>;
  readonly barrier: () => Promise<void>;
  readonly callLeader: (method: string, params: unknown) => Promise<unknown>;
  readonly logger: Logger;
}

const ISSUE_CALL = "issueCertificate";
const PROMOTION_CALL = "completePromotion";
const RETIRE_CALL = "retireMember";

const issueSchema = record<{ readonly applicant: Applicant; readonly request: string }>({
  applicant: variants<Applicant, "type">("type", {
    member: {
      schema: record({
        type: oneOf(["member"]),
        nodeId: requestId,
        keyHash: text(64),
        notBeforeMs: optional(number()),
      }),
    },
    new: { schema: record({ type: oneOf(["new"]), nodeId: requestId }) },
    "shared-secret": { schema: record({ type: oneOf(["shared-secret"]), nodeId: requestId }) },
  }),
  request: text(PEM_LENGTH_MAX),
});

const promotionSchema = record<Promotion & { readonly nodeId: string }>({
  nodeId: requestId,
  raftId: integer(1),
  address: text(300),
  stateVersion: integer(1),
});

const retireSchema = record<{ readonly nodeId: string }>({ nodeId: requestId });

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

  async issue(applicant: Applicant, request: string): Promise<Grant> {
    return (await this.#options.callLeader(ISSUE_CALL, { applicant, request })) as Grant;
  }

  async refresh(key: ProvenKey, request: string | undefined): Promise<Grant> {
    await this.#assertKey(key);
    if (request === undefined) return this.#grant(key.nodeId, undefined);
    const view = this.#options.store.view();
    return this.#grant(key.nodeId, issueProvisional(view, { key, request }, this.#crypto()));
  }

  async completePromotion(key: ProvenKey, promotion: Promotion): Promise<void> {
    await this.#assertKey(key);
    await this.#options.callLeader(PROMOTION_CALL, { ...promotion, nodeId: key.nodeId });
  }

  async retireMember(key: ProvenKey): Promise<Grant> {
    await this.#assertKey(key);
    return (await this.#options.callLeader(RETIRE_CALL, { nodeId: key.nodeId })) as Grant;
  }

  /** Handles a call on the leader. `undefined` if the method belongs to another service. */
  answer(method: string, params: unknown): Promise<unknown> | undefined {
    if (method === ISSUE_CALL) return this.#issueHere(params);
    if (method === RETIRE_CALL) return this.#retireHere(params);
    return method === PROMOTION_CALL ? this.#promoteHere(params) : undefined;
  }

  async #issueHere(params: unknown): Promise<Grant> {
    const { store, logger } = this.#options;
    const asked = readParameters(issueSchema, ISSUE_CALL, params);
    const { nodeId } = asked.applicant;
    try {
      const certificate = await store.update((tx) => issueCertificate(tx, asked, this.#crypto()));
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

  async #promoteHere(params: unknown): Promise<void> {
    const { store, joins, isRaftMember } = this.#options;
    const joiner = readParameters(promotionSchema, PROMOTION_CALL, params);
    const { nodeId, ...membership } = joiner;
    const { spec, manager } = requireMember(store.view(), nodeId);
    if (manager !== undefined || this.#promoting.has(nodeId)) return;
    if (spec.role !== "manager") {
      throw new ControlError("invalid-argument", `node ${nodeId} was not promoted`);
    }
    this.#promoting.add(nodeId);
    // An earlier attempt may have added the member without recording it.
    const added = isRaftMember(joiner.raftId)
      ? setManagerMembership(store, nodeId, membership)
      : joins.activate(joiner);
    await added.finally(() => this.#promoting.delete(nodeId));
  }

  async #retireHere(params: unknown): Promise<Grant> {
    const { nodeId } = readParameters(retireSchema, RETIRE_CALL, params);
    await this.#options.retireMember(nodeId).catch((error: unknown) => {
      throw controlErrorOf(error);
    });
    this.#options.logger.warn({ nodeId }, "a manager has lost its log; it rejoins as a new member");
    return this.#grant(nodeId, undefined);
  }

  /** Refuses a key only after a read barrier, because this manager may be behind. */
  async #assertKey(key: ProvenKey): Promise<void> {
    const { store, barrier } = this.#options;
    if (isKeyOfNode(store.view(), key)) return;
    await barrier();
    if (!isKeyOfNode(store.view(), key))
      throw keyNotAccepted(requireMember(store.view(), key.nodeId));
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
