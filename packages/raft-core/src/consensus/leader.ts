import type { Message, ReadIndexMessage } from "../messages.ts";
import { proposeLocal } from "./propose.ts";
import { handleAppendResponse, handleHeartbeatResponse } from "./responses.ts";
import { serveRead } from "./serve-read.ts";
import type { CoreState } from "./state.ts";
import { abortTransfer, startTransfer } from "./transfer.ts";

/** Handles messages of the current term, or without a term, as the leader. */
export function stepLeader(state: CoreState, message: Message): void {
  if (message.type === "propose") {
    proposeLocal(state, message.entries);
    return;
  }
  const peer = state.progress.get(message.from);
  if (peer === undefined) {
    state.options.trace?.({ type: "unknown-peer", from: message.from });
    return;
  }
  switch (message.type) {
    case "append-response":
      handleAppendResponse(state, peer, message);
      return;
    case "heartbeat-response":
      handleHeartbeatResponse(state, peer, message);
      return;
    case "read-index":
      handleRead(state, message);
      return;
    case "transfer-leader":
      // As in etcd's raft, a transfer request in the leader's own name cancels the current
      // transfer.
      if (message.from === state.id) abortTransfer(state, "superseded");
      startTransfer(state, message.from);
      return;
    default:
      return;
  }
}

function handleRead(state: CoreState, { from, context }: ReadIndexMessage): void {
  if (state.reads.full) state.options.trace?.({ type: "read-refused", from, reason: "read-limit" });
  else serveRead(state, { from, context });
}
