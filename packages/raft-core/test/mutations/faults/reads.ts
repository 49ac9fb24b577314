import type { Fault } from "../fault.ts";

/** Faults that `reads.test.ts` catches. */
export const READS: readonly Fault[] = [
  {
    name: "one half of a joint configuration confirms a read",
    edits: [
      [
        "consensus/serve-read.ts",
        "jointIndex(state.configuration,",
        "jointIndex({ ...state.configuration, outgoing: new Set() },",
      ],
    ],
  },
  {
    name: "a read is answered before a quorum confirms it",
    edits: [
      [
        "consensus/serve-read.ts",
        "state.reads.takeConfirmed(round)",
        "state.reads.takeConfirmed(state.reads.newest)",
      ],
    ],
  },
  {
    name: "an answer to an earlier read confirms a later one",
    edits: [
      [
        "consensus/responses.ts",
        "state.reads.acknowledge(message.from, round);",
        "state.reads.acknowledge(message.from, state.reads.newest);",
      ],
    ],
  },
  {
    name: "a heartbeat has no read context",
    edits: [["consensus/replicate.ts", "encodeRound(state.reads.round)", "encodeRound(0)"]],
  },
  {
    name: "reads from before the first commit of the term are dropped",
    edits: [["consensus/serve-read.ts", "reads.postpone(request);", ""]],
  },
  {
    name: "reads from before the first commit of the term are answered",
    edits: [["consensus/serve-read.ts", "log.termAt(log.committed) === term", "true"]],
  },
  {
    name: "a lease answers reads from before the first commit of the term",
    edits: [
      [
        "consensus/serve-read.ts",
        "if (!hasCommittedInTerm(state)) {",
        'if (options.readMode !== "lease" && !hasCommittedInTerm(state)) {',
      ],
    ],
  },
  {
    name: "reads keep waiting after the quorum shrank to the members that answered",
    edits: [["consensus/switch-configuration.ts", "answerConfirmedReads(state);", ""]],
  },
  {
    name: "reads survive the end of the leadership",
    edits: [["consensus/transitions.ts", "state.reads.clear();", ""]],
  },
  {
    name: "a read that is forwarded carries a term",
    edits: [["core.ts", "term: 0 as Term", "term: this.#state.term"]],
  },
  {
    name: "a leader drops a read that carries no term",
    edits: [["consensus/step.ts", 'message.type === "read-index" || message.term === 0', "false"]],
  },
  {
    name: "a leader without other voters does not answer a learner's read",
    edits: [
      [
        "consensus/serve-read.ts",
        "if (from === state.id) state.readStates",
        "if (from === state.id || state.configuration.incoming.size === 1) state.readStates",
      ],
    ],
  },
  {
    name: "a voter that is alone in both halves waits for others to confirm its read",
    edits: [
      [
        "consensus/serve-read.ts",
        "  answerConfirmedReads(state);\n  return reads.round > 0;",
        "  return reads.round > 0;",
      ],
    ],
  },
  {
    name: "a lease is trusted although no quorum was heard since the last check",
    edits: [["consensus/serve-read.ts", " && isQuorumActive(state);", ";"]],
  },
  {
    name: "a lease is trusted during a leadership transfer",
    edits: [
      [
        "consensus/serve-read.ts",
        "state.transferee === NO_NODE && isQuorumActive",
        "isQuorumActive",
      ],
    ],
  },
];
