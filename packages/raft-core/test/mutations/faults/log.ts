import type { Fault } from "../fault.ts";

/** Faults that `log.test.ts` catches. */
export const LOG: readonly Fault[] = [
  {
    name: "an append below the commit index is not acknowledged with the commit index",
    missedByGoldens: true,
    edits: [["consensus/receive.ts", "if (message.index < log.committed) {", "if (false) {"]],
  },
  {
    name: "overwritten entries count as being written",
    missedByGoldens: true,
    edits: [
      ["log/unstable.ts", "this.#unwrittenFrom = index(Math.min(this.#unwrittenFrom, first));", ""],
    ],
  },
  {
    name: "the end of a log stays when its middle is overwritten",
    missedByGoldens: true,
    edits: [
      [
        "log/raft-log.ts",
        "if (first.index <= this.lastIndex) this.#entries.length = first.index - this.#base - 1;",
        "const rest = this.#entries.splice(first.index - this.#base - 1);",
      ],
      [
        "log/raft-log.ts",
        "this.unstable.overwritten(first.index);",
        "this.#entries.push(...rest.slice(entries.length));\n    this.unstable.overwritten(first.index);",
      ],
    ],
  },
  {
    name: "an append below the compacted index is refused",
    edits: [["consensus/receive.ts", "if (message.index < log.committed) {", "if (false) {"]],
  },
  {
    name: "an append that repeats the middle of the log truncates its end",
    edits: [
      [
        "log/raft-log.ts",
        "if (!this.matches(entry.index, entry.term)) break;",
        "if (entry.index > this.#committed) break;",
      ],
    ],
  },
  {
    name: "an append with a wrong previous term is accepted",
    edits: [
      [
        "log/raft-log.ts",
        "if (!this.matches(previous, previousTerm)) return undefined;",
        "if (previous > this.lastIndex) return undefined;",
      ],
    ],
  },
  {
    name: "the write of overwritten entries marks the new ones as durable",
    edits: [["log/raft-log.ts", 'this.matches(at, term) ? undefined : "other-term"', "undefined"]],
  },
  {
    name: "the response to an earlier write counts after the same entries were appended again (ABA)",
    edits: [["ready-gate.ts", "if (messageTerm < term)", "if (false)"]],
  },
  {
    name: "a write without entries does not report the last index",
    edits: [
      [
        "ready-gate.ts",
        "state.log.unstableCount > 0 || snapshot !== undefined",
        "entries.length > 0 || snapshot !== undefined",
      ],
    ],
  },
  {
    name: "entries are handed out for writing twice",
    edits: [
      [
        "log/unstable.ts",
        "this.#unwrittenFrom = index(Math.max(this.#unwrittenFrom, last + 1));",
        "",
      ],
      [
        "log/unstable.ts",
        "this.#unwrittenFrom = index(Math.max(this.#unwrittenFrom, this.#from));",
        "",
      ],
    ],
  },
];
