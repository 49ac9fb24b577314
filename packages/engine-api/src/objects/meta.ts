import type { MetaJson } from "@waggle/client";
import type { ObjectMeta } from "@waggle/swarm-state";
import { toTime } from "../json/times.ts";

/** The common fields of all objects. */
export function writeMeta(object: ObjectMeta): MetaJson {
  return {
    ID: object.id,
    Version: { Index: object.version },
    CreatedAt: toTime(object.createdAtMs),
    UpdatedAt: toTime(object.updatedAtMs),
  };
}
