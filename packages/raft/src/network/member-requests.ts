import type { ConfState, NodeId } from "@waggle/raft-core";
import { checkId, copyBytes } from "../arguments.ts";
import { isRaftNodeError, RaftNodeError } from "../errors.ts";
import { decodeJson, encodeJson } from "../internal/json.ts";
import { MEMBER_CONTEXT_BYTES_MAX } from "../limits.ts";
import type { PeerConnection } from "./connection.ts";
import { encodeMessages, type Frames, malformed, splitFrame } from "./frames.ts";

/** A membership change call. */
export type MemberCall = { readonly id: NodeId; readonly context: Uint8Array } & (
  | { readonly type: "add" | "add-learner" | "promote" | "demote" | "remove" }
  | { readonly type: "replace"; readonly old: NodeId }
);

/**
 * A connection of `raft-members/1` carries one call. Closing the connection aborts the call. Frames
 * after the hello frame:
 *
 * ```
 * ready     u8 1                         to the dialer, which sends no request before it
 * request   (u32 length, bytes), twice   the request as JSON, without its context; the context
 * answer    JSON                         to the dialer: the result, or { error }
 * ```
 */
export type MemberRequest = MemberCall & {
  /** The leader accepts the call only in this term. */
  readonly term: number;
};

/** The members after a call, as of an entry. */
export interface MemberResult {
  readonly confState: ConfState;
  readonly index: number;
}

/** Runs a request on the leader. */
export type MemberService = (request: MemberRequest, signal: AbortSignal) => Promise<MemberResult>;

type MemberResponse =
  | MemberResult
  | {
      readonly error: Pick<
        RaftNodeError,
        "code" | "message" | "outcome" | "leader" | "place" | "progress"
      >;
    };

/** Checks a call of a user or a peer, and copies it. @throws RaftNodeError `invalid-argument`. */
export function checkedCall<C extends MemberCall>(call: C): C {
  checkId("the id", call.id);
  if (call.type === "replace") checkId("the old id", call.old);
  return { ...call, context: copyBytes("the context", call.context, 0, MEMBER_CONTEXT_BYTES_MAX) };
}

/**
 * Serves a forwarded membership change on the leader. Throws if the request is invalid or the
 * connection breaks.
 */
export async function serveMemberRequest(
  connection: PeerConnection,
  nextFrame: () => Promise<IteratorResult<Uint8Array>>,
  serve: MemberService,
): Promise<void> {
  await connection.send(Uint8Array.of(1));
  const next = await nextFrame();
  if (next.done === true) return;
  const [json, context] = splitFrame(next.value);
  const request = checkedCall({ ...(decodeJson(json) as object), context } as MemberRequest);
  const caller = new AbortController();
  void Promise.allSettled([connection.closed]).then(() => caller.abort());
  const response = await serve(request, caller.signal).catch((error: unknown): MemberResponse => {
    if (!isRaftNodeError(error)) throw error;
    const { code, message, outcome, leader, place, progress } = error;
    return { error: { code, message, outcome, leader, place, progress } };
  });
  await connection.send(encodeJson(response));
}

/**
 * Forwards a membership change, after the ready frame. Returns the leader's error if it sent one,
 * and throws if there was no response.
 */
export async function sendMemberRequest(
  connection: PeerConnection,
  frames: Frames,
  { context, ...request }: MemberRequest,
): Promise<MemberResult | RaftNodeError> {
  await connection.send(encodeMessages([encodeJson(request), context]));
  const next = await frames.next();
  if (next.done === true) throw malformed("expected an answer");
  const response = decodeJson(next.value) as MemberResponse;
  if ("confState" in response) return response;
  return new RaftNodeError(response.error.code, response.error.message, response.error);
}
