import type { NodeId } from "@waggle/raft-core";
import { FORWARD_PROTOCOL, type PeerConnection } from "./connection.ts";
import { dialPeer, firstFrame, type LinkDependencies } from "./peer-link.ts";
import { PROPOSAL_BYTES_MAX } from "../limits.ts";
import { encodeMessages, getU64, malformed, setU64, splitFrame, viewOf } from "./frames.ts";

/**
 * Frames of `raft-forward/1`, after the hello frame. All numbers are little-endian.
 *
 * ```
 * ready     u8 1                                 to the dialer, which sends no proposal before it
 * request   (u32 length, bytes), repeated        the first part is u64 term, u64 id; the others are proposals, whose
 *                                                ids count up from that one
 * answer    u8 code, u64 id, u64 index           to the dialer, one for each proposal; code 1: appended at that index
 *                                                in the term of the request,
 *                                                2: not-leader, 3: overloaded
 * ```
 */
export interface ForwardRequest {
  /** The leader accepts the proposals only in this term. */
  readonly term: number;
  readonly firstId: number;
  readonly proposals: readonly Uint8Array[];
}

/** The index at which the leader appended a proposal, or why it did not and never will. */
export type ForwardResponse = number | "not-leader" | "overloaded";

/** Passes a proposal to the leader's log, and calls `onAnswer` once. */
export type ProposalHandler = (
  data: Uint8Array,
  term: number,
  onAnswer: (response: ForwardResponse) => void,
) => void;

const READY = 1;
const HEADER_BYTES = 16;
const RESPONSE_BYTES = 17;
const APPENDED = 1;
const NOT_LEADER = 2;
const OVERLOADED = 3;

/**
 * Serves a proposal-forwarding connection on the leader.
 * @throws RaftNodeError `protocol`; errors of the connection.
 */
export async function serveForwarding(
  connection: PeerConnection,
  frames: AsyncIterator<Uint8Array>,
  offer: ProposalHandler,
): Promise<void> {
  await connection.send(Uint8Array.of(READY));
  for (let next = await frames.next(); next.done !== true; next = await frames.next()) {
    const { term, firstId, proposals } = decodeRequest(next.value);
    for (const [at, data] of proposals.entries()) {
      offer(data, term, (response) => {
        connection.send(encodeResponse(firstId + at, response)).catch(() => connection.destroy());
      });
    }
  }
}

/** Dependencies of a {@link ForwardLink}. */
export interface ForwardLinkDependencies extends Pick<LinkDependencies, "options" | "reports"> {
  readonly onReady: () => void;
  readonly onAnswer: (id: number, response: ForwardResponse) => void;
}

/** A connection for forwarding proposals to a leader. It never reconnects or retries. */
export class ForwardLink {
  readonly #deps: ForwardLinkDependencies;
  readonly #stop = new AbortController();
  #connection: PeerConnection | undefined;
  #isReady = false;
  #failure: { readonly cause: unknown; readonly atMs: number } | undefined;

  constructor(leader: NodeId, deps: ForwardLinkDependencies) {
    this.#deps = deps;
    this.#run(leader).catch((cause: unknown) => {
      this.#failure = { cause, atMs: deps.options.clock.now() };
      this.destroy();
    });
  }

  /**
   * Whether the leader understands the protocol, and the previous request was passed to the
   * network.
   */
  get isReady(): boolean {
    return this.#isReady && !this.#stop.signal.aborted;
  }

  /** Why and when the connection ended. */
  get failure(): { readonly cause: unknown; readonly atMs: number } | undefined {
    return this.#failure;
  }

  send(request: ForwardRequest): void {
    this.#isReady = false;
    this.#connection?.send(encodeRequest(request)).then(
      () => this.#becomeReady(),
      () => this.destroy(),
    );
  }

  destroy(): void {
    this.#stop.abort();
    this.#connection?.destroy();
  }

  #becomeReady(): void {
    this.#isReady = true;
    this.#deps.onReady();
  }

  async #run(leader: NodeId): Promise<never> {
    const stop = this.#stop.signal;
    const connection = await dialPeer(this.#deps, leader, { protocol: FORWARD_PROTOCOL, stop });
    this.#connection = connection;
    stop.throwIfAborted();
    const frames = connection.frames[Symbol.asyncIterator]();
    const first = await firstFrame(connection, frames, this.#deps.options.clock);
    if (first.done === true || first.value[0] !== READY) throw malformed("expected a ready frame");
    this.#becomeReady();
    for (;;) {
      const next = await frames.next();
      if (next.done === true) throw new Error("the leader closed the connection");
      this.#deps.onAnswer(...decodeResponse(next.value));
    }
  }
}

function encodeRequest({ term, firstId, proposals }: ForwardRequest): Uint8Array {
  const header = new Uint8Array(HEADER_BYTES);
  setU64(viewOf(header), 0, term);
  setU64(viewOf(header), 8, firstId);
  return encodeMessages([header, ...proposals]);
}

function decodeRequest(frame: Uint8Array): ForwardRequest {
  const [header, ...proposals] = splitFrame(frame);
  const isValid = ({ byteLength }: Uint8Array): boolean =>
    byteLength > 0 && byteLength <= PROPOSAL_BYTES_MAX;
  if (header?.byteLength !== HEADER_BYTES || !proposals.every(isValid)) {
    throw malformed("invalid forwarded proposal");
  }
  return { term: getU64(viewOf(header), 0), firstId: getU64(viewOf(header), 8), proposals };
}

function encodeResponse(id: number, response: ForwardResponse): Uint8Array {
  const frame = new Uint8Array(RESPONSE_BYTES);
  const isAppended = typeof response === "number";
  frame[0] = isAppended ? APPENDED : response === "overloaded" ? OVERLOADED : NOT_LEADER;
  setU64(viewOf(frame), 1, id);
  if (isAppended) setU64(viewOf(frame), 9, response);
  return frame;
}

function decodeResponse(frame: Uint8Array): readonly [id: number, answer: ForwardResponse] {
  if (frame.byteLength === RESPONSE_BYTES) {
    const id = getU64(viewOf(frame), 1);
    if (frame[0] === APPENDED) return [id, getU64(viewOf(frame), 9)];
    if (frame[0] === NOT_LEADER) return [id, "not-leader"];
    if (frame[0] === OVERLOADED) return [id, "overloaded"];
  }
  throw malformed("invalid answer to a forwarded proposal");
}
