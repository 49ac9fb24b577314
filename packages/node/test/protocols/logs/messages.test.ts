import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LOG_FRAME_BYTES_MAX } from "../../../src/protocols/limits.ts";
import {
  decodeLogMessage,
  decodeLogRequest,
  encodeLogBacklog,
  encodeLogFailure,
  encodeLogLines,
  encodeLogRequest,
  type LogRequest,
} from "../../../src/protocols/logs/messages.ts";

const REQUEST: LogRequest = {
  taskId: "t".repeat(25),
  stdout: true,
  stderr: false,
  follow: true,
  framesInFlight: 1,
  backlog: false,
};
const LINE = { stream: "stdout", timestampMs: 5, text: Buffer.from("text") } as const;
const protocolError = expect.objectContaining({ name: "NodeError", code: "protocol" }) as Error;

describe("a log request", () => {
  it.each([REQUEST, { ...REQUEST, tail: 0, sinceMs: 12.5 }])(
    "is decoded as it was encoded",
    (request) => expect(decodeLogRequest(encodeLogRequest(request))).toEqual(request),
  );

  it("asks a node of 0.30.0 for attributes", () => {
    expect(Buffer.from(encodeLogRequest(REQUEST)).toString()).toContain('"attributes":true');
  });

  it.each([
    ["invalid JSON", "logs"],
    ["a task id with a path", JSON.stringify({ ...REQUEST, taskId: "../../identity" })],
    ["a negative tail", JSON.stringify({ ...REQUEST, tail: -1 })],
    ["no streams", JSON.stringify({ taskId: REQUEST.taskId, follow: false })],
  ])("is refused: %s", (_what, text) => {
    expect(() => decodeLogRequest(Buffer.from(text))).toThrow(protocolError);
  });
});

describe("a log line", () => {
  it("is decoded as it was encoded, with any bytes", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom("stdout" as const, "stderr" as const),
        fc.double({ min: 0, max: 8.64e15, noNaN: true }),
        fc.uint8Array({ maxLength: 100 }),
        (stream, timestampMs, text) => {
          const line = { stream, timestampMs, text: Buffer.from(text) };
          const lines = [line, { ...line, text: Buffer.alloc(0) }, line];
          expect(decodeLogMessage(encodeLogLines(lines))).toEqual({ lines });
        },
      ),
    );
  });

  it("keeps its attributes, which a frame has only where they change", () => {
    const tagged = { ...LINE, attributes: "tier=front" };
    const lines = [LINE, tagged, tagged, LINE, { ...LINE, attributes: "a=b" }];
    const frame = encodeLogLines(lines);
    expect(decodeLogMessage(frame)).toEqual({ lines });
    expect(Buffer.from(frame).toString().match(/tier/g)).toHaveLength(1);
  });

  it("can be decoded from the middle of a larger buffer", () => {
    const frame = encodeLogLines([{ stream: "stderr", timestampMs: 7, text: Buffer.from("x") }]);
    const within = new Uint8Array(frame.length + 20).fill(9);
    within.set(frame, 11);
    const line = decodeLogMessage(within.subarray(11, 11 + frame.length));
    expect(line).toMatchObject({ lines: [{ stream: "stderr", timestampMs: 7 }] });
    expect("lines" in line && Buffer.from(line.lines[0]!.text).toString()).toBe("x");
  });

  it("with an error is thrown with its reason", () => {
    expect(() => decodeLogMessage(encodeLogFailure("task not here"))).toThrow(
      expect.objectContaining({ code: "unavailable", message: "task not here" }) as Error,
    );
  });

  it.each([
    ["nothing", Buffer.alloc(0)],
    ["an unknown kind", Buffer.alloc(20, 9)],
    ["a line of an unknown kind", Buffer.from(encodeLogLines([LINE])).fill(9, 1, 2)],
    ["too long", encodeLogLines([{ ...LINE, text: Buffer.alloc(LOG_FRAME_BYTES_MAX) }])],
    ["lines with an incomplete header", Buffer.from([4, 1, 0, 0])],
    ["lines with a text that is too short", encodeLogLines([LINE]).subarray(0, -1)],
    ["a negative number of lines", encodeLogBacklog(-1)],
    ["a time that is not a number", timed(Number.NaN)],
    ["a time that is not a valid date", timed(1e300)],
  ])("is refused: %s", (_what, frame) => {
    expect(() => decodeLogMessage(frame)).toThrow(protocolError);
  });

  it("any bytes are decoded or refused with a NodeError", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (frame) => {
        try {
          decodeLogMessage(frame);
        } catch (error) {
          expect(error).toMatchObject({ name: "NodeError" });
        }
      }),
    );
  });
});

function timed(timestampMs: number): Uint8Array {
  return encodeLogLines([{ stream: "stdout", timestampMs, text: new Uint8Array(0) }]);
}
