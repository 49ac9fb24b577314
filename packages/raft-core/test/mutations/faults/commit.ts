import type { Fault } from "../fault.ts";

/** Faults that `commit.test.ts` catches. */
export const COMMIT: readonly Fault[] = [
  {
    name: "an entry of an earlier term is committed by counting",
    missedByGoldens: true,
    edits: [
      ["consensus/commit.ts", "if (state.log.termAt(index) !== state.term) return false;", ""],
    ],
  },
  {
    name: "a smaller quorum does not trigger a commit",
    missedByGoldens: true,
    edits: [["consensus/switch-configuration.ts", "if (!advanceCommit(state))", ""]],
  },
  {
    name: "entries that are not durable are handed out for applying with asynchronous writes",
    missedByGoldens: true,
    edits: [["log/raft-log.ts", "if (!this.#durableOnly) return", "return"]],
  },
  {
    name: "applying continues at the byte limit",
    missedByGoldens: true,
    edits: [
      [
        "log/raft-log.ts",
        "this.unstable.snapshot !== undefined || this.#applyingPaused",
        "this.unstable.snapshot !== undefined",
      ],
    ],
  },
  {
    name: "half of the voters commit",
    edits: [["quorum/majority.ts", "Math.floor(count / 2) + 1", "Math.ceil(count / 2)"]],
  },
  {
    name: "a leader appends no entry of its own term",
    edits: [
      [
        "consensus/transitions.ts",
        'appendLocal(state, [{ kind: "normal", data: new Uint8Array(0) }]);',
        "",
      ],
    ],
  },
  {
    name: "one half of a joint configuration commits",
    edits: [["quorum/joint.ts", "majorityIndex(voters.outgoing, acknowledged)", "Infinity"]],
  },
  {
    name: "a leader counts its own copy before it is durable",
    edits: [
      [
        "consensus/append-local.ts",
        "send(state, {",
        "state.progress.get(state.id)?.acknowledge(state.log.lastIndex);\n  send(state, {",
      ],
    ],
  },
  {
    name: "a single voter commits its entry before it is durable",
    edits: [
      [
        "consensus/propose.ts",
        "appendLocal(state, allowed);",
        "appendLocal(state, allowed);\n  if (state.configuration.incoming.size === 1) state.log.commitTo(state.log.lastIndex);",
      ],
    ],
  },
  {
    name: "a heartbeat has a commit index that the peer may not have",
    edits: [
      [
        "consensus/replicate.ts",
        "Math.min(peer.match, state.log.committed)",
        "state.log.committed",
      ],
    ],
  },
  {
    name: "a follower commits beyond its matching entries",
    edits: [["consensus/receive.ts", "Math.min(message.commit, matched)", "message.commit"]],
  },
  {
    name: "the commit index decreases",
    edits: [["log/raft-log.ts", "if (to <= this.#committed) return;", ""]],
  },
  {
    name: "a change of only the commit index requires a sync",
    edits: [["ready-gate.ts", "|| this.#voteChanged(),", "|| this.#hardChanged(),"]],
  },
  {
    name: "an acknowledgement is sent before its entries are durable",
    edits: [["consensus/outbox.ts", 'case "append-response":\n    ', ""]],
  },
  {
    name: "the byte limit of applying counts each Ready separately",
    edits: [["log/raft-log.ts", "this.#applyingBytes += bytes;", "this.#applyingBytes = bytes;"]],
  },
  {
    name: "a second Ready is handed out before advance",
    edits: [
      [
        "ready-gate.ts",
        'throw new RaftError({ code: "out-of-turn" }, "ready() before advance() for the last one");',
        "void 0;",
      ],
    ],
  },
  {
    name: "uncommitted bytes have no limit",
    edits: [
      [
        "consensus/propose.ts",
        "const limited = waitingBytes > 0 && bytes > 0;",
        "const limited = false;",
      ],
    ],
  },
  {
    name: "committed bytes still count as uncommitted",
    edits: [
      [
        "ready-gate.ts",
        "state.uncommittedBytes = Math.max(0, state.uncommittedBytes - entriesBytes(entries));",
        "{}",
      ],
    ],
  },
  {
    name: "bytes of an earlier leadership still count as uncommitted",
    edits: [["consensus/transitions.ts", "state.uncommittedBytes = 0;", ""]],
  },
  {
    name: "a leader that was added again counts its own copy before it is durable",
    edits: [
      [
        "consensus/switch-configuration.ts",
        "match: 0 as LogIndex,",
        "match: (id === state.id ? last : 0) as LogIndex,",
      ],
      [
        "consensus/switch-configuration.ts",
        "next: Math.max(last, 1) as LogIndex,",
        "next: (id === state.id ? last + 1 : Math.max(last, 1)) as LogIndex,",
      ],
    ],
  },
  {
    name: "a refused change counts with its own size instead of the empty entry's",
    edits: [
      [
        "consensus/propose.ts",
        "state.uncommittedBytes += entriesBytes(appendDrafts(state, drafts));",
        "state.uncommittedBytes += entriesBytes(drafts);\n  appendDrafts(state, drafts);",
      ],
    ],
  },
];
