import { BLOB_CHUNK_BYTES } from "../blobs/limits.ts";
import { REPORT_INTERVAL_MS, SHARED_BLOB_KEEP_MS } from "./limits.ts";

/** Readers of one blob at one worker. With two, the tree is shallow and each gets half the link. */
const FAN_OUT = 2;

/** Workers that should have the blob, or get it from the managers. One may be slow, or die. */
const SEEDS = 3;

/** After this many seeds in all, only the last is replaced. That bounds the managers' traffic. */
const SEEDINGS_MAX = 6;

/** Readers that must blame a worker before it gets no others. One may be at fault itself. */
const COMPLAINTS_MAX = 2;

/** Failed workers in a row, after which a reader gets the rest from the managers. */
const FAILURES_MAX = 3;

/** A reader is slow if it gets at most this share of the best rate. */
const SLOW_SHARE = 1 / 5;

/** What a slow reader must have missed before it moves. A move discards a part of a piece. */
const MISSED_BYTES_MIN = 2 * BLOB_CHUNK_BYTES;

/** Time without a byte after which a reader lags, although no other is ahead of it. */
const STANDSTILL_MS = 7_000;

/** A worker that has not reported for this long gets no new readers. */
const REPORT_OVERDUE_MS = 2 * REPORT_INTERVAL_MS;

/** What a reader says about itself, every `REPORT_INTERVAL_MS` and when its source fails. */
export interface Progress {
  /** The bytes that it has checked. */
  readonly offset: number;
  /** The bytes that have arrived since its last report. A slow link takes long for one piece. */
  readonly gain: number;
  /** The downloads that share its link, including this one. Default: 1. */
  readonly downloads?: number | undefined;
  /** Set while it stores the blob for others. The tickets of its readers derive from it. */
  readonly key?: string | undefined;
  /** Whether it waits for its source. Otherwise its own executor sets the pace. */
  readonly isWaiting: boolean;
  /** The worker that has just failed to deliver. */
  readonly failedSourceId?: string | undefined;
}

/** A worker that reads the blob, or has read it. */
export class TreeNode {
  readonly nodeId: string;
  offset = 0;
  key: string | undefined;
  /** `undefined` before its first report, and after its last. */
  source: TreeNode | "managers" | undefined;
  readers = 0;
  /** Until when it may get new readers. */
  servesUntilMs = 0;
  /** The ids of the readers that have blamed it. */
  readonly complaints = new Set<string>();
  /** Sources that have failed since its last progress. It is never reset from `FAILURES_MAX`. */
  failures = 0;
  /** When it arrived, or last got a byte. */
  advancedAtMs = 0;
  /** Consecutive reports in which it lagged. */
  laggingReports = 0;
  /** The bytes that it would have got in addition during these reports, at the best rate. */
  missedBytes = 0;
  /** Lagging reports that move it. It doubles with each move, because the reader may be slow. */
  patience = 1;

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }
}

/**
 * Chooses the source of each reader of one blob. A few read from the managers, and each of the
 * others from a worker that has the blob or is receiving it. The readers thus form trees.
 */
export class SourceTree {
  readonly #size: number;
  /** The workers that store the blob, by id, in the order of their arrival. */
  readonly #servers = new Map<string, TreeNode>();
  #seedings = 0;
  /** The most that any reader has got between two reports. */
  #bestGain = 0;
  /** The greatest offset of any reader. */
  #front = 0;

  constructor(size: number) {
    this.#size = size;
  }

