import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@waggle/node/internal";

/**
 * Time for the swarm to reach a state. Generous, because several campaigns may share a few cores.
 */
const DEADLINE_MS = 240_000;
const POLL_MS = 2_000;
const REQUEST_TIMEOUT_MS = 15_000;

/** The progress and the end of one campaign. The first finding ends all of its waits. */
export class Run {
  /** For the logs. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly #failed = new AbortController();
  readonly #startedAt = performance.now();

  constructor(folder: string, interrupted: AbortSignal) {
    this.folder = folder;
    this.signal = AbortSignal.any([interrupted, this.#failed.signal]);
  }

  get minutes(): number {
    return (performance.now() - this.#startedAt) / 60_000;
  }

  get finding(): string | undefined {
    return this.#failed.signal.reason as string | undefined;
  }

  /** Does nothing after the end: what fails then is a consequence. */
  fail(finding: string): void {
    if (!this.signal.aborted) this.#failed.abort(finding);
  }

  /** Writes to the campaign's log, with the time as in the nodes' logs. */
  note(text: string): void {
    appendFileSync(join(this.folder, "campaign.log"), `${new Date().toISOString()} ${text}\n`);
  }

  /** Prints it too. */
  say(text: string): void {
    this.note(text);
    console.log(`${new Date(this.minutes * 60_000).toISOString().slice(11, 19)} ${text}`);
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.signal });
  }

  /**
   * Runs all at the same time. The first that rejects is a finding. Settles when all have ended.
   */
  async all(work: readonly Promise<unknown>[]): Promise<void> {
    await Promise.all(
      work.map((each) => each.catch((error: unknown) => this.fail(messageOf(error)))),
    );
    this.signal.throwIfAborted();
  }

  /** Stops waiting for a request that takes long. It may still take effect. */
  async limit<T>(request: Promise<T>): Promise<T> {
    const answered = new AbortController();
    const signal = AbortSignal.any([answered.signal, this.signal]);
    const timeout = sleep(REQUEST_TIMEOUT_MS, undefined, { signal }).then(() => {
      throw new Error(`no answer within ${REQUEST_TIMEOUT_MS / 1000} s`);
    });
    return Promise.race([request, timeout]).finally(() => answered.abort());
  }

  /** Repeats `attempt` until it resolves. @throws with its last error after the deadline. */
  async until<T>(what: string, attempt: () => Promise<T>, withinMs = DEADLINE_MS): Promise<T> {
    const deadline = performance.now() + withinMs;
    for (let last = ""; ;) {
      this.signal.throwIfAborted();
      try {
        return await attempt();
      } catch (cause) {
        const seen = messageOf(cause);
        if (performance.now() > deadline) {
          throw new Error(`waited ${withinMs / 1000} s for ${what}: ${seen}`, { cause });
        }
        if (seen !== last) this.note(`waiting for ${what}: ${seen}`);
        last = seen;
      }
      await this.sleep(POLL_MS);
    }
  }
}

/** @throws with all problems, if there is one. */
export function refuse(problems: readonly string[]): void {
  if (problems.length > 0) throw new Error([...new Set(problems)].join("\n  "));
}
