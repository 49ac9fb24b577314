import type { CallOptions, RaftNode } from "../node.ts";
import { isRaftSessionError } from "./errors.ts";
import { encodeEnvelope } from "./envelope.ts";

/** Accepts proposals: the leader's node, or your own connection to it. */
export type Proposer = Pick<RaftNode, "propose">;

/** A command of a session. It can be proposed repeatedly, on any leader, and is applied once. */
export interface SessionCommand {
  readonly sequence: number;
  /**
   * The bytes to propose, for clients that do not use a {@link RaftNode}. Pass the result to
   * {@link answered}.
   */
  readonly bytes: Uint8Array;
  /**
   * Proposes the command. Resolves to the state machine's result from the first time it was
   * applied. After an unknown outcome, call it again on any member.
   * @throws RaftNodeError like `RaftNode.propose`; RaftSessionError if the group decided not to
   *   apply it.
   */
  propose(node: Proposer, options?: CallOptions): Promise<unknown>;
  /**
   * Reports that the client has the result, so that the group can forget it. Returns the result.
   * Pass undefined to give up the command, applied or not: a command without a response prevents
   * the group from forgetting all later results.
   * @throws RaftSessionError.
   */
  answered(result: unknown): unknown;
}

/**
 * Numbers the commands of one client. Use it in one process only. It has no data that must survive
 * a restart.
 */
export interface Session {
  readonly id: number;
  /**
   * Number of commands since the first one without a response. The group keeps their results, up to
   * its limit.
   */
  readonly open: number;
  command(data: Uint8Array): SessionCommand;
  /** Ends the session, once no command is in flight. */
  end(node: Proposer, options?: CallOptions): Promise<void>;
}

/**
 * Opens a session in a group whose state machines use {@link withSessions}. After an unknown
 * outcome, open another one: an unused session is forgotten after some time.
 * @throws RaftNodeError like `RaftNode.propose`.
 */
export async function openSession(node: Proposer, options?: CallOptions): Promise<Session> {
  const { result } = await node.propose(encodeEnvelope({ type: "open" }), options);
  return new NumberedSession(Number(result));
}

/** Wraps data without a session. It is applied each time it is proposed. */
export function plainEntry(data: Uint8Array): Uint8Array {
  return encodeEnvelope({ type: "plain", data });
}

class NumberedSession implements Session {
  readonly id: number;
  #last = 0;
  /** All commands up to this sequence number have a response. */
  #answered = 0;
  readonly #answeredBeyond = new Set<number>();

  constructor(id: number) {
    this.id = id;
  }

  get open(): number {
    return this.#last - this.#answered;
  }

  command(data: Uint8Array): SessionCommand {
    const sequence = (this.#last += 1);
    const bytes = encodeEnvelope({
      type: "command",
      session: this.id,
      sequence,
      answered: this.#answered,
      data,
    });
    const answered = (result: unknown): unknown => {
      // If the session is full, the command can be applied later.
      const isOpen = isRaftSessionError(result) && result.code === "session-full";
      if (!isOpen) this.#acknowledge(sequence);
      if (isRaftSessionError(result)) throw result;
      return result;
    };
    return {
      sequence,
      bytes,
      answered,
      propose: async (node, options) => answered((await node.propose(bytes, options)).result),
    };
  }

  async end(node: Proposer, options?: CallOptions): Promise<void> {
    await node.propose(encodeEnvelope({ type: "end", session: this.id }), options);
  }

  #acknowledge(sequence: number): void {
    if (sequence > this.#answered) this.#answeredBeyond.add(sequence);
    while (this.#answeredBeyond.delete(this.#answered + 1)) this.#answered += 1;
  }
}
