import { type FullControlApi, ControlError, isKeyOfNode } from "@waggle/swarm-manager";
import type { SwarmStore } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { ATTACH_CALL_TIMEOUT_MS } from "../limits.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { attachmentServer } from "./calls.ts";

interface AttachmentServerOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly control: FullControlApi;
  readonly clock: Clock;
}

/** Serves one connection of `attach/1`. It is closed after the time for one call. */
export function serveAttachments(
  connection: Connection,
  peer: Peer | undefined,
  { store, control, clock }: AttachmentServerOptions,
): void {
  serveRpcFor(connection, clock, ATTACH_CALL_TIMEOUT_MS, (method, params) => {
    // This manager may be behind, so the caller tries another one.
    if (peer === undefined || !isKeyOfNode(store.view(), peer))
      throw new ControlError("unavailable", "this node has no present certificate of the swarm");
    return attachmentServer(control, peer.nodeId)(method, params);
  });
}
