import { fields } from "./protobuf.ts";

/** Numbers of fields in BuildKit's messages `StatusResponse`, `Vertex` and `VertexLog`. */
const STATUS = { step: 1, log: 3 };
const STEP_NAME = 3;
const LOG_TEXT = 4;

/**
 * Returns a function that turns BuildKit's reports, which are protocol buffers, into the names of
 * new steps and their output.
 */
export function createTraceReader(): (report: Buffer) => string {
  const named = new Set<string>();
  return (report) => {
    let text = "";
    for (const step of fields(report, STATUS.step)) {
      const name = fields(step, STEP_NAME).join("");
      if (!named.has(name)) text += `${name}\n`;
      named.add(name);
    }
    for (const log of fields(report, STATUS.log)) text += fields(log, LOG_TEXT).join("");
    return text;
  };
}
