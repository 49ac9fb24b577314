import {
  PIN_VOLUMES_LABEL,
  STANDBY_EVERY_LABEL,
  STANDBY_FAILOVER_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_AGE_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "@waggle/swarm-state/internal";
import type {
  Annotations,
  Change,
  ServiceSpec,
  StandbyCopy,
  StandbyPoints,
  StandbySettings,
  View,
  Volume,
} from "@waggle/swarm-state";
import { invalid } from "../errors.ts";
import { deepEqual } from "../internal/deep-equal.ts";
import { parseDurationMs } from "./durations.ts";
import {
  STANDBY_EVERY_MS_MAX,
  STANDBY_EVERY_MS_MIN,
  STANDBY_KEEP_MS_MAX,
  STANDBY_KEEP_MS_MIN,
  STANDBY_PAUSE_MS_MAX,
  STANDBY_PAUSE_MS_MIN,
} from "./limits.ts";
import { exactTimeText } from "./exact-time.ts";
import { durationText, namedNode } from "./format.ts";
import { failoverSettingsOf, validateFailoverLabels } from "./failover.ts";

/** The pause that a service allows by default. */
const STANDBY_PAUSE_MS = 5_000;
/** How long recovery points that were deleted because of a full disk are reported as a problem. */
const POINTS_GIVEN_UP_MS = 86_400_000;

/** Whether a volume would fail over by itself, for users. */
export interface FailoverStatus {
  /**
   * - `armed`: if the volume's node is lost now, its services run again without a command.
   * - `not-armed`: they would not, or the node is lost and the volume stays.
   * - `failing-over`: the node is lost, and the leader is at work.
   */
  readonly state: "armed" | "not-armed" | "failing-over";
  /** Why it is not armed. */
  readonly obstacle?: FailoverObstacle | undefined;
}

/** Why a failover would not give a running site. */
export interface FailoverObstacle {
  /** Stays the same while the cause does. Later releases may add values. */
  readonly code: string;
  /** Whole sentences, with advice. */
  readonly text: string;
  /** Whether it needs no alert: it ends by itself, a user wants it, or another alert covers it. */
  readonly isExpected?: boolean | undefined;
}

/** The standby of a volume, for users. */
export interface StandbyStatus {
  /**
   * - `fresh`: the copy is as new as asked.
   * - `late`: the copy is older than asked, or its node is down.
   * - `starting`: the first copy is being made.
   * - `missing`: there is no copy, and a problem prevents one.
   * - `kept`: no service asks for copies now. The last one stays until the volume is removed.
   * - `local`: the swarm has one node, which keeps recovery points of its own volume.
   */
  readonly state: "fresh" | "late" | "starting" | "missing" | "kept" | "local";
  /** Absent in the state `kept`. */
  readonly settings?: StandbySettings | undefined;
  /** The copy that a failover would use. */
  readonly copy?: StandbyCopy | undefined;
  /** The age of `copy`, by the clock of this manager. */
  readonly ageMs?: number | undefined;
  /** The recovery points, and the node that stores them. */
  readonly points?: (StandbyPoints & { readonly nodeId: string }) | undefined;
  /** Whether the volume's node holds a lease, so that a failover would fence it. */
  readonly hasFence?: boolean | undefined;
  /** Present if the volume should fail over by itself. */
  readonly failover?: FailoverStatus | undefined;
  /** A description of the problem, with advice. Always set in the states `late` and `missing`. */
  readonly problem?: string | undefined;
}

/**
 * What the labels of a service ask for. `undefined` also if they are invalid: releases before
 * 0.10.0 stored them unchecked.
 */
export function standbySettingsOf(spec: Annotations): StandbySettings | undefined {
  const { labels } = spec;
  const pause = labels[STANDBY_MAX_PAUSE_LABEL];
  const everyMs = parseDurationMs(labels[STANDBY_EVERY_LABEL] ?? "");
  const maxPauseMs = pause === undefined ? STANDBY_PAUSE_MS : parseDurationMs(pause);
  if (!(everyMs >= STANDBY_EVERY_MS_MIN && everyMs <= STANDBY_EVERY_MS_MAX)) return undefined;
  const isValid = maxPauseMs >= STANDBY_PAUSE_MS_MIN && maxPauseMs <= STANDBY_PAUSE_MS_MAX;
  if (!isValid) return undefined;
  const failover = failoverSettingsOf(spec, everyMs);
  const settings = { everyMs, maxPauseMs, ...(failover && { failover }) };
  const keep = labels[STANDBY_KEEP_LABEL];
  if (keep === undefined) return settings;
  const keepMs = parseDurationMs(keep);
  const canKeep = keepMs >= STANDBY_KEEP_MS_MIN && keepMs <= STANDBY_KEEP_MS_MAX;
  return canKeep ? { ...settings, keepMs } : undefined;
}

/** Validates a service's standby labels. @throws ControlError `invalid-argument` */
export function validateStandby(spec: ServiceSpec): void {
  const names = Object.keys(spec.labels).filter((name) => name.startsWith("waggle.standby"));
  const known = [
    STANDBY_EVERY_LABEL,
    STANDBY_MAX_PAUSE_LABEL,
    STANDBY_KEEP_LABEL,
    STANDBY_FAILOVER_LABEL,
    STANDBY_MAX_AGE_LABEL,
  ];
  if (names.length === 0) return;
  if (spec.mode.type.startsWith("global") || spec.labels[PIN_VOLUMES_LABEL] === "false") {
    throw invalid(
      `only pinned volumes can have a standby copy. A global service has none, nor has one with ${PIN_VOLUMES_LABEL}=false`,
    );
  }
  const settings = standbySettingsOf(spec);
  if (names.every((name) => known.includes(name)) && settings !== undefined) {
    validateFailoverLabels(spec, settings);
    return;
  }
  throw invalid(
    `a standby needs the label ${STANDBY_EVERY_LABEL}, with a duration from 2s to 7d, such as 5m.` +
      ` Its other labels are ${STANDBY_MAX_PAUSE_LABEL}, from 100ms to 5m, and ${STANDBY_KEEP_LABEL}, from 1m to 366d.` +
      ` Automatic failover has ${STANDBY_FAILOVER_LABEL} and ${STANDBY_MAX_AGE_LABEL}`,
  );
}

/** The copy that a failover would use. */
export function usableCopyOf(view: View, { nodeId, standby }: Volume): StandbyCopy | undefined {
  const copy = standby?.copy;
  if (copy === undefined || copy.isLost === true || copy.nodeId === nodeId) return undefined;
  return view.get("node", copy.nodeId) && copy;
}

/**
 * Whether the volume can safely be unpinned. Afterwards, the next task would get an empty volume,
 * and its copy would replace the standby copy.
 */
export function isReleasable(view: View, volume: Volume): boolean {
  return volume.standby?.settings === undefined || usableCopyOf(view, volume) === undefined;
}

/**
 * Returns a volume's standby status without `failover`, or `undefined` if the volume has no standby
 * copy, and needs none. To list the volumes with a standby, use the key `standby` of the index
 * `state`.
 */
export function copyStatusOf(view: View, volume: Volume, nowMs: number): StandbyStatus | undefined {
  const ofCopy = statusOfCopy(view, volume, nowMs);
  const { nodeId = "", points, isLost } = volume.standby?.copy ?? {};
  if (ofCopy === undefined) return undefined;
  const lease = volume.standby?.lease;
  const status = { ...ofCopy, ...(lease && { hasFence: lease.state !== "offered" }) };
  const problem = status.problem ?? problemOfStore(view, volume, nowMs);
  if (points === undefined || isLost === true) return { ...status, problem };
  const withPoints = { ...status, problem, points: { ...points, nodeId } };
  if (nodeId !== volume.nodeId || status.settings === undefined) return withPoints;
  if (view.count("node") === 1) return { ...withPoints, state: "local" };
  const alone = `Its points in time are on its own node, because no other can keep them. ${SUITABLE_NODE}`;
  return { ...withPoints, state: "missing", problem: problem ?? alone };
}

/** What the node of a standby needs. It continues a sentence about that node. */
export const SUITABLE_NODE =
  "It must be active, run as root with a Docker Engine of its own, have disk space, and meet the constraints of the services.";

/** What is wrong with a store that gets its copies in time. */
function problemOfStore(view: View, { name, standby }: Volume, nowMs: number): string | undefined {
  const { settings, copy } = standby ?? {};
  const node = view.get("node", copy?.nodeId ?? "");
  if (copy === undefined || node === undefined) return undefined;
  const place = `node ${namedNode(view, node.id).name}`;
  if (copy.isDamaged === true) return `The copy on ${place} is damaged. The next copy repairs it.`;
  if (settings?.keepMs === undefined) return undefined;
  const { oldestAtMs = 0, gaveUpAtMs = -Infinity, damagedAtMs } = copy.points ?? {};
  if (nowMs - gaveUpAtMs < POINTS_GIVEN_UP_MS) {
    return `The disk of ${place} was full, so old points in time were given up. The oldest is from ${exactTimeText(oldestAtMs)}. Free disk space there, or shorten \`keep\`.`;
  }
  if (damagedAtMs === undefined) return undefined;
  return `The points in time until ${exactTimeText(damagedAtMs)} may be damaged. Check the disk of ${place}, and see \`swarm-node volume history ${name}\`.`;
}

function statusOfCopy(view: View, volume: Volume, nowMs: number): StandbyStatus | undefined {
  const { settings, problem: { message: problem } = {} } = volume.standby ?? {};
  const copy = usableCopyOf(view, volume);
  const ageMs = copy && Math.max(0, Math.round(nowMs - copy.atMs));
  if (settings === undefined) return copy && { state: "kept", copy, ageMs };
  if (copy === undefined) return { state: problem ? "missing" : "starting", settings, problem };
  const late = (reason: string): StandbyStatus => ({
    state: "late",
    settings,
    copy,
    ageMs,
    problem: problem ?? reason,
  });
  if (view.get("node", copy.nodeId)?.status.state === "down") {
    return late(
      `Node ${namedNode(view, copy.nodeId).name} has the copy, and is down. Start that node.`,
    );
  }
  if (nowMs - copy.atMs <= settings.everyMs) {
    return { state: "fresh", settings, copy, ageMs, problem };
  }
  return late(
    `The next copy has not ended yet. The last one took ${durationText(copy.tookMs)}. If this lasts, ask for copies less often.`,
  );
}

/** Whether the change concerns only the standby of a volume, as each copy does. */
export function changesOnlyStandby(change: Change): boolean {
  const { object } = change;
  if (change.type !== "update" || object.kind !== "volume") return false;
  const { standby, version, updatedAtMs } = object;
  return deepEqual({ ...change.previous, standby, version, updatedAtMs }, object);
}