  /** Records a reader's progress, and updates its `source`. */
  report(node: TreeNode, progress: Progress, nowMs: number): void {
    const { gain, failedSourceId } = progress;
    const offset = Math.min(progress.offset, this.#size);
    const isNew = node.source === undefined;
    const isComplete = offset === this.#size;
    if (offset > node.offset && node.failures < FAILURES_MAX) node.failures = 0;
    node.offset = offset;
    node.key = progress.key;
    if (isNew || gain > 0) node.advancedAtMs = nowMs;
    node.servesUntilMs = nowMs + (isComplete ? SHARED_BLOB_KEEP_MS : REPORT_OVERDUE_MS);
    this.#bestGain = Math.max(this.#bestGain, gain);
    this.#front = Math.max(this.#front, offset);
    if (isNew && node.key !== undefined) this.#servers.set(node.nodeId, node);

    if (isComplete) attach(node, undefined);
    else if (failedSourceId !== undefined) this.#replaceFailedSource(node, failedSourceId, nowMs);
    else if (isNew || isUselessSeed(node, nowMs)) this.#reassign(node, nowMs);
    else this.#checkPace(node, progress, nowMs);
  }

  /** The reader has ended. If it has the whole blob, it remains a source. */
  leave(node: TreeNode): void {
    attach(node, undefined);
    const isListed = this.#servers.get(node.nodeId) === node;
    if (isListed && node.offset < this.#size) this.#servers.delete(node.nodeId);
  }

  #replaceFailedSource(node: TreeNode, sourceId: string, nowMs: number): void {
    this.#servers.get(sourceId)?.complaints.add(node.nodeId);
    node.failures += 1;
    node.laggingReports = 0;
    if (node.failures >= FAILURES_MAX) attach(node, "managers");
    else this.#reassign(node, nowMs);
  }

  /**
   * Moves a reader that is both slow and far behind, or that has stood still for long. Slowness
   * alone means nothing: at the front, the managers' links set the pace.
   */
  #checkPace(node: TreeNode, { gain, downloads = 1, isWaiting }: Progress, nowMs: number): void {
    const isFarAhead = (offset: number): boolean =>
      offset - node.offset > 2 * (offset === this.#size ? gain : Math.max(gain, BLOB_CHUNK_BYTES));
    const fairGain = this.#bestGain / downloads;
    const isBehind = gain <= fairGain * SLOW_SHARE && isFarAhead(this.#front);
    const standsStill = nowMs - lastAdvanceMs(node) >= STANDSTILL_MS;
    if (!isBehind && !standsStill) {
      node.laggingReports = 0;
      if (gain > 0) node.patience = 1;
      return;
    }
    node.missedBytes = (node.laggingReports === 0 ? 0 : node.missedBytes) + fairGain - gain;
    node.laggingReports += 1;
    if (!isWaiting || node.laggingReports < node.patience || node.failures >= FAILURES_MAX) return;
    if (!standsStill && node.missedBytes < MISSED_BYTES_MIN) return;
    const { source } = node;
    // A source that is not ahead lags itself, and may recover.
    if (typeof source === "object" && isFarAhead(source.offset)) source.complaints.add(node.nodeId);
    this.#reassign(node, nowMs);
    if (node.source === source) return;
    node.laggingReports = 0;
    node.patience *= 2;
  }

  #reassign(node: TreeNode, nowMs: number): void {
    const maySeed = node.key !== undefined && node.source !== "managers";
    attach(node, undefined);
    let best: TreeNode | undefined;
    let seeds = 0;
    for (const server of this.#servers.values()) {
      if (server.nodeId === node.nodeId || !isServing(server, nowMs)) continue;
      if (this.#isSeed(server)) seeds += 1;
      if (server.readers >= FAN_OUT || server.complaints.has(node.nodeId)) continue;
      if (this.#isBetter(server, best) && !dependsOn(server, node)) best = server;
    }
    const isSeed = maySeed && seeds < (this.#seedings < SEEDINGS_MAX ? SEEDS : 1);
    if (isSeed) this.#seedings += 1;
    attach(node, isSeed || best === undefined ? "managers" : best);
  }

  #isSeed({ offset, source, laggingReports }: TreeNode): boolean {
    return offset === this.#size || (source === "managers" && laggingReports === 0);
  }

  /**
   * Among equal workers that still read, the earliest wins, which keeps the tree shallow. But each
   * worker of a level gets one reader before any gets a second, which would halve its rate.
   */
  #isBetter(server: TreeNode, other: TreeNode | undefined): boolean {
    if (other === undefined || server.offset > other.offset) return true;
    if (server.offset < other.offset || server.readers >= other.readers) return false;
    return server.offset === this.#size || depthOf(server) <= depthOf(other);
  }
}

function attach(node: TreeNode, source: TreeNode["source"]): void {
  if (typeof node.source === "object") node.source.readers -= 1;
  node.source = source;
  if (typeof source === "object") source.readers += 1;
}

function depthOf({ source }: TreeNode): number {
  return typeof source === "object" ? 1 + depthOf(source) : 0;
}

function isServing({ key, servesUntilMs, complaints }: TreeNode, nowMs: number): boolean {
  return key !== undefined && nowMs < servesUntilMs && complaints.size < COMPLAINTS_MAX;
}

/** Whether it takes the managers' bandwidth only for itself, although it could read elsewhere. */
function isUselessSeed(node: TreeNode, nowMs: number): boolean {
  return node.source === "managers" && node.failures < FAILURES_MAX && !isServing(node, nowMs);
}

/** When it last got a byte, or a worker did whose next piece it waits for. */
function lastAdvanceMs({ advancedAtMs, offset, source }: TreeNode): number {
  if (typeof source !== "object" || source.offset > offset) return advancedAtMs;
  return Math.max(advancedAtMs, lastAdvanceMs(source));
}

/** Whether the bytes of `node` pass through `other`. */
function dependsOn(node: TreeNode, other: TreeNode): boolean {
  for (let at = node.source; typeof at === "object"; at = at.source) {
    if (at.nodeId === other.nodeId) return true;
  }
  return false;
}
