/** The result of one check of `swarm-node doctor`. */
export interface Finding {
  /**
   * `fault`: something does not work. `warning`: it works, but is at risk, or could not be checked.
   */
  readonly level: "ok" | "warning" | "fault";
  /** A stable name of the check, for scripts, such as `vxlan-port`. */
  readonly check: string;
  /** What was checked: a node, a path such as `a -> b`, or a service. */
  readonly subject: string;
  /** One sentence, without a full stop. */
  readonly message: string;
  /** The command that fixes it, or else what to do. */
  readonly fix?: string;
}
