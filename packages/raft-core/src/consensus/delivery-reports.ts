import type { NodeId } from "../ids.ts";
import type { CoreState } from "./state.ts";
import { peerStatus } from "./status.ts";

/** Handles the driver's report that a message could not be delivered to a peer. */
export function reportUnreachable(state: CoreState, id: NodeId): void {
  const peer = state.progress.get(id);
  if (state.role !== "leader" || id === state.id) return;
  if (peer === undefined) {
    state.options.trace?.({ type: "unknown-peer", from: id });
    return;
  }
  // Pipelined appends are probably lost: probe for the end of the peer's log.
  if (peer.state === "replicate") peer.becomeProbe();
  state.options.trace?.({ type: "peer-unreachable", peer: peerStatus(state, id, peer) });
}

/** Handles the driver's report that a snapshot transfer finished or failed. */
export function reportSnapshot(state: CoreState, id: NodeId, outcome: "finished" | "failed"): void {
  const peer = state.progress.get(id);
  if (state.role !== "leader") return;
  if (peer === undefined) state.options.trace?.({ type: "unknown-peer", from: id });
  if (peer?.state !== "snapshot") return;
  if (outcome === "failed") peer.snapshotFailed();
  peer.becomeProbe();
  state.options.trace?.({ type: "snapshot-reported", peer: peerStatus(state, id, peer), outcome });
  // Send nothing until the peer acknowledges the snapshot or answers the next heartbeat.
  peer.pause();
}
