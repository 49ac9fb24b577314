import type { Fault } from "../fault.ts";

/** Faults that `membership.test.ts` catches. */
export const MEMBERSHIP: readonly Fault[] = [
  {
    name: "a change is proposed while another one is in flight",
    missedByGoldens: true,
    edits: [["consensus/propose.ts", "state.pendingChangeIndex = index;", ""]],
  },
  {
    name: "a new leader proposes a change before it has applied the entries of earlier terms",
    missedByGoldens: true,
    edits: [["consensus/transitions.ts", "state.pendingChangeIndex = state.log.lastIndex;", ""]],
  },
  {
    name: "a joint configuration is left twice",
    missedByGoldens: true,
    edits: [
      ["consensus/propose.ts", "if (state.log.applied < state.pendingChangeIndex) return;", ""],
    ],
  },
  {
    name: "a change that cannot be made is put into the log",
    edits: [
      [
        "consensus/propose.ts",
        "if (!isJoint(configuration) && change.changes.length === 0)",
        "if (false)",
      ],
      ["consensus/propose.ts", "applyChange(configuration, change);\n", "\n"],
    ],
  },
  {
    name: "a joint configuration is not left automatically",
    edits: [["ready-gate.ts", "proposeAutoLeave(state);", ""]],
  },
  {
    name: "a removed leader accepts proposals",
    edits: [["consensus/propose.ts", "if (!progress.has(id))", "if (false)"]],
  },
  {
    name: "a removed leader keeps leading",
    edits: [
      ["consensus/switch-configuration.ts", "if (state.options.stepDownOnRemoval)", "if (false)"],
    ],
  },
  {
    name: "a demoted leader keeps leading",
    edits: [
      [
        "consensus/switch-configuration.ts",
        "if (!isVoter(configuration, state.id)) {",
        "if (!state.progress.has(state.id)) {",
      ],
    ],
  },
  {
    name: "a new member counts as inactive",
    edits: [
      ["consensus/switch-configuration.ts", "recentlyActive: true,", "recentlyActive: false,"],
    ],
  },
  {
    name: "a new member is not probed until the next proposal",
    edits: [["consensus/switch-configuration.ts", "maybeSendAppend(state, id, false);", "{}"]],
  },
  {
    name: "the progress of the remaining members is lost",
    edits: [["consensus/switch-configuration.ts", "known ?? freshProgress(", "freshProgress("]],
  },
  {
    name: "a demoted outgoing voter becomes a learner at once",
    edits: [
      [
        "membership/changer.ts",
        "if (draft.outgoing.has(node)) draft.learnersNext.add(node);\n  else ",
        "",
      ],
    ],
  },
  {
    name: "future learners are lost when the joint configuration is left",
    edits: [
      [
        "membership/changer.ts",
        "[...configuration.learners, ...configuration.learnersNext]",
        "configuration.learners",
      ],
    ],
  },
  {
    name: "a joint configuration is lost in a restart",
    edits: [
      ["membership/restore.ts", "new Set(state.votersOutgoing)", "new Set()"],
      ["membership/restore.ts", "new Set(state.learnersNext)", "new Set()"],
      ["membership/restore.ts", "autoLeave: state.autoLeave", "autoLeave: false"],
    ],
  },
  {
    name: "a change that was applied after the snapshot is lost in a restart",
    edits: [["open-state.ts", "replayAppliedChanges(state, snapshot?.index ?? 0);", ""]],
  },
];
