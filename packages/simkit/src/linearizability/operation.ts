/**
 * A call of one client, from call to return. Times can use any clock; only their order matters. At
 * equal times, calls come before returns, so that such operations overlap.
 */
export interface Operation<Input, Output> {
  /** Name of the client; only for messages. */
  readonly client: string;
  readonly input: Input;
  /**
   * Undefined if the outcome is unknown: the operation may take effect at any time after the call,
   * or never.
   */
  readonly output: Output | undefined;
  readonly calledAt: number;
  /** Ignored if the outcome is unknown. */
  readonly returnedAt: number;
}

/** The behaviour of an object with a single client. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns the state after the operation; undefined if this output is not possible. An undefined
   * output means an unknown outcome: then return the state if the operation takes effect. Must not
   * modify `state`.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Returns equal texts for equal states, and different texts for different ones. */
  fingerprint(state: State): string;
  /**
   * Returns the part of the object that an input affects, if the parts are independent. Each is
   * checked separately, which is much faster. Default: one part.
   */
  partition?(input: Input): string;
}
