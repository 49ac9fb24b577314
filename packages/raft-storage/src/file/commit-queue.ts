import type { CountedBatch } from "./segment/items.ts";
import type { Vfs } from "./vfs/vfs.ts";
import { RaftStoreError } from "../errors.ts";
import { GROUP_BYTES_MAX, QUEUE_LENGTH_MAX } from "../limits.ts";

/** A batch without a result yet. Settling it again has no effect. */
export interface QueuedBatch extends CountedBatch {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

type Job =
  | { readonly type: "append"; readonly queued: QueuedBatch }
  | {
      readonly type: "exclusive";
      readonly run: () => Promise<void>;
      readonly reject: (error: unknown) => void;
    };

/**
 * Serializes store operations. Queued appends are committed together (group commit); every other
 * operation runs on its own.
 */
export class CommitQueue {
  readonly #commit: (group: readonly QueuedBatch[]) => Promise<void> | undefined;
  readonly #yieldToEventLoop: Vfs["turn"];
  #jobs: Job[] = [];
  #running: Promise<void> | undefined;
  #failure: RaftStoreError | undefined;

  /**
   * `commit` returns undefined if it completed synchronously; if it throws, the group is rejected.
   * The second argument yields to the event loop, so that further appends can share the next sync.
   * It also lets a leader's messages leave before a blocking write, so that the disks of all
   * members work at the same time.
   */
  constructor(
    commit: (group: readonly QueuedBatch[]) => Promise<void> | undefined,
    yieldToEventLoop: Vfs["turn"],
  ) {
    this.#commit = commit;
    this.#yieldToEventLoop = yieldToEventLoop;
  }

  /** The error that stopped the queue, if any. */
  get failure(): RaftStoreError | undefined {
    return this.#failure;
  }

  append(queued: QueuedBatch): void {
    this.#push({ type: "append", queued });
  }

  exclusive<T>(operation: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const run = (): Promise<void> => operation().then(resolve, reject);
      this.#push({ type: "exclusive", run, reject });
    });
  }

  /** Rejects all waiting and future calls. */
  fail(error: RaftStoreError): void {
    this.#failure ??= error;
    for (const job of this.#jobs.splice(0)) rejectJob(job, this.#failure);
  }

  /** Runs the operation after all waiting calls, even after a failure. */
  async finish(operation: () => Promise<void>): Promise<void> {
    while (this.#running !== undefined) await this.#running;
    await operation();
  }

  #push(job: Job): void {
    if (this.#failure !== undefined) {
      rejectJob(job, this.#failure);
    } else if (this.#jobs.length >= QUEUE_LENGTH_MAX) {
      const message = `the queue is full: ${this.#jobs.length} calls are waiting`;
      rejectJob(job, new RaftStoreError("too-large", message));
    } else {
      this.#jobs.push(job);
      this.#running ??= this.#run();
    }
  }

  async #run(): Promise<void> {
    await this.#yieldToEventLoop?.();
    for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
      const running = job.type === "append" ? this.#commitGroup() : this.#runExclusive();
      if (running !== undefined) await running;
      if (this.#jobs[0]?.type === "append") await this.#yieldToEventLoop?.();
    }
    // In the same synchronous step as the last check of the queue, so that no job is missed.
    this.#running = undefined;
  }

  async #runExclusive(): Promise<void> {
    const job = this.#jobs.shift();
    if (job?.type === "exclusive") await job.run();
  }

  #commitGroup(): Promise<void> | undefined {
    const group = this.#takeGroup();
    const refuse = (error: unknown): void => {
      // Waiting appends were created under the assumption that this group is written, so they must
      // fail too.
      for (const { reject } of [...group, ...this.#takeAppends()]) reject(error);
    };
    try {
      return this.#commit(group)?.catch(refuse);
    } catch (error) {
      refuse(error);
      return undefined;
    }
  }

  #takeAppends(): readonly QueuedBatch[] {
    const isAppend = (job: Job): job is Job & { readonly type: "append" } => job.type === "append";
    const appends = this.#jobs.filter(isAppend);
    this.#jobs = this.#jobs.filter((job) => !isAppend(job));
    return appends.map(({ queued }) => queued);
  }

  #takeGroup(): readonly QueuedBatch[] {
    const group: QueuedBatch[] = [];
    let bytes = 0;
    let count = 0;
    for (const job of this.#jobs) {
      if (job.type !== "append") break;
      bytes += job.queued.bodyBytes;
      if (count > 0 && bytes > GROUP_BYTES_MAX) break;
      group.push(job.queued);
      count += 1;
    }
    this.#jobs.splice(0, count);
    return group;
  }
}

function rejectJob(job: Job, error: RaftStoreError): void {
  if (job.type === "append") job.queued.reject(error);
  else job.reject(error);
}
