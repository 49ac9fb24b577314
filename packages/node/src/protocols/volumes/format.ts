// What the protocols for volumes have in common.
import { isVolumeName } from "@waggle/swarm-state/internal";
import * as z from "zod";
import type { ResponseFormat } from "../../peer/streams/table.ts";

export const name = z.string().refine(isVolumeName);
export const objectId = z.string().regex(/^[0-9a-z]{25}$/);
export const labels = z.record(z.string(), z.string());

/** The fields of a `MoveAttempt`. */
export const moveAttempt = { moveId: objectId, attempt: z.number().int() };

/** What a copy store records with a point. */
export const pointRecord = {
  name: z.string().optional(),
  origin: z
    .object({
      stackId: objectId,
      revision: z.number().int().nonnegative(),
      isDeployed: z.boolean(),
      hasJobs: z.boolean().optional(),
      undone: z.array(z.number().int().nonnegative()).readonly().optional(),
    })
    .optional(),
  moment: objectId.optional(),
};

export const sentError = z.object({
  // A later release may have more codes.
  code: z
    .enum(["not-found", "invalid-argument", "unavailable", "unimplemented", "failed"])
    .catch("failed"),
  message: z.string(),
  reason: z.string().optional(),
});

/** The last message has the fields of the response, or else the field `error`. */
export const VOLUME_RESPONSE_FORMAT: ResponseFormat = {
  encodeAnswer: (answer) => answer,
  encodeError: (error) => ({ error }),
  errorSchema: z.object({ error: sentError.optional() }).transform(({ error }) => error),
};

/** Reads a download in which each frame is one text. */
export async function* decodeTextFrames(frames: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  for await (const data of frames) yield Buffer.from(data).toString();
}
