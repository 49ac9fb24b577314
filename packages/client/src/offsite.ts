import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { OffsiteJson, OffsiteRequestJson } from "./types/offsite.ts";

/** The backups that the leader makes in a bucket. Only administrators may change them. @sealed */
export interface OffsiteBackups {
  inspect(options?: CallOptions): Promise<OffsiteJson>;
  /**
   * Tries the bucket, replaces all settings, and requests a backup. If the key has changed, earlier
   * backups still need the earlier key.
   */
  set(settings: OffsiteRequestJson, options?: CallOptions): Promise<{ KeyChanged: boolean }>;
  /**
   * Requests a backup, whose progress `inspect` shows. A restored swarm needs `resume`, which also
   * resumes its schedule.
   */
  run(options?: CallOptions & { readonly resume?: boolean | undefined }): Promise<void>;
  /** Removes the settings. The backups stay in the bucket. */
  remove(options?: CallOptions): Promise<void>;
}

export function createOffsiteBackups(http: Connection): OffsiteBackups {
  return {
    inspect: (options = {}) => http.call(endpoints.inspectOffsite, options),
    set: (body, options) => http.call(endpoints.setOffsite, { ...options, body }),
    run: ({ resume, ...options } = {}) =>
      http.call(endpoints.runOffsite, { ...options, query: { resume } }),
    remove: (options = {}) => http.call(endpoints.removeOffsite, options),
  };
}
