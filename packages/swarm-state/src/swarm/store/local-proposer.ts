import type { Proposer } from "./store.ts";

/** Options of {@link createLocalProposer}. */
export interface LocalProposerOptions {
  /** The index before the first entry. @default 0 */
  readonly index?: number;
}

/** A single-node log without persistence; see {@link createLocalProposer}. */
export interface LocalProposer extends Proposer {
  /** Index of the newest entry. */
  readonly index: number;
  /**
   * Sets the function that applies entries, usually the store's `apply`. Call it once, before the
   * first proposal.
   */
  bind(apply: (index: number, data: Uint8Array) => void): void;
}

/**
 * A proposer without Raft, for a single process that keeps its state in memory: tests, planners, or
 * the store used alone. It applies each entry in order, in a microtask. Proposals before `bind` are
 * refused.
 *
 * @example
 * ```ts
 * const proposer = createLocalProposer();
 * const store = createSwarmStore({ proposer, now: Date.now });
 * proposer.bind((index, data) => store.apply(index, data));
 * store.startLeading();
 * ```
 */
export function createLocalProposer(options: LocalProposerOptions = {}): LocalProposer {
  let index = options.index ?? 0;
  let apply: ((index: number, data: Uint8Array) => void) | undefined;
  return {
    get index() {
      return index;
    },
    bind: (target) => {
      apply = target;
    },
    propose: async (data) => {
      await Promise.resolve();
      if (apply === undefined) throw new UnboundError();
      index += 1;
      const own = index;
      apply(own, data);
      return own;
    },
  };
}

/** The error for a proposal made before `bind`. Nothing was appended. */
class UnboundError extends Error {
  override readonly name = "UnboundError";
  readonly outcome = "refused";

  constructor() {
    super("the local proposer is not bound to a store: call bind() first");
  }
}
