import { createCertificateRequest, renewalTime } from "@waggle/swarm-identity";
import { Backoff, sleep } from "@waggle/swarm-state/internal";
import { isTransportError } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import type { Conditions } from "../../base/conditions.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import type { IdentityStore } from "../../base/identity/identity-store.ts";
import type { Credentials } from "../../base/identity/identity.ts";
import type { Logger } from "../../base/logger.ts";
import type { Ticks } from "../../base/ticks.ts";
import type { Platform, Random } from "../../base/platform.ts";
import { callAnyManager } from "../../peer/rpc/call-managers.ts";
import { WRONG_CLOCK_RENEWAL_MS_MAX } from "../limits.ts";
import type { AuthorityClient } from "./calls.ts";
import {
  parseOwnCertificate,
  describeClocks,
  isAccepted,
  isDueByClock,
  ownPeer,
  renewalReason,
} from "./own-certificate.ts";

/**
 * Time per node of the swarm over which workers spread their renewals after a root rotation: 50 a
 * second.
 */
const RENEWAL_SPREAD_MS_PER_NODE = 20;

/**
 * How often a node compares its certificate with the clock. One long timer would be wrong after the
 * clock was set.
 */
const CERTIFICATE_CHECK_MS = 10_000;
/** First delay after a failed renewal. It doubles with each failure. */
const RENEWAL_RETRY_MS_MIN = 100;
/** Longest delay after a failed renewal. */
const RENEWAL_RETRY_MS_MAX = 8_000;

const JOIN_AGAIN = "Run `docker swarm leave --force` on this node, then join again.";

/**
 * Tells users why this node gets no certificate, and what to do. Empty if another attempt may
 * succeed.
 */
function explainRefusal(error: unknown): string {
  if (codeOf(error) === "not-found") {
    return `The managers refuse this node: it was removed from the swarm. ${JOIN_AGAIN}`;
  }
  if (codeOf(error) === "failed-precondition") {
    return `The managers refuse this node: ${messageOf(error)}. ${JOIN_AGAIN}`;
  }
  if (codeOf(error) === "wrong-clock") {
    return `This node cannot renew its certificate, because ${messageOf(error)}.`;
  }
  if (!isTransportError(error)) return "";
  if (error.reason === "untrusted") {
    return (
      "This node and its managers have different root certificates. While it was down, the root was replaced as compromised," +
      ` or more than three times, or the managers created another swarm. ${JOIN_AGAIN}`
    );
  }
  if (error.reason !== "expired") return "";
  return (
    `The clock of this machine seems to be wrong: ${error.message}. Correct it, for example with` +
    " `timedatectl set-ntp true`. The node then reconnects."
  );
}

export interface CertificateRenewerOptions {
  readonly identity: IdentityStore;
  /** The manager on this node, if there is one that has the swarm's state. */
  readonly local: () => readonly AuthorityClient[];
  /** The other managers. */
  readonly remote: () => readonly AuthorityClient[];
  /** Whether this node is a manager without a leader. It may have missed changes then. */
  readonly isCutOff: () => boolean;
  readonly platform: Pick<Platform, "clock" | "random">;
  readonly ticks: Ticks;
  readonly conditions: Pick<Conditions, "set">;
  readonly logger: Logger;
  /** Ends `run`. */
  readonly signal: AbortSignal;
}

/**
 * Obtains the node certificate, and renews it when it nears expiry, or when the node's role or the
 * root CA changes.
 */
export class CertificateRenewer {
  /** Why this node gets no certificate, for users. Empty if there is no lasting reason. */
  problem = "";
  /** Whether the problem is that the managers do not know this node. */
  wasRemoved = false;
  readonly #options: CertificateRenewerOptions;
  readonly #clock: Clock;
  readonly #random: Random;
  #woken = new AbortController();
  #needsTrustRefresh = false;
  #isClockBehind = false;
  #isOverdue = false;
  /**
   * For a wrong clock: the delays between renewals, and the time of the next one by `clock.awake`.
   */
  readonly #clockBackoff = new Backoff(CERTIFICATE_CHECK_MS, WRONG_CLOCK_RENEWAL_MS_MAX);
  #pausedUntilMs = 0;

