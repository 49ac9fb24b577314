import { ControlError, type ControlApi } from "@waggle/swarm-manager";
import { isKeyOfNode } from "@waggle/swarm-manager/internal";
import type { SwarmStore } from "@waggle/swarm-state";
import { createServer, type Server } from "@waggle/swarm-state/calls";
import { attachmentSchema, list } from "@waggle/swarm-state/schema";
import type { Connection } from "@waggle/transport";
import * as z from "zod";
import type { Clock } from "../../base/clock.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { ATTACH_CALL_TIMEOUT_MS } from "../limits.ts";

/** The request of a method of the control API, without `nodeId`. The control API checks it. */
const requestOf = <M extends `${"create" | "update" | "remove"}Attachment`>() =>
  z.custom<Omit<Parameters<ControlApi[M]>[0], "nodeId">>();

const attachment = {
  parse: (value: unknown) => (value === null ? null : attachmentSchema.read(value, "attachment")),
};

/** The calls of `attach/1`. */
export const ATTACH_CALLS = {
  list: {
    request: z.object({}),
    answer: { parse: (value: unknown) => list(attachmentSchema, Infinity).read(value, "list") },
  },
  create: { request: requestOf<"createAttachment">(), answer: attachment },
  update: { request: requestOf<"updateAttachment">() },
  remove: { request: requestOf<"removeAttachment">() },
};

/** Runs the calls of a node. They concern only this node's attachments. */
export function attachmentServer(control: ControlApi, nodeId: string): Server {
  return createServer(
    ATTACH_CALLS,
    {
      list: async () => (await control.getNode(nodeId)).node.attachments ?? [],
      create: (request) => control.createAttachment({ ...request, nodeId }),
      update: (request) => control.updateAttachment({ ...request, nodeId }),
      remove: (request) => control.removeAttachment({ ...request, nodeId }),
    },
    ControlError,
  );
}

interface AttachmentServerOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly control: ControlApi;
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
    if (peer === undefined || !isKeyOfNode(store.view(), peer)) {
      throw new ControlError("unavailable", "this node has no current certificate of the swarm");
    }
    return attachmentServer(control, peer.nodeId)(method, params);
  });
}
