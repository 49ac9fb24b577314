import { type PageResult, sleep, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../../clock.ts";
import type { PageRequest, RequestPage } from "../../../ports/pages.ts";

/** Requests of one round that are in flight at the same time. */
const PARALLEL_REQUESTS_MAX = 8;

/** The pause before a round is repeated. */
const REPEAT_MS = 1_000;

/** A route, and the tasks that can answer for it. The first that responds counts. */
export interface Question {
  readonly route: string;
  readonly requests: readonly PageRequest[];
}

interface Round {
  /** Rounds with the same id repeat each other. */
  readonly id: string;
  readonly questions: readonly Question[];
  /** Routes without a response after this time are `unknown`. */
  readonly timeoutMs: number;
}

/** By route. */
type Answers = ReadonlyMap<string, PageResult>;

interface Begun {
  readonly id: string;
  readonly abort: AbortController;
  answers?: Answers;
}

/**
 * Requests the pages of stacks in the background, one round for each stack at a time. A transaction
 * cannot wait for the network, so it starts a round, and a later one takes the answers.
 */
export class PageRounds {
  readonly #requestPage: RequestPage;
  readonly #clock: Clock;
  readonly #rounds = new Map<string, Begun>();
  #onAnswers: ((stack: string) => void) | undefined;

  constructor(requestPage: RequestPage, clock: Clock) {
    this.#requestPage = requestPage;
    this.#clock = clock;
  }

  /** Reports each stack whose answers have arrived. The returned function ends all rounds. */
  watch(onAnswers: (stack: string) => void): () => void {
    this.#onAnswers = onAnswers;
    return () => {
      for (const stack of this.#rounds.keys()) this.forget(stack);
    };
  }

  /** The answers of the round, if they have arrived. Starts it if necessary. */
  answersOf(stack: string, round: Round): Answers | undefined {
    const begun = this.#rounds.get(stack);
    if (begun?.id === round.id) return begun.answers;
    this.#begin(stack, round, 0);
    return undefined;
  }

  /** Drops the answers of the round, and asks again after a pause. */
  repeat(stack: string, round: Round): void {
    this.#begin(stack, round, REPEAT_MS);
  }

  forget(stack: string): void {
    this.#rounds.get(stack)?.abort.abort();
    this.#rounds.delete(stack);
  }

  #begin(stack: string, round: Round, pauseMs: number): void {
    this.forget(stack);
    const begun: Begun = { id: round.id, abort: new AbortController() };
    this.#rounds.set(stack, begun);
    const { signal } = begun.abort;
    const run = async (): Promise<void> => {
      if (pauseMs > 0) await sleep(this.#clock, pauseMs, signal);
      const ask = (deadline: AbortSignal) => this.#ask(round.questions, deadline);
      begun.answers = await withDeadline(this.#clock, round.timeoutMs, ask, signal);
      if (!signal.aborted) this.#onAnswers?.(stack);
    };
    void run();
  }

  async #ask(questions: readonly Question[], signal: AbortSignal): Promise<Answers> {
    const answers = new Map<string, PageResult>();
    const queue = questions.values();
    const work = async (): Promise<void> => {
      for (const { route, requests } of queue) {
        let result: PageResult = "unknown";
        for (const request of requests) {
          if ((result !== "unknown" && result !== "down") || signal.aborted) break;
          result = await this.#requestPage(request, signal);
        }
        answers.set(route, result);
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_REQUESTS_MAX }, work));
    return answers;
  }
}
