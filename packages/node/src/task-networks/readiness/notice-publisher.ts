import type { NetworkMember, Task } from "@waggle/swarm-state";
import { taskStateRank } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { NOTICE_ENTRIES_ANNOUNCED_MAX, NOTICE_PAST_ENTRIES_MAX } from "../limits.ts";
import { encodeNotice } from "./notice.ts";

/** Time for which a node counts as one that has changed its notice lately. */
const NOTICE_SENDERS_WINDOW_MS = 60_000;
/**
 * Time without changes after which a readiness notice drops all tasks that the replicated state has
 * caught up with.
 */
const NOTICE_PAST_ENTRIES_MS = 600_000;

/** Shortest time between two comparisons of a node's tasks with its readiness notice in gossip. */
const NOTICE_CHECK_MS = 50;
/**
 * Mean time between two changes of a node's notice, per node that has changed its own lately. So
 * the whole swarm makes about ten changes a second at most. Without managers, the end of a task
 * does not wait.
 */
const NOTICE_GAP_MS_PER_SENDER = 100;
/**
 * Minimum time between a readiness notice that is too large for a gossip message and the next
 * notice.
 */
const NOTICE_LARGE_GAP_MS = 2_000;

export type OwnTask = Pick<
  Task,
  "id" | "desiredState" | "jobIteration" | "addresses" | "relayNetworkIds"
> & {
  readonly status: Pick<Task["status"], "state">;
};

export interface NoticePublisherOptions {
  /** This node's tasks, with the status that they have here. */
  readonly tasks: () => readonly OwnTask[];
  /** Whether the task has the state `running`, and is not ending. */
  readonly runs: (taskId: string) => boolean;
  /** A task as the managers last described it. */
  readonly memberOf: (taskId: string) => Pick<NetworkMember, "ready" | "isStarting"> | undefined;
  /** Whether no manager with a quorum can be reached. */
  readonly isAlone: () => boolean;
  readonly publish: (meta: Uint8Array) => void;
  readonly clock: Pick<Clock, "awake" | "setTimer">;
  readonly random: () => number;
}

/**
 * Publishes this node's readiness notice. Notices share gossip bandwidth with failure detection,
 * so, as in RTCP, the interval between changes grows with the number of recent senders. Only a
 * task's exit is published immediately, if no manager can report it.
 */
export class NoticePublisher {
  readonly #options: NoticePublisherOptions;
  /** Whether each task runs, as last published. The oldest entry is the first. */
  #published: ReadonlyMap<string, boolean> = new Map();
  #publishedAtMs = -Infinity;
  /** When each node last changed its notice. The earliest is the first. */
  readonly #senders = new Map<string, number>();
  /** Jitter from 0.5 to 1.5, which desynchronizes nodes that changed together. */
  #gapFactor = 1;
  /** The earliest time of the next check. */
  #checkFromMs = Infinity;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;

  constructor(options: NoticePublisherOptions) {
    this.#options = options;
  }

  /**
   * Starts publishing. With `isResumed`, immediately replaces the previous process's notice,
   * without waiting for the managers' view of the tasks.
   */
  start({ isResumed }: { readonly isResumed: boolean }): void {
    this.#checkFromMs = -Infinity;
    if (isResumed) {
      const { tasks, runs } = this.#options;
      const stopped = tasks().filter((task) => shouldServe(task) && !runs(task.id));
      this.#publish(new Map(stopped.map(({ id }) => [id, false])));
    }
    this.changed();
  }

  stop(): void {
    this.#checkFromMs = Infinity;
    this.#timer?.cancel();
  }

  /** Schedules a check. Call it when one of the option callbacks may return a different result. */
  changed(): void {
    this.#checkAt(this.#options.clock.awake());
  }

  /** Call it when another node has changed its notice. */
  recordSender(nodeId: string): void {
    this.#senders.delete(nodeId);
    this.#senders.set(nodeId, this.#options.clock.awake());
    this.#countSenders();
  }

