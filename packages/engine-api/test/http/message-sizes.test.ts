// A body of any size arrives whole, however the connection cuts it.
import { once } from "node:events";
import { type IncomingMessage, request, type RequestOptions } from "node:http";
import { connect, type Socket } from "node:net";
import { Duplex, duplexPair } from "node:stream";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CALLERS, openUsers, type Users } from "../access/users.ts";

const KIB = 1_024;

const messages = fc.record({
  bytes: fc.oneof(
    fc.nat(100),
    fc.integer({ min: 16 * KIB - 300, max: 16 * KIB + 300 }),
    fc.integer({ min: 64 * KIB - 300, max: 64 * KIB + 300 }),
    fc.nat(1_000_000),
  ),
  pieces: fc.array(fc.integer({ min: 1, max: 20_000 }), { minLength: 1, maxLength: 8 }),
  hasLength: fc.boolean(),
});

type Message = typeof messages extends fc.Arbitrary<infer T> ? T : never;

let users: Users;

beforeAll(async () => {
  users = await openUsers();
  users.docker.answer = (_request, response, body) => response.end(body);
});
afterAll(() => users.close());

/**
 * Cuts all writes into pieces of these sizes, which double after each round. It pauses after a
 * piece of an odd size, so the others arrive together, as TLS records do.
 */
function cutWrites(socket: Duplex, sizes: readonly number[]): Duplex {
  let count = 0;
  async function writePieces(chunk: Buffer): Promise<void> {
    for (let at = 0; at < chunk.length; count++) {
      const size = sizes[count % sizes.length]! * 2 ** Math.floor(count / sizes.length);
      socket.write(chunk.subarray(at, (at += size)));
      if (size % 2 === 1) await nextTurn();
    }
  }
  const outer = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => void writePieces(chunk).then(() => done()),
  });
  socket.on("data", (chunk) => outer.push(chunk)).on("error", (error) => outer.destroy(error));
  return outer;
}

const CONNECTIONS: Record<string, () => Duplex> = {
  "the node's socket": () => connect(users.engine.socketPath),
  "a user's socket": () => connect(users.socketOf("admin")),
  "a connection in memory": () => {
    const [near, far] = duplexPair();
    const socket = Object.assign(far, { setTimeout: () => far }) as unknown as Socket;
    users.engine.api.serveConnection(socket, () => CALLERS.admin);
    return near;
  },
};

async function send(open: () => Duplex, message: Message, options: RequestOptions, body = "") {
  const socket = open();
  const length = message.hasLength
    ? { "content-length": Buffer.byteLength(body) }
    : { "transfer-encoding": "chunked" };
  const sent = request({
    ...options,
    headers: { "content-type": "application/json", ...length },
    createConnection: () => cutWrites(socket, message.pieces),
  });
  sent.end(body);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const answer = await text(response).finally(() => socket.destroy());
  expect(response.statusCode, answer.slice(0, 200)).toBeLessThan(300);
  return answer;
}

/** Text of about this size, in which no part repeats, and a cut can divide a character. */
const textOfSize = (bytes: number): string =>
  Array.from({ length: bytes / 10 }, (_, at) => `${String(at).padStart(7)}€`).join("") +
  "x".repeat(bytes % 10);

const RUNS = { numRuns: 25, endOnFailure: true };

test.each(Object.entries(CONNECTIONS))("a config is stored and read through %s", (_, open) =>
  fc.assert(
    fc.property(messages, async (message) => {
      // Base64 takes four bytes for three.
      const Data = Buffer.from(textOfSize(Math.ceil(message.bytes * 0.75) + 1)).toString("base64");
      const body = JSON.stringify({ Name: "site", Data });
      await send(open, message, { method: "POST", path: "/configs/create" }, body);
      const stored = await send(open, message, { path: "/configs/site" });
      await send(open, message, { method: "DELETE", path: "/configs/site" });
      expect((JSON.parse(stored) as { Spec: { Data: string } }).Spec.Data === Data).toBe(true);
    }),
    RUNS,
  ),
);

test.each(Object.entries(CONNECTIONS))("the Engine gets and sends bodies through %s", (_, open) =>
  fc.assert(
    fc.property(messages, fc.boolean(), async (message, isParsed) => {
      // The node reads the body of the first request, and passes on that of the second.
      const [path, body] = isParsed
        ? ["/networks/create", JSON.stringify({ Name: "n", Note: textOfSize(message.bytes) })]
        : ["/images/load", textOfSize(message.bytes)];
      expect((await send(open, message, { method: "POST", path }, body)) === body).toBe(true);
    }),
    RUNS,
  ),
);
