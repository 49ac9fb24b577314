import { optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { longText, objectId } from "./fields.ts";

/** Service label: with `auto`, its volumes fail over by themselves. Default: `manual`. */
export const STANDBY_FAILOVER_LABEL = "waggle.standby.failover";

/**
 * Service label with a duration: no automatic failover uses a copy that was older than this when
 * the volume's node was lost. Default: three intervals, and at least `5m`.
 */
export const STANDBY_MAX_AGE_LABEL = "waggle.standby.max-age";

const LEASE_STATES = ["offered", "held", "revoked", "expired"] as const;

/** The right of a volume's node to serve its data. It ends with the pin. */
export interface VolumeLease {
  /** Never reused. */
  readonly id: string;
  /** The node with the standby copy. It renews the lease, as the leader does. */
  readonly standbyId: string;
  /**
   * - `offered`: the volume's node may have no fence yet.
   * - `held`: its tasks are fenced as soon as the renewals stop.
   * - `revoked`: it gets no more renewals.
   * - `expired`: the last renewal has ended, so its tasks are fenced.
   */
  readonly state: (typeof LEASE_STATES)[number];
  /** What is wrong with the lease, or why the volume does not fail over, with advice. */
  readonly problem?: string | undefined;
  /** Whether the volume's node is alive, but the leader does not reach it. */
  readonly isLinkBroken?: boolean | undefined;
}

/** A period in which a volume's tasks may not have answered, through no fault of their own. */
export interface VolumeOutage {
  readonly sinceMs: number;
  /** Absent while it lasts. */
  readonly endedAtMs?: number | undefined;
  /**
   * Whether the volume's node was cut off or lost, or a task was interrupted. Otherwise a
   * command has stopped the tasks.
   */
  readonly isUnplanned?: boolean | undefined;
}

/** An automatic failover. The writes between its two times stayed on the former node. */
export interface AutomaticFailover {
  readonly fromNodeId: string;
  /** The instant of the copy. */
  readonly copyAtMs: number;
  /** By this time, the former node was fenced. */
  readonly fencedAtMs: number;
}

export const volumeLeaseSchema: Schema<VolumeLease> = record<VolumeLease>({
  id: objectId,
  standbyId: objectId,
  state: oneOf(LEASE_STATES),
  problem: optional(longText),
  // Needs no new state version: a leader that does not know it marks the node as down.
  isLinkBroken: optional(flag),
});

export const volumeOutageSchema: Schema<VolumeOutage> = record<VolumeOutage>({
  sinceMs: number(),
  endedAtMs: optional(number()),
  isUnplanned: optional(flag),
});

export const automaticFailoverSchema: Schema<AutomaticFailover> = record<AutomaticFailover>({
  fromNodeId: objectId,
  copyAtMs: number(),
  fencedAtMs: number(),
});
