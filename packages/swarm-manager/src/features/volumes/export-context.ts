import type { Node, VolumeAccess } from "@waggle/swarm-state";
import type { CoreReads } from "../../control/api.ts";
import type { VolumeHistories, VolumeReads } from "./api.ts";

/** The dependencies of an export, provided by the server that received the request. */
export interface ExportContext {
  readonly control: Pick<VolumeReads, "getVolume" | "listVolumes"> &
    VolumeHistories &
    Pick<CoreReads, "listNodes">;
  /**
   * Connects to a node's volumes until the client disconnects. Rejects if the node is down or
   * removed.
   */
  open(nodeId: string): Promise<{ readonly node: Node; readonly access: VolumeAccess }>;
  /** Connects to a node's volumes for a limited time, even after the client has disconnected. */
  openForCleanup(node: Node): Promise<VolumeAccess>;
  /** Returns an id for a new copy store or staging volume. */
  newId(): string;
  /** Returns the time in Unix milliseconds. */
  readonly now: () => number;
  /** Receives frequent short progress messages while the export prepares its archives. */
  progress(text: string): void;
}

/** One volume of an export. */
export interface ExportedVolume {
  readonly name: string;
  /** The node that sends the archive. */
  readonly node: Node;
  /** The content as a tar archive. */
  readonly archive: AsyncIterable<Uint8Array>;
  /**
   * Whether the archive is a point-in-time snapshot. If not, containers may write while it is read.
   */
  readonly isConsistent: boolean;
  /** Present if the Docker Engine makes the archive: why the node has no better way. */
  readonly engineReason?: string | undefined;
  /**
   * Present if the archive comes from a standby copy that the user has not asked for: the time of
   * that copy.
   */
  readonly standbyAtMs?: number | undefined;
  /**
   * Present if the archive comes from a fresh standby copy, because no node has space for a
   * temporary one: the time of that copy.
   */
  readonly copiedAtMs?: number | undefined;
  /** Present if the user has asked for a point in time: its instant. */
  readonly pointAtMs?: number | undefined;
}

/**
 * An export is not possible, and nothing has changed. The message is for users.
 *
 * - `not-found`: the node no longer has the volume. A retry does not help.
 * - `conflict`: the current state of the volumes or their nodes prevents the export. A retry is
 *   safe.
 */
export class ExportError extends Error {
  override readonly name = "ExportError";
  readonly code: "not-found" | "conflict";

  constructor(code: ExportError["code"], message: string) {
    super(message);
    this.code = code;
  }
}
