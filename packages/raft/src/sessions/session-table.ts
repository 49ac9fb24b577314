import type { Envelope } from "./envelope.ts";
import type { RaftSessionErrorCode } from "./errors.ts";

/**
 * Limits of a session table. They must be the same on every member, or their states would differ.
 */
export interface SessionLimits {
  readonly sessionsMax: number;
  readonly resultsPerSessionMax: number;
}

/** What to do with a command. */
export type CommandDecision =
  | { readonly type: "apply" }
  /** It was already applied. `result` is JSON. */
  | { readonly type: "answer"; readonly result: string }
  | { readonly type: "refuse"; readonly code: RaftSessionErrorCode };

interface Session {
  /**
   * The client has acknowledged the results of all commands up to this sequence number, so they are
   * discarded.
   */
  answered: number;
  /**
   * Results that the client has not acknowledged yet, by sequence. Stored as JSON, so that callers
   * cannot modify them.
   */
  readonly results: Map<number, string>;
}

/** A session in a snapshot. */
export interface SavedSession {
  readonly id: number;
  readonly answered: number;
  readonly results: readonly (readonly [sequence: number, result: string])[];
}

const NO_RESULT_YET = "null";

/**
 * All open sessions, least recently used first (a Map keeps the insertion order). Only log entries
 * change it.
 */
export class SessionTable {
  readonly #limits: SessionLimits;
  readonly #sessions = new Map<number, Session>();

  constructor(limits: SessionLimits) {
    this.#limits = limits;
  }

  /** Opens a session. Its id is the index of the entry. */
  open(id: number): void {
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size < this.#limits.sessionsMax) break;
      this.#sessions.delete(oldest);
    }
    this.#sessions.set(id, { answered: 0, results: new Map() });
  }

  end(id: number): void {
    this.#sessions.delete(id);
  }

  admit(command: Extract<Envelope, { readonly type: "command" }>): CommandDecision {
    const session = this.#sessions.get(command.session);
    if (session === undefined) return { type: "refuse", code: "session-expired" };
    this.#sessions.delete(command.session);
    this.#sessions.set(command.session, session);
    discardAcknowledged(session, command.answered);
    const { answered, results } = session;
    const result = results.get(command.sequence);
    if (result !== undefined) return { type: "answer", result };
    if (command.sequence <= answered) return { type: "refuse", code: "result-discarded" };
    if (results.size >= this.#limits.resultsPerSessionMax) {
      return { type: "refuse", code: "session-full" };
    }
    // Reserve a result slot now, because later commands in the batch are checked against the limit
    // before this result exists.
    results.set(command.sequence, NO_RESULT_YET);
    return { type: "apply" };
  }

  /**
   * Stores the result of an applied command, unless the client acknowledged it or its session ended
   * meanwhile.
   */
  storeResult(
    { session: id, sequence }: { session: number; sequence: number },
    result: string,
  ): void {
    const session = this.#sessions.get(id);
    if (session?.results.has(sequence) === true) session.results.set(sequence, result);
  }

  save(): readonly SavedSession[] {
    return [...this.#sessions].map(([id, { answered, results }]) => ({
      id,
      answered,
      results: [...results],
    }));
  }

  load(saved: readonly SavedSession[]): void {
    this.#sessions.clear();
    for (const { id, answered, results } of saved) {
      this.#sessions.set(id, { answered, results: new Map(results) });
    }
  }
}

function discardAcknowledged(session: Session, answered: number): void {
  if (answered <= session.answered) return;
  session.answered = answered;
  for (const sequence of session.results.keys()) {
    if (sequence <= answered) session.results.delete(sequence);
  }
}
