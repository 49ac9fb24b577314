import type { VolumePoints } from "@waggle/swarm-state";
import * as z from "zod";
import type { StreamClient } from "../../peer/streams/client.ts";
import type { StreamHandlers } from "../../peer/streams/server.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { name, objectId, pointRecord } from "./format.ts";
import { awaitHold, receiveArchive, sendArchive, serveHold } from "./holds.ts";

const storeId = objectId;

const point = z.object({
  id: z.string().regex(/^[\da-f]{8}$/),
  atMs: z.number(),
  ...pointRecord,
  bytes: z.number(),
  ownBytes: z.number(),
  damage: z.string().optional(),
});

const history = z.object({
  names: z.array(name).readonly(),
  points: z.array(point).readonly(),
  changedAtMs: z.record(z.string(), z.number()).optional(),
  gaveUpAtMs: z.number().optional(),
});

/** The calls of `volume-points/1`, for the recovery points of stores. */
export const POINT_CALLS = {
  history: { request: z.object({ storeId }), answer: z.object({ history: history.optional() }) },
  read: { request: z.object({ storeId, pointId: point.shape.id, name }), receives: "bytes" },
  check: { request: z.object({ storeId }), receives: "progress" },
  sendStore: { request: z.object({ storeId }), receives: "bytes" },
  receiveStore: {
    request: z.object({ storeId, names: history.shape.names }),
    sends: "bytes",
    receives: "progress",
  },
  space: {
    request: z.looseObject({}),
    answer: z.object({
      space: z.object({ freeBytes: z.number(), usedBytes: z.number() }).optional(),
    }),
  },
  holdTemporary: {
    request: z.object({
      storeId,
      moveIds: z.array(objectId).readonly(),
      bytes: z.number().nonnegative().optional(),
    }),
    receives: "conversation",
  },
  holdCopy: { request: z.object({ storeId, holdId: objectId }), receives: "conversation" },
  packHeld: { request: z.object({ storeId, holdId: objectId, name }), receives: "conversation" },
} as const satisfies StreamTable;

export function remotePoints(node: StreamClient<typeof POINT_CALLS>): VolumePoints {
  return {
    history: async (storeId) => (await node.call({ type: "history", storeId })).history,
    read: (request) => node.download({ ...request, type: "read" }),
    check: (storeId, progress) => node.call({ type: "check", storeId }, { progress }),
    sendStore: (storeId) => node.download({ type: "sendStore", storeId }),
    receiveStore: (request, upload, progress) =>
      node.call({ ...request, type: "receiveStore" }, { upload, progress }),
    space: async () => (await node.call({ type: "space" })).space,
    holdTemporary: (request, progress) =>
      awaitHold(node.open({ ...request, type: "holdTemporary" }), progress),
    holdCopy: (request, progress) =>
      awaitHold(node.open({ ...request, type: "holdCopy" }), progress),
    packHeld: (request, progress) =>
      receiveArchive(() => node.open({ ...request, type: "packHeld" }), progress),
  };
}

export function pointHandlers(points: VolumePoints): StreamHandlers<typeof POINT_CALLS> {
  return {
    history: async ({ storeId }) => ({ history: await points.history(storeId) }),
    read: (request) => points.read(request),
    check: ({ storeId }, { progress }) => points.check(storeId, progress),
    sendStore: ({ storeId }) => points.sendStore(storeId),
    receiveStore: (request, { upload, progress }) => points.receiveStore(request, upload, progress),
    space: async () => ({ space: await points.space() }),
    holdTemporary: (request, { channel }) =>
      serveHold(channel, (progress) => points.holdTemporary(request, progress)),
    holdCopy: (request, { channel }) =>
      serveHold(channel, (progress) => points.holdCopy(request, progress)),
    packHeld: (request, { channel }) =>
      sendArchive(channel, (progress) => points.packHeld(request, progress)),
  };
}
