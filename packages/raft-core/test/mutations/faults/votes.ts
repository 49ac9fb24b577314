import type { Fault } from "../fault.ts";

/** Faults that `votes.test.ts` catches. */
export const VOTES: readonly Fault[] = [
  {
    name: "a vote is granted although a leader is known in this term",
    missedByGoldens: true,
    edits: [["consensus/vote.ts", 'if (leader !== NO_NODE) return "leader-known";', ""]],
  },
  {
    name: "the lease blocks the election of a leadership transfer",
    missedByGoldens: true,
    edits: [["consensus/step.ts", "message.transfer || !checkQuorum", "!checkQuorum"]],
  },
  {
    name: "a pre-vote of an earlier term is dropped instead of refused",
    missedByGoldens: true,
    edits: [["consensus/step.ts", "refuseEarlierPreVote(state, message);", ""]],
  },
  {
    name: "a member campaigns with a committed membership change that it has not applied",
    missedByGoldens: true,
    edits: [
      ["consensus/campaign.ts", 'if (state.log.hasUnappliedChange()) return "pending-change";', ""],
    ],
  },
  {
    name: "a member campaigns while a snapshot waits to be installed",
    missedByGoldens: true,
    edits: [
      ["consensus/state.ts", "state.log.unstable.snapshot === undefined", "true"],
      ["consensus/campaign.ts", 'if (state.log.hasUnappliedChange()) return "pending-change";', ""],
    ],
  },
  {
    name: "a learner campaigns",
    missedByGoldens: true,
    edits: [["consensus/state.ts", "!state.configuration.learners.has(state.id)", "true"]],
  },
  {
    name: "a refused vote resets the election timer",
    missedByGoldens: true,
    edits: [
      [
        "consensus/vote.ts",
        "if (!reject && !pre) {",
        "state.electionElapsed = 0;\n  if (!reject && !pre) {",
      ],
    ],
  },
  {
    name: "the election timeout is not random",
    missedByGoldens: true,
    edits: [
      [
        "consensus/transitions.ts",
        "electionTicks + Math.floor(random() * electionTicks)",
        "electionTicks",
      ],
    ],
  },
  {
    name: "a second answer of a voter replaces its first",
    missedByGoldens: true,
    edits: [
      ["consensus/candidate.ts", "if (!state.votes.has(from)) state.votes.set", "state.votes.set"],
    ],
  },
  {
    name: "the vote of a term is forgotten without a new term",
    edits: [["consensus/transitions.ts", "if (term !== state.term) {", "{"]],
  },
  {
    name: "a vote that was cast is not repeated",
    edits: [
      ["consensus/vote.ts", "const repeated = vote === message.from;", "const repeated = false;"],
    ],
  },
  {
    name: "a learner refuses its vote",
    edits: [
      [
        "consensus/vote.ts",
        "const repeated = vote === message.from;",
        'if (state.configuration.learners.has(state.id)) return "priority";\n  const repeated = vote === message.from;',
      ],
    ],
  },
  {
    name: "the candidate's log is not checked",
    edits: [
      [
        "consensus/vote.ts",
        'if (!log.isUpToDate(message.index, message.logTerm)) return "log-behind";',
        "",
      ],
    ],
  },
  {
    name: "a longer log counts more than a later term",
    edits: [
      [
        "log/raft-log.ts",
        "(term === this.lastTerm && at >= this.lastIndex)",
        "at >= this.lastIndex",
      ],
    ],
  },
  {
    name: "a vote is sent before it is durable",
    edits: [["consensus/outbox.ts", 'case "vote-response":', ""]],
  },
  {
    name: "term and vote are not synced",
    edits: [["ready-gate.ts", "|| this.#voteChanged(),", ","]],
  },
  {
    name: "half of the voters elect",
    edits: [["quorum/majority.ts", "Math.floor(count / 2) + 1", "Math.ceil(count / 2)"]],
  },
  {
    name: "one half of a joint configuration elects",
    edits: [["quorum/joint.ts", "if (incoming === outgoing) return incoming;", "return incoming;"]],
  },
  {
    name: "a candidate counts its own vote before it is durable",
    edits: [
      [
        "consensus/campaign.ts",
        "send(state, { from: state.id, to: state.id, term, type, reject: false });",
        "state.votes.set(state.id, true);\n  send(state, { from: state.id, to: state.id, term, type, reject: false });",
      ],
    ],
  },
  {
    name: "the term in a response from a non-member is adopted",
    edits: [["consensus/validate.ts", "return !state.progress.has(from);", "return false;"]],
  },
  {
    name: "the lease does not block other elections",
    edits: [
      ["consensus/step.ts", "return state.electionElapsed < electionTicks;", "return false;"],
    ],
  },
  {
    name: "the lease lasts as long as the random timeout",
    edits: [
      [
        "consensus/step.ts",
        "return state.electionElapsed < electionTicks;",
        "return state.electionElapsed < state.electionTimeout;",
      ],
    ],
  },
  {
    name: "a leader that hears no quorum keeps leading",
    edits: [["consensus/tick.ts", "state.options.checkQuorum && !hearsQuorum(state)", "false"]],
  },
  {
    name: "one response counts in every later quorum check",
    edits: [["consensus/tick.ts", "if (id !== state.id) peer.recentlyActive = false;", "{}"]],
  },
  {
    name: "a leader that was cut off is not told of the later term",
    edits: [
      [
        "consensus/step.ts",
        "if (checkQuorum || preVote) answerStaleLeader(state, message.from);",
        "if (false);",
      ],
    ],
  },
  {
    name: "a pre-vote changes the term or the vote",
    edits: [["consensus/vote.ts", "if (!reject && !pre) {", "if (!reject) {"]],
  },
  {
    name: "a granted pre-vote has the voter's term instead of the requested one",
    edits: [["consensus/vote.ts", "reject ? state.term : message.term", "state.term"]],
  },
  {
    name: "a pre-vote granted for another term counts",
    edits: [["consensus/candidate.ts", "reject || term === state.term + 1", "true"]],
  },
  {
    name: "a pre-candidate keeps the responses of its previous round",
    edits: [
      [
        "consensus/transitions.ts",
        "state.votes.clear();\n  state.leader = NO_NODE;",
        "state.leader = NO_NODE;",
      ],
    ],
  },
  {
    name: "a pre-candidate keeps its leader",
    edits: [
      [
        "consensus/transitions.ts",
        "state.votes.clear();\n  state.leader = NO_NODE;",
        "state.votes.clear();",
      ],
    ],
  },
  {
    name: "a member that was removed campaigns",
    edits: [["consensus/state.ts", "state.progress.has(state.id) &&", ""]],
  },
  {
    name: "a member of higher priority lets one of lower priority win",
    edits: [
      [
        "consensus/vote.ts",
        'return isOutranked(state, message) ? "priority" : undefined;',
        "return undefined;",
      ],
    ],
  },
  {
    name: "priority counts more than a longer log",
    edits: [
      [
        "consensus/vote.ts",
        "if (message.index > lastIndex || message.logTerm > lastTerm) return false;",
        "",
      ],
    ],
  },
  {
    name: "a member that cannot campaign refuses by its priority",
    edits: [
      ["consensus/vote.ts", "return obstacleToCampaign(state) === undefined;", "return true;"],
    ],
  },
  {
    name: "a transfer is refused by priority",
    edits: [["consensus/vote.ts", "message.transfer || message.priority", "message.priority"]],
  },
  {
    name: "a candidate that was removed meanwhile becomes the leader",
    edits: [
      [
        "consensus/candidate.ts",
        "if (!isPromotable(state)) becomeFollower(state, state.term, NO_NODE);\n      else if",
        "if",
      ],
    ],
  },
];
