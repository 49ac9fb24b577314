// curl judges whether a response is complete, in each version of HTTP.
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { describe, expect, test } from "vitest";
import { HOST, serve } from "../support.ts";
import { openProxy, PLAIN, signal } from "./support.ts";

const PART = "a line of text\n".repeat(100);
const HEAD = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n";

const FRAME_TYPES = { data: 0, headers: 1, reset: 3, settings: 4, goAway: 7 };

function frame(type: keyof typeof FRAME_TYPES, flags: number, stream: number, payload: string) {
  const head = Buffer.from([0, 0, 0, FRAME_TYPES[type], flags, 0, 0, 0, stream]);
  head.writeUInt16BE(payload.length, 1);
  return head.toString("latin1") + payload;
}

/** Status 200, the type `text/plain`, and a part of the body. */
const HTTP2_START =
  frame("settings", 0, 0, "") +
  frame("headers", 4, 1, "\x88\x0f\x10\x0atext/plain") +
  frame("data", 0, 1, PART);

const close = (socket: Socket) => socket.end();
const send = (text: string) => (socket: Socket) => socket.write(text, "latin1");

/** The start of a response, and how its target then fails. */
const CUTS: Record<string, readonly [string, (socket: Socket) => unknown]> = {
  "with a length": [`${HEAD}Content-Length: 3000\r\n\r\n${PART}`, close],
  "in chunks": [`${HEAD}Transfer-Encoding: chunked\r\n\r\n5dc\r\n${PART}\r\n`, close],
  "until a reset": [`${HEAD}\r\n${PART}`, (socket) => socket.resetAndDestroy()],
  "h2c, closed": [HTTP2_START, close],
  "h2c, reset with an error": [HTTP2_START, send(frame("reset", 0, 1, "\0\0\0\x02"))],
  "h2c, reset without an error": [HTTP2_START, send(frame("reset", 0, 1, "\0\0\0\0"))],
  "h2c, gone away": [HTTP2_START, (socket) => socket.end(frame("goAway", 0, 0, "\0".repeat(8)))],
};

describe.for([
  ["http", "--http1.0"],
  ["https", "--http1.0"],
  ["https", "--http1.1"],
  ["https", "--http2"],
] as const)("%s %s", ([scheme, version]) => {
  const cases = Object.keys(CUTS).flatMap((name) => [
    [name, false] as const,
    [name, true] as const,
  ]);

  test.for(cases)("%s, compress: %s", { tags: ["curl"] }, async ([name, compress]) => {
    const [start, cut] = CUTS[name]!;
    const [started, onStarted] = signal<Socket>();
    const server = await serve((socket) =>
      socket.once("data", () => socket.write(start, "latin1", () => onStarted(socket))),
    );
    const protocol = name.startsWith("h2c") ? "h2c" : "http";
    const proxy = await openProxy([{ ...PLAIN, compress, protocol }], server);
    const curl = spawn("curl", [
      ...["--silent", "--insecure", "--no-buffer", "--compressed", "--noproxy", "*", version],
      ...["--connect-to", `::${HOST}:${proxy[scheme]}`, `${scheme}://shop.test/`],
    ]);
    const exit = once(curl, "exit");
    expect(String(await Promise.race([once(curl.stdout, "data"), exit]))).toContain("a line");
    cut(await started);
    expect((await exit)[0]).toBeGreaterThan(0);
  });
});
