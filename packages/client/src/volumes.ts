import { sleep } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { requestTo } from "./endpoints/endpoint.ts";
import { endpoints } from "./endpoints/table.ts";
import { ClientError, isTransient, parseJson } from "./errors.ts";
import { readFrames } from "./frames.ts";
import type { CallOptions } from "./options.ts";
import type { ExportNoteJson, PinnedVolumeJson, VolumeHistoryJson } from "./types/volume.ts";

const IMPORT_TIMEOUT_MS = 86_400_000;
const REMOVAL_TIMEOUT_MS = 300_000;
const POLL_MS = 200;

/** Options for listing volumes. */
export interface VolumeListOptions extends CallOptions {
  /** Includes volumes that are not pinned. */
  readonly all?: boolean | undefined;
  /** Queries the nodes for sizes, which can take some seconds. */
  readonly size?: boolean | undefined;
}

/** Options for removing a volume. The default timeout is five minutes. */
export interface VolumeRemoveOptions extends CallOptions {
  /** Deletes only the old copy on this node. */
  readonly node?: string | undefined;
}

/** Options for moving a volume. */
export interface VolumeMoveOptions extends CallOptions {
  /**
   * Deletes a volume of the same name on the target. By default, the move fails if there is one.
   */
  readonly replace?: boolean | undefined;
  /** Uses the volume that the target has, as it is. */
  readonly noCopy?: boolean | undefined;
  /**
   * Allows changing the data of one member of a clustered service while the other members keep
   * theirs. By default, that is refused.
   */
  readonly alone?: boolean | undefined;
}

/** Options for importing a volume. The timeout applies to each chunk; its default is a day. */
export interface VolumeImportOptions extends Omit<VolumeMoveOptions, "noCopy"> {
  /** Default: the volume's node. */
  readonly node?: string | undefined;
}

