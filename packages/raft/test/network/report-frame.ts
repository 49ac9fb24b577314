import { encodeMessage } from "@waggle/raft-core/codec";
import { EMPTY_RECORD } from "../../src/identity/record.ts";
import { encodeJson } from "../../src/internal/json.ts";
import { encodeMessages, type Hello } from "../../src/network/frames.ts";
import { type PeerReport, wrapReport } from "../../src/network/report.ts";

/** The frame that follows the hello on `raft/1`, from a member that knows nothing of its group. */
export function reportFrame(ends: Hello): Uint8Array {
  const report: PeerReport = {
    term: 0,
    isLeader: false,
    isPersistent: false,
    record: EMPTY_RECORD,
    membersAt: { index: 0, term: 0 },
  };
  return encodeMessages([encodeMessage(wrapReport(ends, encodeJson(report)))]);
}
