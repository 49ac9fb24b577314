import { join } from "node:path";
import type { LeaseUpdate } from "@waggle/swarm-state";
import * as z from "zod";
import type { NodeContext } from "../../base/context.ts";
import { codeOf, messageOf } from "../../base/errors.ts";
import { grantsSchema, renewalsSchema } from "./calls.ts";

type Context = Pick<NodeContext, "dataDirectory" | "platform" | "logger">;

/** What a node remembers of its leases. A restart of the node renews none of them. */
export type StoredLeases = Pick<LeaseUpdate, "grants" | "renewals">;

export const LEASES_FILE = "leases.json";
export const NO_LEASES: StoredLeases = { grants: [], renewals: [] };

const HEAD = { format: "waggle-leases", version: 1 } as const;
const fileSchema = z.object({
  format: z.literal(HEAD.format),
  version: z.literal(HEAD.version),
  grants: grantsSchema,
  renewals: renewalsSchema,
});

/** Reads the stored leases. `undefined` if the file is damaged, so that they are unknown. */
export async function readLeases(context: Context): Promise<StoredLeases | undefined> {
  const path = join(context.dataDirectory, LEASES_FILE);
  try {
    const { grants, renewals } = fileSchema.parse(
      JSON.parse(await context.platform.disk.read(path)),
    );
    return { grants, renewals };
  } catch (error) {
    if (codeOf(error) === "ENOENT") return NO_LEASES;
    const message = "could not read the leases; tasks with volumes wait for the leader";
    context.logger.warn(message, { path, error: messageOf(error) });
    return undefined;
  }
}

export function writeLeases(
  { dataDirectory, platform }: Context,
  leases: StoredLeases,
): Promise<void> {
  return platform.disk.replace(
    join(dataDirectory, LEASES_FILE),
    JSON.stringify({ ...HEAD, ...leases }),
  );
}
