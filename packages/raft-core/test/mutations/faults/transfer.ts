import type { Fault } from "../fault.ts";

/** Faults that `transfer.test.ts` catches. */
export const TRANSFER: readonly Fault[] = [
  {
    name: "a transfer never ends",
    missedByGoldens: true,
    edits: [["consensus/tick.ts", "abortTransfer(state);", ""]],
  },
  {
    name: "proposals are accepted during a transfer",
    missedByGoldens: true,
    edits: [["consensus/propose.ts", "if (transferee !== NO_NODE)", "if (false)"]],
  },
  {
    name: "a transfer ends with the current election period",
    edits: [["consensus/transfer.ts", "state.electionElapsed = 0;", ""]],
  },
  {
    name: "timeout-now is sent at once although the target lacks entries",
    edits: [["consensus/transfer.ts", "if (peer.match === state.log.lastIndex)", "if (true)"]],
  },
  {
    name: "timeout-now is sent before the target has the last entry",
    edits: [
      ["consensus/transfer.ts", "if (state.progress.get(from)?.match === state.log.lastIndex)", ""],
    ],
  },
  {
    name: "timeout-now is not sent to an up-to-date target",
    edits: [["consensus/transfer.ts", "if (peer.match === state.log.lastIndex)", "if (false)"]],
  },
  {
    name: "a lagging target is not brought up to date",
    edits: [["consensus/transfer.ts", "else maybeSendAppend(state, to, true);", ""]],
  },
  {
    name: "leadership goes to a learner",
    edits: [["consensus/transfer.ts", "if (!isVoter(state.configuration, to))", "if (false)"]],
  },
  {
    name: "a transfer continues although its target is no longer a voter",
    edits: [["consensus/switch-configuration.ts", "state.transferee !== NO_NODE &&", "false &&"]],
  },
  {
    name: "a transfer survives the end of the leadership",
    edits: [["consensus/transitions.ts", "state.transferee = NO_NODE;", ""]],
  },
  {
    name: "a second target does not replace the first",
    edits: [
      [
        "consensus/transfer.ts",
        "if (state.transferee === to) {",
        "if (state.transferee !== NO_NODE) {",
      ],
    ],
  },
  {
    name: "the target asks for pre-votes",
    edits: [
      [
        "consensus/follower.ts",
        'startElection(state, "transfer");',
        'startElection(state, "pre");',
      ],
    ],
  },
];
