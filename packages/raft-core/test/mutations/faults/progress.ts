import type { Fault } from "../fault.ts";

/** Faults that `progress.test.ts` catches. */
export const PROGRESS: readonly Fault[] = [
  {
    name: "a rejection moves a replicating peer to its hint",
    missedByGoldens: true,
    edits: [
      [
        "progress/progress.ts",
        "this.#next = index(this.#match + 1);",
        "this.#next = index(hint + 1);",
      ],
    ],
  },
  {
    name: "a rejection moves a peer below its match index",
    missedByGoldens: true,
    edits: [
      [
        "progress/progress.ts",
        "Math.max(Math.min(rejected, hint + 1), this.#match + 1)",
        "Math.min(rejected, hint + 1)",
      ],
    ],
  },
  {
    name: "a stale rejection from a replicating peer is accepted",
    missedByGoldens: true,
    edits: [["progress/progress.ts", "if (rejected <= this.#match) return false;", ""]],
  },
  {
    name: "the commit index of a heartbeat is not recorded",
    missedByGoldens: true,
    edits: [
      [
        "consensus/replicate.ts",
        'type: "heartbeat", commit, context });\n    peer.sentCommit(commit);',
        'type: "heartbeat", commit, context });',
      ],
    ],
  },
  {
    name: "an empty append pauses a probe",
    missedByGoldens: true,
    edits: [
      [
        "progress/progress.ts",
        "if (entryCount > 0) this.#flowPaused = true;",
        "this.#flowPaused = true;",
      ],
    ],
  },
  {
    name: "a stale rejection from a probed peer is accepted",
    edits: [["progress/progress.ts", "if (rejected !== this.#next - 1) return false;", ""]],
  },
  {
    name: "a rejection with a term moves back one entry at a time",
    edits: [["consensus/responses.ts", "if (message.logTerm > 0)", "if (false)"]],
  },
  {
    name: "a peer stays in replicate after a rejection",
    edits: [["consensus/responses.ts", 'if (peer.state === "replicate") peer.becomeProbe();', ""]],
  },
  {
    name: "a probe sends more appends without a response",
    edits: [["progress/progress.ts", "if (entryCount > 0) this.#flowPaused = true;", ""]],
  },
  {
    name: "a probe is not repeated when the peer responds again",
    edits: [["consensus/responses.ts", "peer.resume();", ""]],
  },
  {
    name: "an unreachable peer stays in replicate",
    edits: [
      ["consensus/delivery-reports.ts", 'if (peer.state === "replicate") peer.becomeProbe();', ""],
    ],
  },
  {
    name: "an up-to-date peer is not probed after it was unreachable",
    edits: [
      [
        "consensus/responses.ts",
        'peer.match < state.log.lastIndex || peer.state === "probe"',
        "peer.match < state.log.lastIndex",
      ],
    ],
  },
  {
    name: "an up-to-date peer stays in probe after it was unreachable",
    edits: [
      [
        "consensus/responses.ts",
        'peer.acknowledge(index) || (peer.match === index && peer.state === "probe")',
        "peer.acknowledge(index)",
      ],
    ],
  },
  {
    name: "appends are sent although the window is full",
    edits: [
      ["consensus/replicate.ts", 'peer.state === "replicate" && peer.inflights.full', "false"],
      [
        "progress/progress.ts",
        'this.#state === "snapshot" || this.#flowPaused',
        'this.#state === "snapshot"',
      ],
    ],
  },
  {
    name: "an acknowledgement does not free the window",
    edits: [["consensus/responses.ts", "peer.inflights.freeTo(index);", ""]],
  },
  {
    name: "in-flight bytes have no limit",
    edits: [["progress/inflights.ts", "|| this.#bytes >= this.#limits.bytes", ""]],
  },
  {
    name: "in-flight bytes stay counted when the window is reset",
    edits: [["progress/inflights.ts", "this.#bytes = 0;", ""]],
  },
  {
    name: "next falls back to match",
    edits: [["progress/progress.ts", "this.#next = index(Math.max(this.#next, match + 1));", ""]],
  },
  {
    name: "the commit index is sent only with entries",
    edits: [["consensus/responses.ts", "peer.canBumpCommit(state.log.committed)", "false"]],
  },
  {
    name: "the same commit index is sent repeatedly",
    edits: [
      [
        "progress/progress.ts",
        "commit > this.#sentCommit && this.#sentCommit < this.#next - 1",
        "true",
      ],
      ["consensus/responses.ts", "if (!reached) return;", ""],
    ],
  },
];
