import { EngineApiError } from "@waggle/engine-api";
import { type Caller, ROLES, type SwarmStore, type View } from "@waggle/swarm-state";
import { isStackUser, type PeriodicWork, runPeriodically } from "@waggle/swarm-state/internal";
import { type Clock, withUnrefTimers } from "../../base/clock.ts";
import type { Logger } from "../../base/logger.ts";
import { SESSIONS_PER_USER_MAX } from "./limits.ts";

/**
 * Time for a quorum to confirm that a manager's users are up to date. Then requests are refused,
 * and streams are closed.
 */
const CONFIRM_TIMEOUT_MS = 5_000;

/** Interval at which a manager with connected users confirms that it still has a quorum. */
export const CONFIRM_INTERVAL_MS = 1_000;

/** A client's verified credential. It is valid for as long as the user has the key. */
export interface Credential {
  readonly userId: string;
  readonly keyHash: string;
}

/** The manager whose users are checked. */
export interface SessionSource {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  /** Whether the store has all changes that were acknowledged before the call. */
  hasQuorum(timeoutMs: number): Promise<boolean>;
}

interface Session extends Credential {
  caller: Caller;
  readonly close: (isRevoked: boolean) => void;
}

export const UNKNOWN_KEY =
  "this swarm does not know your key: the user was removed, or its keys were revoked. Nothing changed. Ask an administrator for an invitation";

const NO_QUORUM =
  "this manager cannot reach a majority of the managers, so it cannot check users. Nothing changed. Try again, or use another manager";

/**
 * Looks up the user of each request, and closes a user's connections when the user loses a
 * permission. A manager without a quorum may have missed a removal, so it serves no user.
 */
export class UserSessions {
  readonly #manager: SessionSource;
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #logger: Logger;
  readonly #open = new Set<Session>();
  readonly #unsubscribe: () => void;
  #quorumChecks: PeriodicWork | undefined;

  constructor(manager: SessionSource, clock: Pick<Clock, "setTimer">, logger: Logger) {
    this.#manager = manager;
    this.#clock = withUnrefTimers(clock);
    this.#logger = logger;
    this.#unsubscribe = manager.store.subscribe(({ changes, restored }) => {
      if (restored || changes.some(({ object }) => object.kind === "user")) this.#recheck();
    });
  }

  /** Resolves to a state that has every acknowledged change. @throws EngineApiError 503 */
  async confirmedView(): Promise<View> {
    if (!(await this.#isConfirmed())) throw new EngineApiError(503, NO_QUORUM);
    return this.#manager.store.view();
  }

  /**
   * Resolves a credential to its user, after confirming the quorum.
   * @throws EngineApiError 401, 503
   */
  async resolveCaller(credential: Credential): Promise<Caller> {
    return requireCaller(await this.confirmedView(), credential);
  }

  /**
   * Calls `close` when the user loses a right, or the quorum is lost. Its argument says whether
   * the credential has ended. Returns a cancel function.
   * @throws EngineApiError 401, 429
   */
  open(credential: Credential, close: Session["close"]): () => void {
    const caller = requireCaller(this.#manager.store.view(), credential);
    const own = [...this.#open].filter(({ userId }) => userId === credential.userId);
    if (own.length >= SESSIONS_PER_USER_MAX) {
      throw new EngineApiError(
        429,
        `user ${caller.name} already has ${SESSIONS_PER_USER_MAX} connections to this manager. Nothing changed. Close some`,
      );
    }
    const session = { ...credential, caller, close };
    this.#open.add(session);
    this.#quorumChecks ??= this.#watchQuorum();
    return () => void this.#open.delete(session);
  }

  close(): void {
    this.#unsubscribe();
    this.#endAll();
  }

  #isConfirmed(): Promise<boolean> {
    return this.#manager.hasQuorum(CONFIRM_TIMEOUT_MS).catch(() => false);
  }

  /** Confirms the quorum until no session is open. */
  #watchQuorum(): PeriodicWork {
    const context = { clock: this.#clock, logger: this.#logger };
    return runPeriodically(context, "confirm the quorum", CONFIRM_INTERVAL_MS, async ({ stop }) => {
      if (this.#open.size > 0 && !(await this.#isConfirmed())) this.#endAll();
      if (this.#open.size > 0) return;
      stop();
      this.#quorumChecks = undefined;
    });
  }

  #recheck(): void {
    const view = this.#manager.store.view();
    for (const session of this.#open) {
      const caller = findCaller(view, session);
      if (caller !== undefined && hasAllRightsOf(caller, session.caller)) session.caller = caller;
      else this.#end(session, caller === undefined);
    }
  }

  #endAll(): void {
    for (const session of this.#open) this.#end(session);
  }

  #end(session: Session, isRevoked = false): void {
    this.#open.delete(session);
    session.close(isRevoked);
  }
}

function findCaller(view: View, { userId, keyHash }: Credential): Caller | undefined {
  const user = view.get("user", userId);
  if (user?.keys.some((key) => key.keyHash === keyHash) !== true) return undefined;
  return { name: user.name, role: user.role, stacks: user.stacks };
}

function requireCaller(view: View, credential: Credential): Caller {
  const caller = findCaller(view, credential);
  if (caller === undefined) throw new EngineApiError(401, UNKNOWN_KEY);
  return caller;
}

function hasAllRightsOf(caller: Caller, other: Caller): boolean {
  if (ROLES.indexOf(caller.role) < ROLES.indexOf(other.role)) return false;
  if (!isStackUser(caller)) return true;
  return isStackUser(other) && other.stacks.every((stack) => caller.stacks.includes(stack));
}
