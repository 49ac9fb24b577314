import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { VolumeAccess, VolumeFacts } from "@waggle/swarm-state";
import * as z from "zod";
import type { StreamClient } from "../../peer/streams/client.ts";
import type { StreamHandlers } from "../../peer/streams/server.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { labels, moveAttempt, name, objectId, decodeTextFrames } from "./format.ts";

const facts: z.ZodType<VolumeFacts> = z.object({
  identity: z.string(),
  isLocal: z.boolean(),
  labels,
  moveId: z.string().optional(),
  users: z.array(z.string()),
});

/** The calls of `volumes/1`, which go through the Docker Engine. */
export const ENGINE_CALLS = {
  inspect: { request: z.object({ name }), answer: z.object({ facts: facts.optional() }) },
  read: { request: z.object({ name }), receives: "bytes" },
  checksums: { request: z.object({ name }), receives: "bytes" },
  write: {
    request: z.object({ name, ...moveAttempt, replaces: z.boolean(), labels }),
    sends: "bytes",
  },
  discard: { request: z.object({ name, moveId: objectId }) },
} as const satisfies StreamTable;

export function remoteVolumes(
  node: StreamClient<typeof ENGINE_CALLS>,
): Omit<VolumeAccess, "files" | "copies" | "points"> {
  return {
    inspect: async (name) => (await node.call({ type: "inspect", name })).facts,
    read: (name) => withPeriodicGc(node.download({ type: "read", name })),
    checksums: (name) => decodeTextFrames(node.download({ type: "checksums", name })),
    write: (name, archive, options) =>
      node.call({ type: "write", name, ...options }, { upload: withPeriodicGc(archive) }),
    discard: (name, moveId) => node.call({ type: "discard", name, moveId }),
  };
}

export function engineHandlers(volumes: VolumeAccess): StreamHandlers<typeof ENGINE_CALLS> {
  return {
    inspect: async ({ name }) => ({ facts: await volumes.inspect(name) }),
    read: ({ name }) => withPeriodicGc(volumes.read(name)),
    async *checksums({ name }) {
      for await (const checksum of volumes.checksums(name)) yield Buffer.from(checksum);
    },
    write: (request, { upload }) => volumes.write(request.name, withPeriodicGc(upload), request),
    discard: ({ name, moveId }) => volumes.discard(name, moveId),
  };
}
