import type { LogLine } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { afterEach, describe, expect, it } from "vitest";
import { readTaskLogs, ignoreAbsentTask } from "../../../src/protocols/logs/client.ts";
import {
  decodeLogRequest,
  encodeLogBacklog,
  encodeLogFailure,
  encodeLogLines,
  type LogRequest,
} from "../../../src/protocols/logs/messages.ts";
import { createMemoryServer, frameReader, type MemoryServer } from "../../support/memory-pair.ts";

const REQUEST: LogRequest = {
  taskId: "t".repeat(25),
  stdout: true,
  stderr: true,
  follow: true,
  framesInFlight: 1,
  backlog: false,
};
const line = (text: string): Uint8Array =>
  encodeLogLines([{ stream: "stdout", timestampMs: 5, text: Buffer.from(text) }]);

async function collect(stream: AsyncIterable<readonly LogLine[]>): Promise<string[]> {
  const texts: string[] = [];
  for await (const lines of stream) {
    texts.push(...lines.map(({ text }) => Buffer.from(text).toString()));
  }
  return texts;
}

describe("readTaskLogs", () => {
  let server: MemoryServer | undefined;
  afterEach(() => server?.close());

  /** A node that gives the same answer to every request. */
  async function setup(serve: (connection: Connection, request: LogRequest) => Promise<void>) {
    server = await createMemoryServer((connection) => {
      const answer = async (): Promise<void> => {
        const frame = await frameReader(connection)();
        if (frame !== undefined) await serve(connection, decodeLogRequest(frame));
      };
      answer().catch(() => undefined);
    });
    const abort = new AbortController();
    const { dial, accepted } = server;
    return {
      abort,
      accepted,
      stream: (onBacklog?: (lines: number) => void) =>
        readTaskLogs(() => dial(), REQUEST, { signal: abort.signal, onBacklog }),
    };
  }

  it("sends its request and returns the lines until the node closes the connection", async () => {
    const requests: LogRequest[] = [];
    const { stream, accepted } = await setup(async (connection, request) => {
      requests.push(request);
      await connection.send(line("one"));
      await connection.send(line("two"));
      const acknowledgement = frameReader(connection);
      await acknowledgement();
      await acknowledgement();
      await connection.close();
    });
    expect(await collect(stream())).toEqual(["one", "two"]);
    expect(requests).toEqual([REQUEST]);
    await accepted[0]!.closed;
  });

  it("reads many lines per frame, and acknowledges each frame after its lines were processed", async () => {
    const acknowledged: number[] = [];
    let processed = 0;
    const { stream } = await setup(async (connection) => {
      const read = frameReader(connection);
      await connection.send(encodeLogBacklog(3));
      for (const texts of [["one", "two"], ["three"]]) {
        const lines = texts.map(
          (text) => ({ stream: "stdout", timestampMs: 5, text: Buffer.from(text) }) as const,
        );
        await connection.send(encodeLogLines(lines));
        expect(await read()).toHaveLength(0);
        acknowledged.push(processed);
      }
      await connection.close();
    });
    const backlogs: number[] = [];
    for await (const lines of stream((count) => backlogs.push(count))) processed += lines.length;
    expect(backlogs).toEqual([3]);
    expect(acknowledged).toEqual([2, 3]);
  });

  it("throws the node's error after the lines before it", async () => {
    const { stream } = await setup(async (connection) => {
      await connection.send(line("one"));
      await connection.send(encodeLogFailure("disk gone"));
    });
    const seen: string[] = [];
    const reading = (async () => {
      for await (const [first] of stream()) seen.push(Buffer.from(first!.text).toString());
    })();
    await expect(reading).rejects.toMatchObject({ code: "unavailable", message: "disk gone" });
    expect(seen).toEqual(["one"]);
  });

  it("throws if the connection is lost", async () => {
    const { stream } = await setup((connection) => {
      connection.destroy();
      return Promise.resolve();
    });
    await expect(collect(stream())).rejects.toMatchObject({ code: "broken" });
  });

  it("closes the connection after invalid data", async () => {
    const { stream, accepted } = await setup((connection) => connection.send(Buffer.from("?")));
    await expect(collect(stream())).rejects.toMatchObject({ code: "protocol" });
    await accepted[0]!.closed;
  });

  it("closes the connection when its reader stops early", async () => {
    const { stream, accepted } = await setup(async (connection) => {
      await connection.send(line("one"));
      await connection.send(line("two"));
    });
    for await (const [first] of stream()) {
      expect(Buffer.from(first!.text).toString()).toBe("one");
      break;
    }
    await accepted[0]!.closed;
  });

  it("ends without an error when it is aborted, and closes the connection", async () => {
    const { stream, accepted, abort } = await setup((connection) => connection.send(line("one")));
    const seen: string[] = [];
    for await (const [first] of stream()) {
      seen.push(Buffer.from(first!.text).toString());
      abort.abort();
    }
    expect(seen).toEqual(["one"]);
    await accepted[0]!.closed;
  });

  it("ends without an error when it is aborted while connecting", async () => {
    const { abort } = await setup(() => Promise.resolve());
    const dial = (signal: AbortSignal): Promise<never> =>
      new Promise((_resolve, reject) =>
        signal.addEventListener("abort", () => reject(new TypeError("dial aborted"))),
      );
    const reading = collect(readTaskLogs(dial, REQUEST, { signal: abort.signal }));
    abort.abort();
    expect(await reading).toEqual([]);
  });

  it("closes a connection that opens at the moment of the abort", async () => {
    const { abort, accepted } = await setup(() => Promise.resolve());
    const dial = async (): Promise<Connection> => {
      const connection = await server!.dial();
      abort.abort();
      return connection;
    };
    expect(await collect(readTaskLogs(dial, REQUEST, { signal: abort.signal }))).toEqual([]);
    await accepted[0]!.closed;
  });

  it("throws errors of connecting", async () => {
    const dial = (): Promise<never> => Promise.reject(new TypeError("no way"));
    const { signal } = new AbortController();
    await expect(collect(readTaskLogs(dial, REQUEST, { signal }))).rejects.toThrow("no way");
  });
});

it("a refusal is no failure if the node may not have the task", async () => {
  const refusal = Object.assign(new Error("this node has no task"), { code: "unavailable" });
  const log = { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(refusal) }) };
  expect(await ignoreAbsentTask(log, () => true).next()).toMatchObject({ done: true });
  await expect(ignoreAbsentTask(log, () => false).next()).rejects.toBe(refusal);
});
