import type { Fault } from "../fault.ts";

/** Faults that `snapshots.test.ts` catches. */
export const SNAPSHOTS: readonly Fault[] = [
  {
    name: "a snapshot is sent to a silent peer",
    missedByGoldens: true,
    edits: [["consensus/replicate.ts", "if (!peer.recentlyActive) {", "if (false) {"]],
  },
  {
    name: "a snapshot of entries that the log has replaces the log",
    missedByGoldens: true,
    edits: [["consensus/receive.ts", "if (log.matches(index, term)) {", "if (false) {"]],
  },
  {
    name: "the term of a compacted entry is read as 0",
    edits: [
      [
        "log/raft-log.ts",
        "at === this.#anchor.index ? this.#anchor.term : undefined",
        "at === this.#anchor.index ? this.#anchor.term : (0 as Term)",
      ],
      [
        "log/raft-log.ts",
        "if (from <= this.#anchor.index) return undefined;",
        "if (from <= this.#anchor.index) return EMPTY_PAGE;",
      ],
    ],
  },
  {
    name: "a peer that waits for a snapshot is sent appends",
    edits: [
      [
        "progress/progress.ts",
        'this.#state === "snapshot" || this.#flowPaused',
        "this.#flowPaused",
      ],
    ],
  },
  {
    name: "only the snapshot that was sent last ends the wait for it",
    edits: [
      [
        "consensus/responses.ts",
        "if (peer.match + 1 < state.log.firstIndex) return;",
        "if (peer.match < peer.pendingSnapshot) return;",
      ],
    ],
  },
  {
    name: "a failed snapshot counts as delivered",
    edits: [
      ["consensus/delivery-reports.ts", 'if (outcome === "failed") peer.snapshotFailed();', ""],
    ],
  },
  {
    name: "a delivered snapshot is sent again",
    edits: [
      [
        "progress/progress.ts",
        "Math.max(this.#match + 1, this.#pendingSnapshot + 1)",
        "this.#match + 1",
      ],
    ],
  },
  {
    name: "a peer is sent appends after a snapshot report, before it responds",
    edits: [["consensus/delivery-reports.ts", "peer.pause();", ""]],
  },
  {
    name: "a snapshot below the commit index is accepted",
    edits: [["consensus/receive.ts", "if (index <= log.committed) return false;", ""]],
  },
  {
    name: "a snapshot that does not list its receiver is refused",
    edits: [
      [
        "consensus/receive.ts",
        "if (index <= log.committed) return false;",
        "if (index <= log.committed || !confState.voters.includes(state.id)) return false;",
      ],
    ],
  },
  {
    name: "a snapshot is acknowledged before it is durable",
    edits: [["consensus/outbox.ts", 'case "append-response":\n    ', ""]],
  },
  {
    name: "a snapshot does not advance the durable index",
    edits: [["log/unstable.ts", "this.#from = index(snapshot.metadata.index + 1);", ""]],
  },
  {
    name: "the members of a snapshot are ignored",
    edits: [
      ["consensus/receive.ts", "switchConfiguration(state, configurationOf(confState));", ""],
    ],
  },
];