/** Options for exporting a volume. */
export interface VolumeExportOptions extends CallOptions {
  /** Called before the first part, if the node cannot keep all attributes of the files. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

/** Options for exporting a consistent snapshot of volumes. */
export interface VolumeSnapshotOptions extends CallOptions {
  /**
   * How long their containers may be paused. Default: as for their standby copies, or 5 seconds.
   */
  readonly maxPauseMs?: number | undefined;
  /** Makes no copy and no pause, and reads the files while containers write. */
  readonly asIs?: boolean | undefined;
  /** For one volume whose node is down: exports its standby copy, with a warning. */
  readonly orStandby?: boolean | undefined;
  /**
   * If no node has space for a temporary copy, exports the standby copy of the volumes, provided
   * that it is fresh.
   */
  readonly orFreshStandby?: boolean | undefined;
  /** For one volume: exports the entry of its history with this `ID`. */
  readonly point?: string | undefined;
  /** For one volume: exports the copy that this node has, or else the standby copy there. */
  readonly node?: string | undefined;
}

/** Options for a failover to a standby copy. */
export interface VolumeFailoverOptions extends CallOptions {
  /**
   * The `Store` of an entry of the volume's history. Default: the standby's own copy, or else the
   * newest.
   */
  readonly store?: string | undefined;
  /** Uses the copy even if some of its files are damaged. */
  readonly allowDamage?: boolean | undefined;
  /**
   * Allows changing the data of one member of a clustered service while the other members keep
   * theirs. By default, that is refused.
   */
  readonly alone?: boolean | undefined;
}

/** Options for restoring a volume. */
export interface VolumeRestoreOptions extends CallOptions {
  /** The volume that gets the data. It need not exist. Default: the volume itself. */
  readonly into?: string | undefined;
  /** For a volume that is new, or whose node is lost. Default: the node that has the data. */
  readonly node?: string | undefined;
  /**
   * Leaves the recovery point's `Others` unchanged. By default they are restored too, unless `into`
   * is set.
   */
  readonly only?: boolean | undefined;
  /**
   * Allows changing the data of one member of a clustered service while the other members keep
   * theirs. By default, that is refused.
   */
  readonly alone?: boolean | undefined;
  /**
   * A volume and a history entry for each other cluster member. All are restored together. Default:
   * none.
   */
  readonly members?: readonly { readonly name: string; readonly point: string }[] | undefined;
}

/**
 * Options for waiting for a move. The timeout applies to each request, and to how long the manager
 * may be unavailable.
 */
export interface VolumeWaitOptions extends CallOptions {
  /** Called with each state of the volume while it moves. */
  readonly onProgress?: ((volume: PinnedVolumeJson) => void) | undefined;
}

/** The volumes that are pinned to nodes. */
export interface Volumes {
  list(options?: VolumeListOptions): Promise<PinnedVolumeJson[]>;
  inspect(name: string, options?: CallOptions): Promise<PinnedVolumeJson>;
  /**
   * Starts a move, without waiting for it. A move to the node that already holds the volume cancels
   * the move in progress.
   */
  move(name: string, node: string, options?: VolumeMoveOptions): Promise<PinnedVolumeJson>;
  /** Downloads the live files as a tar archive. The timeout applies to each chunk. */
  export(name: string, options?: VolumeExportOptions): AsyncIterable<Uint8Array>;
  /** Uploads a tar archive, and begins a move that makes it the content of the volume. */
  import(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options?: VolumeImportOptions,
  ): Promise<PinnedVolumeJson>;
  /**
   * Waits for the end of the move in a result of `move`, `import`, `restore` or `failover`. Rejects
   * with `refused` if it has failed or was cancelled.
   */
  waitForMove(begun: PinnedVolumeJson, options?: VolumeWaitOptions): Promise<PinnedVolumeJson>;
  /** Removes the pin, so that the next task chooses a node. Deletes no data. */
  release(name: string, options?: CallOptions): Promise<void>;
  /**
   * Starts a move to the standby copy of the volume, and of those that were copied with it. Their
   * tasks lose all later writes.
   */
  failover(name: string, options?: VolumeFailoverOptions): Promise<PinnedVolumeJson>;
  /**
   * Exports a consistent snapshot of volumes on one node. For each volume, it yields a record with
   * the name and then a tar archive. Volumes that no task has created yet are omitted. The timeout
   * applies to each chunk.
   */
  exportTogether(
    names: readonly string[],
    options?: VolumeSnapshotOptions,
  ): AsyncIterable<ExportNoteJson | Uint8Array>;
  /**
   * Deletes all copies of a volume that no service mounts, and its pin. Fails with status 503 while
   * its tasks still stop.
   */
  remove(name: string, options?: VolumeRemoveOptions): Promise<void>;
  /** Queries the nodes for the recovery points of a volume, and for its other copies. */
  history(name: string, options?: CallOptions): Promise<VolumeHistoryJson>;
  /**
   * Starts restoring a volume from an entry in its history. With `into`, `point` can also be `now`.
   * The replaced data becomes a new history entry. Resolves to the target volume.
   */
  restore(name: string, point: string, options?: VolumeRestoreOptions): Promise<PinnedVolumeJson>;
  /** As `import`, but the data that the archive replaces are set aside, as by `restore`. */
  restoreArchive(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options?: Omit<VolumeImportOptions, "replace">,
  ): Promise<PinnedVolumeJson>;
}

export function createVolumes(http: Connection): Volumes {
  return {
    list: ({ all, size, ...options } = {}) =>
      http.call(endpoints.listVolumes, { ...options, query: { all, size } }),
    inspect: (name, options) =>
      http.call(endpoints.inspectVolume, { ...options, params: { name } }),
    move: (name, node, { replace, noCopy, alone, ...options } = {}) =>
      http.call(endpoints.moveVolume, {
        ...options,
        params: { name },
        query: { node, replace, noCopy, alone },
      }),
    failover: (name, { store, allowDamage, alone, ...options } = {}) =>
      http.call(endpoints.failoverVolume, {
        ...options,
        params: { name },
        query: { store, allowDamage, alone },
      }),
    history: (name, options) =>
      http.call(endpoints.getVolumeHistory, { ...options, params: { name } }),
    restore: (name, point, { signal, timeoutMs, members, ...query } = {}) =>
      http.call(endpoints.restoreVolume, {
        params: { name },
        signal,
        timeoutMs,
        query: {
          ...query,
          point,
          members: members?.map((each) => `${each.name}:${each.point}`).join(),
        },
      }),
    restoreArchive: (name, content, { signal, timeoutMs = IMPORT_TIMEOUT_MS, ...query } = {}) =>
      http.call(endpoints.restoreVolumeArchive, {
        params: { name },
        signal,
        timeoutMs,
        query,
        content,
      }),
    export: (name, { onWarning, ...options } = {}) =>
      http.download(
        ...requestTo(endpoints.exportVolume, { ...options, params: { name } }),
        ({ headers }) => {
          const warning = headers["waggle-warning"];
          if (typeof warning === "string") onWarning?.(decodeURIComponent(warning));
        },
      ),
    async *exportTogether(names, { signal, timeoutMs, ...options } = {}) {
      const request = { signal, timeoutMs, query: { ...options, names: names.join() } };
      const frames = readFrames(http.download(...requestTo(endpoints.exportVolumes, request)));
      for await (const { stream, data } of frames) {
        yield stream === "stdout" ? data : (parseJson(data.toString()) as ExportNoteJson);
      }
    },
    import: (name, content, { signal, timeoutMs = IMPORT_TIMEOUT_MS, ...query } = {}) =>
      http.call(endpoints.importVolume, { params: { name }, signal, timeoutMs, query, content }),
    waitForMove: (begun, options = {}) => waitForMove(http, begun, options),
    release: (name, options) =>
      http.call(endpoints.releaseVolume, { ...options, params: { name } }),
    remove: (name, { node, signal, timeoutMs = REMOVAL_TIMEOUT_MS } = {}) =>
      http.call(endpoints.removeVolume, { params: { name }, signal, timeoutMs, query: { node } }),
  };
}

async function waitForMove(
  http: Connection,
  begun: PinnedVolumeJson,
  { onProgress, ...options }: VolumeWaitOptions,
): Promise<PinnedVolumeJson> {
  const { clock } = http;
  const { Name: name, Move: move } = begun;
  let volume = begun;
  let answeredAtMs = clock.now();
  while (move !== undefined && volume.Move?.ID === move.ID) {
    onProgress?.(volume);
    await sleep(clock, POLL_MS, options.signal);
    try {
      volume = await http.call(endpoints.inspectVolume, { ...options, params: { name } });
      answeredAtMs = clock.now();
    } catch (error) {
      // The move survives an election, and a restart of this manager.
      if (
        !isTransient(error) ||
        clock.now() - answeredAtMs > (options.timeoutMs ?? http.timeoutMs)
      ) {
        throw error;
      }
    }
  }
  const isElsewhere = move !== undefined && volume.Node?.ID !== move.To.ID;
  // A restore may target the volume's current node, so the node does not reveal a cancellation. An
  // unchanged `Since` does.
  const isUnchanged = move?.Restore === true && volume.Since === begun.Since;
  const { InProgress, HasFailedOver } = volume.Standby?.AutoFailover ?? {};
  const isNewFailover = InProgress === true || (HasFailedOver && volume.Since !== begun.Since);
  if (move !== undefined && move.Failover !== true && isNewFailover === true) {
    throw new ClientError(
      "refused",
      `volume ${name} has not arrived: its node was lost, so it starts from its standby copy instead.`,
    );
  }
  if (volume.Failure === undefined && !isElsewhere && !isUnchanged) return volume;
  const stays =
    volume.Node === undefined || !isElsewhere
      ? ""
      : ` It stays on node ${volume.Node.Hostname || volume.Node.ID}.`;
  throw new ClientError(
    "refused",
    `volume ${name} has not arrived: ${volume.Failure ?? "the move was cancelled"}.${stays}`,
  );
}
