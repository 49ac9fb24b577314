import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { OffsiteJson, OffsiteRequestJson, OffsiteUpdateJson } from "./types/offsite.ts";

/** The backups that the leader makes in a bucket. Only administrators may change them. */
export interface OffsiteBackups {
  inspect(options?: CallOptions): Promise<OffsiteJson>;
  /**
   * Tries the bucket, replaces all settings, and requests a backup. If the key has changed, earlier
   * backups still need the earlier key.
   */
  set(settings: OffsiteRequestJson, options?: CallOptions): Promise<{ KeyChanged: boolean }>;
  /**
   * Like `set`, but keeps the secrets that `settings` leaves out. It requests a backup only for a
   * new folder or key, or if the change may end a problem.
   */
  update(settings: OffsiteUpdateJson, options?: CallOptions): Promise<{ KeyChanged: boolean }>;
  /**
   * Confirms the shrinks since a backup, or else that a backup of unknown content may go. The
   * retention of the next backup may then delete it.
   */
  confirm(name: string, options?: CallOptions): Promise<void>;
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
    update: (body, options) => http.call(endpoints.updateOffsite, { ...options, body }),
    confirm: (name, options) =>
      http.call(endpoints.confirmOffsite, { ...options, query: { name } }),
    run: ({ resume, ...options } = {}) =>
      http.call(endpoints.runOffsite, { ...options, query: { resume } }),
    remove: (options = {}) => http.call(endpoints.removeOffsite, options),
  };
}