  #checkAt(wantedMs: number): void {
    const { clock } = this.#options;
    const atMs = Math.max(wantedMs, this.#checkFromMs);
    if (atMs >= (this.#timer?.atMs ?? Infinity)) return;
    this.#timer?.cancel();
    const delayMs = Math.max(0, atMs - clock.awake());
    this.#timer = { atMs, cancel: clock.setTimer(delayMs, () => this.#check(), { ref: false }) };
  }

  #check(): void {
    const nowMs = this.#options.clock.awake();
    this.#timer = undefined;
    this.#checkFromMs = nowMs + NOTICE_CHECK_MS;
    const tasks = this.#options.tasks();
    const news = this.#news(tasks);
    const changeFromMs =
      this.#publishedAtMs + this.#countSenders() * NOTICE_GAP_MS_PER_SENDER * this.#gapFactor;
    const due =
      nowMs >= changeFromMs
        ? news
        : news.filter(([, isRunning]) => !isRunning && this.#options.isAlone());
    const isOld = news.length === 0 && nowMs >= this.#publishedAtMs + NOTICE_PAST_ENTRIES_MS;
    const next = new Map(this.#published);
    for (const [id, isRunning] of due) {
      next.delete(id);
      if (!isRunning || this.#options.memberOf(id)?.ready !== true) next.set(id, isRunning);
    }
    const kept = this.#trimmed(next, tasks, isOld ? 0 : NOTICE_PAST_ENTRIES_MAX);
    if (due.length > 0 || (isOld && kept.size < next.size)) this.#publish(kept);
    if (due.length < news.length) this.#checkAt(changeFromMs);
    else if (!isOld && kept.size > 0) this.#checkAt(this.#publishedAtMs + NOTICE_PAST_ENTRIES_MS);
  }

  /** The tasks whose running state other nodes may have wrong, each with its actual state. */
  #news(tasks: readonly OwnTask[]): (readonly [string, boolean])[] {
    const isAlone = this.#options.isAlone();
    const news: (readonly [string, boolean])[] = [];
    for (const task of tasks) {
      const isRunning = this.#options.runs(task.id);
      const published = this.#published.get(task.id);
      const isNews =
        published === undefined ? this.#differs(task, isAlone) : published !== isRunning;
      if (isNews) news.push([task.id, isRunning]);
    }
    return news;
  }

  #differs(task: OwnTask, isAlone: boolean): boolean {
    const { ready = false, isStarting = false } = this.#options.memberOf(task.id) ?? {};
    if (task.desiredState !== "running") return false;
    if (this.#options.runs(task.id)) return isStarting && isAlone;
    // The tasks of a job end all the time, and often on all nodes simultaneously.
    if (task.jobIteration !== undefined && !isAlone) return false;
    // Other nodes may have learned already that it ran.
    return ready || (isStarting && taskStateRank(task.status.state) > taskStateRank("starting"));
  }

  /**
   * Drops the entries that the replicated state has caught up with, except the newest `pastMax`,
   * because other nodes may lag behind.
   */
  #trimmed(
    entries: ReadonlyMap<string, boolean>,
    tasks: readonly OwnTask[],
    pastMax: number,
  ): Map<string, boolean> {
    // Also keep tasks that are assigned to serve: after a reboot, the network members may not be
    // known yet.
    const wanted = new Set(tasks.filter(shouldServe).map(({ id }) => id));
    const past = [...entries].filter(([id, isRunning]) => {
      const member = this.#options.memberOf(id);
      return isRunning ? member?.isStarting !== true : member === undefined && !wanted.has(id);
    });
    const kept = new Map(entries);
    for (const [id] of past.slice(0, Math.max(0, past.length - pastMax))) kept.delete(id);
    return kept;
  }

  #publish(entries: ReadonlyMap<string, boolean>): void {
    const { clock, random, publish } = this.#options;
    const nowMs = clock.awake();
    this.#published = entries;
    this.#publishedAtMs = nowMs;
    this.#gapFactor = 0.5 + random();
    if (entries.size > NOTICE_ENTRIES_ANNOUNCED_MAX) {
      this.#checkFromMs = nowMs + NOTICE_LARGE_GAP_MS;
    }
    publish(encodeNotice(entries));
  }

  /** Counts the recent senders, including this node. */
  #countSenders(): number {
    const sinceMs = this.#options.clock.awake() - NOTICE_SENDERS_WINDOW_MS;
    for (const [nodeId, atMs] of this.#senders) {
      if (atMs >= sinceMs) break;
      this.#senders.delete(nodeId);
    }
    return this.#senders.size + 1;
  }
}

/**
 * Whether the task is assigned to serve traffic: it should be running, is not part of a job, and is
 * in a network.
 */
function shouldServe({ desiredState, jobIteration, addresses, relayNetworkIds }: OwnTask): boolean {
  const isInNetwork = (addresses ?? relayNetworkIds) !== undefined;
  return desiredState === "running" && jobIteration === undefined && isInNetwork;
}
