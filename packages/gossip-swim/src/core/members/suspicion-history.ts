/** The history of a suspicion. */
export interface SuspicionRecord {
  /** Names of the members that suspected it, the first accuser first. Unknown ones are left out. */
  readonly accusers: readonly string[];
  /**
   * Time of the clock that drives the core; with the driver's default clock: `performance.now()`.
   */
  readonly startedMs: number;
  /** Undefined while the suspicion lasts. */
  readonly endedMs: number | undefined;
  /** `refuted`: the member answered with this incarnation. `failed`: `by` declared it dead. */
  readonly outcome:
    | { readonly type: "open" }
    | { readonly type: "refuted"; readonly incarnation: number }
    | { readonly type: "failed"; readonly by: string }
    | { readonly type: "left" };
}
