import type { VolumeCopies } from "@waggle/swarm-state";
import { COPY_BARRIERS } from "@waggle/swarm-state/internal";
import * as z from "zod";
import type { StreamClient } from "../../peer/streams/client.ts";
import type { StreamHandlers } from "../../peer/streams/server.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { labels, moveAttempt, name, objectId, pointRecord } from "./format.ts";

const storeId = objectId;
const names = z.array(name).readonly();
const copiedVolumes = z.array(z.object({ name, identity: z.string() })).readonly();
const into = z.object({ name, labels: labels.optional() });
const stages = z.array(z.object({ name, into: into.optional(), ...moveAttempt })).readonly();
const barrier = z.enum(COPY_BARRIERS).optional();
const storedCopy = z.object({ names, base: z.string(), damage: z.string().optional() });

export const copyRequest = z.object({
  storeId,
  names,
  maxPauseMs: z.number().nonnegative(),
  isTemporary: z.boolean(),
  isThorough: z.boolean(),
  known: copiedVolumes.optional(),
  restored: names.optional(),
  nowMs: z.number().optional(),
  keepMs: z.number().positive().optional(),
  ...pointRecord,
  mustPause: z.boolean().optional(),
});

export const copyAnswer = z.object({
  result: z.object({
    ageMs: z.number(),
    pauseMs: z.number(),
    bytes: z.number(),
    volumes: copiedVolumes,
  }),
});

const imageRequest = z.object({
  image: z.string(),
  imageCopy: z
    .object({ image: z.string(), digest: z.string(), architecture: z.string() })
    .optional(),
  registryAuth: z.string().optional(),
  isCompose: z.boolean(),
  pullPolicy: z.enum(["missing", "never"]).optional(),
  givenImage: z.string().optional(),
});

/** The calls of `volume-copies/1`, which copy the changes of volumes. */
export const COPY_CALLS = {
  inspect: { request: z.object({ storeId }), answer: z.object({ stored: storedCopy.optional() }) },
  changes: { request: copyRequest.extend({ base: z.string() }), receives: "bytes" },
  advance: { request: z.object({ storeId, moment: objectId, pass: barrier, until: barrier }) },
  receive: { request: copyRequest, sends: "bytes", receives: "progress", answer: copyAnswer },
  copyHere: { request: copyRequest, receives: "progress", answer: copyAnswer },
  unpack: {
    request: z.object({ storeId, stages, check: z.enum(["all", "none"]).optional() }),
    receives: "progress",
  },
  loadImage: { request: imageRequest, receives: "progress" },
  setAside: {
    request: z.object({ name, moveId: objectId, as: name, keepsVolume: z.boolean().optional() }),
  },
  remove: { request: z.object({ storeId }) },
} as const satisfies StreamTable;

export function remoteCopies(node: StreamClient<typeof COPY_CALLS>): VolumeCopies {
  return {
    inspect: async (storeId) => (await node.call({ type: "inspect", storeId })).stored,
    changes: (request) => node.download({ ...request, type: "changes" }),
    advance: (request) => node.call({ ...request, type: "advance" }),
    receive: async (request, upload, progress) =>
      (await node.call({ ...request, type: "receive" }, { upload, progress })).result,
    copyHere: async (request, progress) =>
      (await node.call({ ...request, type: "copyHere" }, { progress })).result,
    unpack: (storeId, stages, progress, options) =>
      node.call({ type: "unpack", storeId, stages, ...options }, { progress }),
    loadImage: (request, progress) => node.call({ ...request, type: "loadImage" }, { progress }),
    setAside: (name, options) => node.call({ type: "setAside", name, ...options }),
    remove: (storeId) => node.call({ type: "remove", storeId }),
  };
}

export function copyHandlers(copies: VolumeCopies): StreamHandlers<typeof COPY_CALLS> {
  return {
    inspect: async ({ storeId }) => ({ stored: await copies.inspect(storeId) }),
    changes: (request) => copies.changes(request),
    advance: (request) => copies.advance(request),
    receive: async (request, { upload, progress }) => ({
      result: await copies.receive(request, upload, progress),
    }),
    copyHere: async (request, { progress }) => ({
      result: await copies.copyHere(request, progress),
    }),
    unpack: ({ storeId, stages, check }, { progress }) =>
      copies.unpack(storeId, stages, progress, check && { check }),
    loadImage: (request, { progress }) => copies.loadImage(request, progress),
    setAside: (request) => copies.setAside(request.name, request),
    remove: ({ storeId }) => copies.remove(storeId),
  };
}