  constructor(options: CertificateRenewerOptions) {
    this.#options = options;
    this.#clock = options.platform.clock;
    this.#random = options.platform.random;
    options.signal.addEventListener("abort", () => this.check(), { once: true });
  }

  /** Checks the certificate now. */
  check(): void {
    this.#woken.abort();
  }

  /** Clears the problem. Call it when the managers have accepted this node. */
  forgetProblem(): void {
    this.problem = "";
    this.wasRemoved = false;
  }

  /**
   * Requests the current trust bundle from a manager. Call it after a manager has refused this
   * node.
   */
  refreshTrust(): void {
    this.#needsTrustRefresh = true;
    this.check();
  }

  /** Runs the renewal loop until `signal` is aborted. Never rejects. */
  async run(): Promise<void> {
    const { signal, logger, isCutOff, ticks } = this.#options;
    const backoff = new Backoff(RENEWAL_RETRY_MS_MIN, RENEWAL_RETRY_MS_MAX);
    while (!signal.aborted) {
      this.#woken = new AbortController();
      try {
        await this.#round();
        this.forgetProblem();
        this.#clearOverdue();
        backoff.reset();
        await sleep(ticks, CERTIFICATE_CHECK_MS, this.#woken.signal);
        this.#needsTrustRefresh ||= !this.#woken.signal.aborted && isCutOff();
      } catch (error) {
        const problem = explainRefusal(error);
        if (problem !== "" && this.problem === "") logger.error(problem);
        else logger.debug("certificate not renewed yet", { error: messageOf(error) });
        this.problem = problem;
        this.wasRemoved = codeOf(error) === "not-found";
        this.#reportIfOverdue(error);
        await sleep(this.#clock, backoff.next() * (0.5 + this.#random.next() / 2), signal);
      }
    }
    this.#clearOverdue();
  }

  /** Reports a failed renewal as a condition, once the usual period for renewals has passed. */
  #reportIfOverdue(error: unknown): void {
    const { credentials } = this.#options.identity.current;
    if (this.#isOverdue || credentials === undefined || credentials.isProvisional) return;
    const certificate = parseOwnCertificate(credentials);
    if (this.#clock.now() <= renewalTime(certificate, 1)) return;
    this.#isOverdue = true;
    const message =
      `its certificate expires at ${new Date(certificate.notAfterMs).toISOString()}, and the renewal fails: ${messageOf(error)}.` +
      " Run `swarm-node doctor` on that machine";
    this.#options.conditions.set("certificate", [{ kind: "certificate", message }]);
  }

  #clearOverdue(): void {
    if (this.#isOverdue) this.#options.conditions.set("certificate", []);
    this.#isOverdue = false;
  }

  async #round(): Promise<void> {
    const needsRefresh = this.#needsTrustRefresh;
    this.#needsTrustRefresh = false;
    const { identity, remote, signal } = this.#options;
    if (identity.current.credentials === undefined) {
      const { trust, manager } = identity.current;
      if (trust !== undefined || (needsRefresh && manager === undefined)) {
        await this.#renew("first");
      }
      return;
    }
    // First, because other managers may wait for this one to have a valid certificate.
    await this.#getProvisional();
    if ((needsRefresh || this.problem !== "") && remote().length > 0) {
      identity.adoptTrust((await callAnyManager(remote(), (other) => other.refresh({}))).trust);
      await this.#getProvisional();
    }
    const { credentials, trust } = identity.current;
    this.#warnIfBehind(credentials);
    const reason = trust && renewalReason(credentials, trust, this.#clock.now());
    const isPaused =
      reason === "time" && this.#canWait() && this.#clock.awake() < this.#pausedUntilMs;
    if (reason !== undefined && !isPaused) await this.#renew(reason);
    // Each failed connection requests another refresh of the trust bundle, so wait between them.
    else if (needsRefresh) await sleep(this.#clock, 10 * RENEWAL_RETRY_MS_MIN, signal);
  }

  /**
   * Obtains a provisional certificate, which breaks a deadlock: renewal needs a leader, and an
   * election needs valid certificates.
   */
  async #getProvisional(): Promise<void> {
    const { identity, local, remote, logger } = this.#options;
    const { credentials, trust, manager } = identity.current;
    if (manager === undefined || credentials === undefined || trust === undefined) return;
    if (
      ownPeer(identity.current, this.#clock.now())?.role !== "manager" ||
      isAccepted(credentials.chain, trust, this.#clock.now())
    ) {
      return;
    }
    const { request, key } = createCertificateRequest(credentials.key, this.#random);
    const { certificate } = await callAnyManager(
      [...local(), ...remote()],
      (authority) => authority.refresh({ request }),
      (answer) => {
        identity.adoptTrust(answer.trust);
        return isAccepted(
          answer.certificate?.chain ?? "",
          identity.current.trust ?? trust,
          this.#clock.now(),
        );
      },
    );
    if (certificate === undefined) return;
    void identity.update({ credentials: { ...certificate, key, isProvisional: true } });
    logger.info("the certificate was outdated; using a provisional one until there is a leader");
  }

  async #renew(reason: "first" | "role" | "root" | "time"): Promise<void> {
    const { identity, local, remote, logger, signal } = this.#options;
    const { nodeId, nextKey, manager, trust } = identity.current;
    const isWithAllOthers = reason === "first" || reason === "root";
    if (isWithAllOthers && manager === undefined && nextKey === undefined && this.#canWait()) {
      await sleep(
        this.#clock,
        this.#random.next() * (trust?.swarmSize ?? 0) * RENEWAL_SPREAD_MS_PER_NODE,
        signal,
      );
    }
    signal.throwIfAborted();
    const { request, key } = createCertificateRequest(nextKey, this.#random);
    await identity.update({ nextKey: key });
    // A manager requests its first certificate only from itself, because the others cannot
    // authenticate it yet.
    const managers = [...local(), ...(reason === "first" && manager !== undefined ? [] : remote())];
    const known = identity.current.trust;
    const answer = await callAnyManager(managers, (each) => each.issue({ nodeId, request }));
    if (answer.certificate === undefined) throw new TypeError("the answer has no certificate");
    const credentials = { ...answer.certificate, key, isProvisional: false };
    if (parseOwnCertificate(credentials).notAfterMs < this.#clock.now()) {
      throw new NodeError("wrong-clock", describeClocks(credentials, this.#clock.now()));
    }
    // The session may have brought later changes meanwhile.
    identity.adoptTrust(answer.trust, { isLatest: identity.current.trust === known });
    await identity.update({ credentials, nextKey: undefined });
    logger.info("new certificate", { reason });
    this.#checkClock(credentials);
  }

  /** Whether the managers still accept this node as it is. */
  #canWait(): boolean {
    const { credentials, trust } = this.#options.identity.current;
    if (trust === undefined) return false;
    return credentials === undefined
      ? trust.upgradeStage === "issuing"
      : isAccepted(credentials.chain, trust, this.#clock.now());
  }

  /**
   * Backs off if a new certificate is already due for renewal: a clock is wrong then, and renewing
   * again would not help.
   */
  #checkClock(credentials: Credentials): void {
    if (!isDueByClock(credentials, this.#clock.now())) {
      this.#clockBackoff.reset();
      this.#pausedUntilMs = 0;
      return;
    }
    this.#pausedUntilMs = this.#clock.awake() + this.#clockBackoff.next();
    this.#options.logger.warn(describeClocks(credentials, this.#clock.now()));
  }

  #warnIfBehind(credentials: Credentials): void {
    const isBehind = this.#clock.now() < parseOwnCertificate(credentials).notBeforeMs;
    if (isBehind && !this.#isClockBehind) {
      this.#options.logger.warn(describeClocks(credentials, this.#clock.now()));
    }
    this.#isClockBehind = isBehind;
  }
}
