import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { VolumeFiles } from "@waggle/swarm-state";
import * as z from "zod";
import type { StreamClient } from "../../peer/streams/client.ts";
import type { StreamHandlers } from "../../peer/streams/server.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { labels, moveAttempt, name, objectId, decodeTextFrames } from "./format.ts";

const noFields: z.ZodType<object> = z.object({});

/** The calls of `volume-files/1`, which copy files with all their attributes. */
export const FILE_CALLS = {
  obstacle: { request: noFields, answer: z.object({ obstacle: z.string().optional() }) },
  pack: { request: z.object({ name }), receives: "bytes" },
  stage: {
    request: z.object({ name, ...moveAttempt, labels }),
    sends: "bytes",
    answer: z.object({ warnings: z.array(z.string()).readonly().default([]) }),
  },
  state: {
    request: z.object({ moveId: objectId }),
    answer: z.object({ state: z.enum(["complete", "swapping"]).optional() }),
  },
  digests: { request: z.object({ name }), receives: "bytes" },
  swap: { request: z.object({ moveId: objectId, replaces: z.boolean() }) },
  leave: { request: z.object({ name, sinceMs: z.number(), to: z.string() }) },
} as const satisfies StreamTable;

export function remoteFiles(node: StreamClient<typeof FILE_CALLS>): VolumeFiles {
  return {
    obstacle: async () => (await node.call({ type: "obstacle" })).obstacle,
    pack: (name) => withPeriodicGc(node.download({ type: "pack", name })),
    stage: async (name, archive, options) => {
      const upload = withPeriodicGc(archive);
      return (await node.call({ type: "stage", name, ...options }, { upload })).warnings;
    },
    stateOf: async (moveId) => (await node.call({ type: "state", moveId })).state,
    digests: (name) => decodeTextFrames(node.download({ type: "digests", name })),
    swap: (moveId, { replaces }) => node.call({ type: "swap", moveId, replaces }),
    leave: (name, departure) => node.call({ type: "leave", name, ...departure }),
  };
}

export function fileHandlers(files: VolumeFiles): StreamHandlers<typeof FILE_CALLS> {
  return {
    obstacle: async () => ({ obstacle: await files.obstacle() }),
    pack: ({ name }) => withPeriodicGc(files.pack(name)),
    stage: async (request, { upload }) => ({
      warnings: await files.stage(request.name, withPeriodicGc(upload), request),
    }),
    state: async ({ moveId }) => ({ state: await files.stateOf(moveId) }),
    async *digests({ name }) {
      // A progress message may be empty, but a channel sends no empty frame.
      for await (const digest of files.digests(name)) yield Buffer.from(digest || "-");
    },
    swap: (request) => files.swap(request.moveId, request),
    leave: (request) => files.leave(request.name, request),
  };
}
