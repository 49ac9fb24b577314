import { type FullControlApi, ControlError, isKeyOfNode } from "@waggle/swarm-manager";
import type { SwarmStore } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { ATTACH_CALL_TIMEOUT_MS } from "../limits.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import { answerAttachmentCall } from "./calls.ts";

/** Serves one connection of `attach/1`. It is closed after the time for one call. */
export async function serveAttachments(
  connection: Connection,
  peer: Peer | undefined,
  {
    store,
    control,
    clock,
  }: {
    readonly clock: Clock;
    readonly store: Pick<SwarmStore, "view">;
    readonly control: FullControlApi;
  },
): Promise<void> {
  const cancelTimer = clock.setTimer(ATTACH_CALL_TIMEOUT_MS, () => connection.destroy());
  await serveRpc(connection, (method, params) => {
    // This manager may be behind, so the caller tries another one.
    if (peer === undefined || !isKeyOfNode(store.view(), peer))
      throw new ControlError("unavailable", "this node has no present certificate of the swarm");
    return answerAttachmentCall(control, peer.nodeId, { method, params });
  });
  cancelTimer();
}
