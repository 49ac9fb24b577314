import type { Connection } from "./connection.ts";
import { requestTo } from "./endpoints/endpoint.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { GossipJson, LoadJson, ManagersJson } from "./types/monitoring.ts";
import type { NodeSpecJson } from "./types/objects.ts";
import type {
  InitRequestJson,
  JoinRequestJson,
  RecoveryJson,
  RecoveryRequestJson,
  RestoreJson,
  SwarmJson,
} from "./types/swarm.ts";
import { type Change, update } from "./update.ts";

/** Which keys an update of the swarm replaces. */
export interface RotateOptions extends CallOptions {
  readonly rotateWorkerToken?: boolean | undefined;
  readonly rotateManagerToken?: boolean | undefined;
  readonly rotateManagerUnlockKey?: boolean | undefined;
  /** Replaces a root certificate whose key was stolen. */
  readonly rotateCompromisedRoot?: boolean | undefined;
}

/** What to back up. */
export interface BackupOptions extends CallOptions {
  /** Default: the unlock key. */
  readonly key?: string | undefined;
  /** Adds the images and bundles that the managers store. */
  readonly withLayers?: boolean | undefined;
}

/** Options for restoring a backup. The timeout starts again with each chunk of the upload. */
export interface RestoreOptions extends CallOptions {
  /** The key of the backup. */
  readonly key: string;
  readonly listenAddr?: string | undefined;
  readonly advertiseAddr?: string | undefined;
  /** This node's availability. Default: as in the backup. */
  readonly availability?: NodeSpecJson["Availability"] | undefined;
  /** Removes the workers too, and contacts no former node. */
  readonly withoutNodes?: boolean | undefined;
  /** Blocks the volumes of lost machines, until each gets its data by an import. */
  readonly awaitVolumes?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
}

/** The node's membership, and the swarm as a whole. */
export interface Swarm {
  /** Creates a swarm with this node as its manager. Resolves to the node's id. */
  init(request?: InitRequestJson, options?: CallOptions): Promise<string>;
  join(request: JoinRequestJson, options?: CallOptions): Promise<void>;
  /** Leaves the swarm. A manager needs `force`. */
  leave(options?: CallOptions & { readonly force?: boolean | undefined }): Promise<void>;
  inspect(options?: CallOptions): Promise<SwarmJson>;
  /** Changes settings, replaces keys, or both. */
  update(change: Change<SwarmJson>, options?: RotateOptions): Promise<void>;
  /** Starts a locked manager. */
  unlock(key: string, options?: CallOptions): Promise<void>;
  /** Returns the unlock key, or an empty string if autolock is off. */
  unlockKey(options?: CallOptions): Promise<string>;
  /** Makes this manager the only one, after the majority was lost. */
  recover(request?: RecoveryRequestJson, options?: CallOptions): Promise<RecoveryJson>;
  /** Downloads an encrypted backup. The timeout applies to each chunk. */
  backup(options?: BackupOptions): AsyncIterable<Uint8Array>;
  /** Records that a backup was written completely. */
  recordBackup(
    options?: CallOptions & { readonly withVolumes?: boolean | undefined },
  ): Promise<void>;
  /** Makes this node, which is in no swarm, the only manager of the swarm in a backup. */
  restore(backup: AsyncIterable<Uint8Array>, options: RestoreOptions): Promise<RestoreJson>;
  /**
   * Completes the migration to node certificates in a swarm created without them. `force` completes
   * it even if some nodes have none yet.
   */
  finishUpgrade(options?: CallOptions & { readonly force?: boolean | undefined }): Promise<void>;
  /**
   * Returns a link to this manager's dashboard. Its token grants full control, unless the caller is
   * a user: then the token expires and has the user's role.
   */
  dashboardLink(options?: CallOptions): Promise<string>;
  /** The Raft state of each manager. */
  managers(options?: CallOptions): Promise<ManagersJson>;
  /** The members and suspicions that this manager knows from gossip. */
  gossip(options?: CallOptions): Promise<GossipJson>;
  /** Returns each node's CPU and memory usage. */
  load(options?: CallOptions): Promise<LoadJson>;
}

export function createSwarm(http: Connection): Swarm {
  return {
    init: (body = {}, options) => http.json("POST", "/swarm/init", { ...options, body }),
    join: (body, options) => http.send("POST", "/swarm/join", { ...options, body }),
    leave: (options) =>
      http.send("POST", "/swarm/leave", { ...options, query: { force: options?.force } }),
    inspect: (options) => http.json("GET", "/swarm", options),
    update: async (change, { signal, timeoutMs, ...query } = {}) => {
      await update(http, () => "/swarm", change, { signal, timeoutMs, query });
    },
    unlock: (key, options) =>
      http.send("POST", "/swarm/unlock", { ...options, body: { UnlockKey: key } }),
    unlockKey: async (options) =>
      (await http.json<{ UnlockKey: string }>("GET", "/swarm/unlockkey", options)).UnlockKey,
    recover: (body = {}, options) => http.call(endpoints.recoverSwarm, { ...options, body }),
    backup: (options) =>
      http.download(
        ...requestTo(endpoints.createBackup, {
          ...options,
          query: { withLayers: options?.withLayers },
          body: { Key: options?.key },
        }),
      ),
    recordBackup: ({ withVolumes, ...options } = {}) =>
      http.call(endpoints.recordBackup, { ...options, query: { withVolumes } }),
    restore: (content, { key, signal, timeoutMs, ...query }) =>
      http.call(endpoints.restoreSwarm, {
        signal,
        timeoutMs,
        query,
        content,
        headers: { "x-backup-key": key },
      }),
    finishUpgrade: (options) =>
      http.call(endpoints.finishUpgrade, { ...options, query: { force: options?.force } }),
    dashboardLink: async (options = {}) =>
      (await http.call(endpoints.getDashboardLink, options)).URL,
    managers: (options = {}) => http.call(endpoints.getManagers, options),
    gossip: (options = {}) => http.call(endpoints.getGossip, options),
    load: (options = {}) => http.call(endpoints.getLoad, options),
  };
}
