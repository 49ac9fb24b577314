import type { LogLine } from "@waggle/swarm-state";
import { afterEach, describe, expect, it, vi } from "vitest";
import {
  LOG_BATCH_BYTES,
  LOG_REQUEST_TIMEOUT_MS,
  LOG_STREAMS_MAX,
} from "../../../src/protocols/limits.ts";
import {
  decodeLogMessage,
  encodeLogRequest,
  LOG_ACKNOWLEDGEMENT,
  type LogRequest,
} from "../../../src/protocols/logs/messages.ts";
import { createLogServer, type TaskLogSource } from "../../../src/protocols/logs/server.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { createMemoryPair, frameReader, settle } from "../../support/memory-pair.ts";

const REQUEST: LogRequest = {
  taskId: "t".repeat(25),
  stdout: true,
  stderr: true,
  follow: false,
  framesInFlight: 1,
  backlog: false,
};

const line = (text: string, timestampMs = 1) =>
  ({ stream: "stdout", timestampMs, text: Buffer.from(text) }) as const;

function lines(...texts: string[]): TaskLogSource {
  return async function* () {
    for (const text of texts) yield await Promise.resolve(line(text));
  };
}

/** Continues until its signal is aborted, and reports its end. */
function endless(): { readonly source: TaskLogSource; readonly ended: Promise<undefined> } {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  return {
    ended: promise,
    source: async function* (_request, { signal }) {
      yield line("first");
      await new Promise((done) => signal.addEventListener("abort", done, { once: true }));
      resolve(undefined);
    },
  };
}

function linesOf(frame: Uint8Array | undefined): readonly LogLine[] {
  const message = decodeLogMessage(frame!);
  return "lines" in message ? message.lines : [];
}

const textsOf = (frame: Uint8Array | undefined): string[] =>
  linesOf(frame).map(({ text }) => Buffer.from(text).toString());

async function open(server: ReturnType<typeof createLogServer>) {
  const { near, far } = await createMemoryPair();
  const accepted = server(far);
  return { near, accepted, read: frameReader(near) };
}

describe("a log server", () => {
  afterEach(() => {
    vi.useRealTimers();
  });

  it("sends the attributes of a line", async () => {
    const server = createLogServer(systemClock, async function* () {
      yield await Promise.resolve({ ...line("one"), attributes: "a=b" });
    });
    const { near, accepted, read } = await open(server);
    await near.send(encodeLogRequest(REQUEST));
    expect(linesOf(await read()).map((each) => each.attributes)).toEqual(["a=b"]);
    await near.send(LOG_ACKNOWLEDGEMENT);
    await accepted;
  });

  it("sends the requested lines and closes the connection", async () => {
    const requests: LogRequest[] = [];
    const server = createLogServer(systemClock, (request, options) => {
      requests.push(request);
      return lines("one", "two")(request, options);
    });
    const { near, accepted, read } = await open(server);
    await near.send(encodeLogRequest(REQUEST));
    expect(textsOf(await read())).toEqual(["one", "two"]);
    await near.send(LOG_ACKNOWLEDGEMENT);
    expect(await read()).toBeUndefined();
    await accepted;
    expect(requests).toEqual([REQUEST]);
  });

  it("sends the reason if a stream failed", async () => {
    const server = createLogServer(systemClock, () => {
      throw new TypeError("no such task");
    });
    const { near, read } = await open(server);
    await near.send(encodeLogRequest(REQUEST));
    const frame = await read();
    expect(() => decodeLogMessage(frame!)).toThrow("no such task");
    expect(await read()).toBeUndefined();
  });

  it("refuses an invalid request", async () => {
    const { near, read } = await open(createLogServer(systemClock, lines()));
    await near.send(Buffer.from("garbage"));
    const frame = await read();
    expect(() => decodeLogMessage(frame!)).toThrow("an invalid log request");
  });

  it("stops reading the output when the client disconnects", async () => {
    const { source, ended } = endless();
    const { near, accepted, read } = await open(createLogServer(systemClock, source));
    await near.send(encodeLogRequest(REQUEST));
    await read();
    near.destroy();
    await ended;
    await accepted;
  });

  it("serves a limited number of streams at the same time", async () => {
    const server = createLogServer(systemClock, lines("served"));
    const idle = await Promise.all(Array.from({ length: LOG_STREAMS_MAX }, () => open(server)));
    const refused = await open(server);
    const frame = await refused.read();
    expect(() => decodeLogMessage(frame!)).toThrow(
      `${LOG_STREAMS_MAX} log streams; try again later`,
    );
    await idle[0]!.near.close();
    await idle[0]!.accepted;
    const served = await open(server);
    await served.near.send(encodeLogRequest(REQUEST));
    expect(textsOf(await served.read())).toEqual(["served"]);
    await served.near.send(LOG_ACKNOWLEDGEMENT);
    for (const { near, accepted } of idle) {
      near.destroy();
      await accepted;
    }
  });

  it("disconnects a client that sends no request, and accepts another one", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { near, accepted } = await open(createLogServer(systemClock, lines()));
    vi.advanceTimersByTime(LOG_REQUEST_TIMEOUT_MS);
    await accepted;
    expect(await near.closed).toMatchObject({ code: "broken" });
  });

  it("has no timeout for streams with `follow`", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { near, accepted, read } = await open(createLogServer(systemClock, endless().source));
    await near.send(encodeLogRequest(REQUEST));
    await read();
    expect(vi.getTimerCount()).toBe(0);
    near.destroy();
    await accepted;
  });

  it("sends lines together, and waits for a slow client", async () => {
    const size = LOG_BATCH_BYTES / 4;
    let given = 0;
    const server = createLogServer(systemClock, async function* (_request, { onBacklog }) {
      onBacklog?.(40);
      for (; given < 40; given += 1) yield await Promise.resolve(line("x".repeat(size)));
    });
    const { near, accepted, read } = await open(server);
    await near.send(encodeLogRequest({ ...REQUEST, framesInFlight: 2, backlog: true }));
    expect(decodeLogMessage((await read())!)).toEqual({ backlog: 40 });
    let received = 0;
    for (let frame = await read(); frame !== undefined; frame = await read()) {
      await settle();
      expect(given - received).toBeLessThanOrEqual(4 * 3);
      received += linesOf(frame).length;
      await near.send(LOG_ACKNOWLEDGEMENT);
      if (received === 40) break;
    }
    expect(await read()).toBeUndefined();
    await accepted;
  });
});
