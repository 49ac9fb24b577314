/** Numbers of fields in BuildKit's messages `StatusResponse`, `Vertex` and `VertexLog`. */
const STATUS = { step: 1, log: 3 };
const STEP_NAME = 3;
const LOG_TEXT = 4;

/** Returns a function that turns BuildKit's reports, which are protocol buffers, into the names of new steps and their output. */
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

/** The values of a field of bytes. The messages have only those, and numbers of variable length. */
function fields(message: Buffer, wanted: number): Buffer[] {
  let at = 0;
  const number = (): number => {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  };
  const values: Buffer[] = [];
  while (at < message.length) {
    const [key, length] = [number(), number()];
    if (key % 8 !== 2) continue;
    if (key >> 3 === wanted) values.push(message.subarray(at, at + length));
    at += length;
  }
  return values;
}
