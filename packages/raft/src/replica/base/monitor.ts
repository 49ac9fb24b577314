/** Checks something once per tick, such as the disk or a deadline, and acts on what it finds. */
export interface Monitor {
  /** `nowMs` is the time of the node's clock. An error stops the node. */
  tick(nowMs: number): void;
}
