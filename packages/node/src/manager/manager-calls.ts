import type { RaftJson } from "@waggle/engine-api";
import * as z from "zod";

const number = z.number();
const points = z.array(number.nullable()).readonly();
const series = z.looseObject({ Mean: points, Max: points });

/** A `RaftJson`. Fields of later releases are kept. */
const raftReport: z.ZodType<RaftJson> = z.looseObject({
  Role: z.string(),
  Learner: z.boolean(),
  Term: number,
  LastIndex: number,
  CommitIndex: number,
  AppliedIndex: number,
  Snapshots: z.looseObject({
    Index: number,
    Taken: number,
    Sent: number,
    Received: number,
    InProgress: z
      .array(
        z.looseObject({
          Direction: z.enum(["sending", "receiving"]),
          Bytes: number,
          DoneBytes: number,
        }),
      )
      .readonly(),
  }),
  Terms: z.array(z.looseObject({ Term: number, Leader: z.string(), At: number })).readonly(),
  Latency: z.looseObject({
    Start: number,
    Step: number,
    Commit: series,
    Apply: series,
    Sync: series,
  }),
});

/** The calls of `manager/1` that the node handles. `Manager.answer` handles all others. */
export const RAFT_CALLS = {
  /** Term and index of the last entry of the manager's log. */
  getLogPosition: { answer: z.object({ term: number, index: number }) },
  getRaftReport: { answer: raftReport },
  /** The manager's `PEER_VERSION`. Managers of 0.30.0 do not know this call. */
  getPeerVersion: { answer: number },
};
