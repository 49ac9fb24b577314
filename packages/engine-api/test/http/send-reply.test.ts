import { createServer, get, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { listOf, type Reply } from "../../src/http/exchange.ts";
import { sendReply } from "../../src/http/send-reply.ts";
import { LIST_TURN_MS } from "../../src/index.ts";

let server: Server;
/** Resolves once the reply was written, or given up. */
let sent: Promise<void>;

afterEach(() => {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(resolve));
});

async function ask(reply: Reply): Promise<IncomingMessage> {
  server = createServer((request, response) => {
    sent = sendReply({ request, response }, reply);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve, reject) => {
    get({ host: "127.0.0.1", port, agent: false }, resolve).on("error", reject);
  });
}

async function read(answer: IncomingMessage): Promise<unknown> {
  const chunks = (await answer.toArray()) as Buffer[];
  return JSON.parse(Buffer.concat(chunks).toString());
}

test("a short list is sent at once", async () => {
  // On a busy machine, even two items can take longer than a turn.
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const answer = await ask(listOf([1, 2], (id) => ({ id })));
  expect(answer.headers["content-length"]).toBe("20");
  expect(await read(answer)).toEqual([{ id: 1 }, { id: 2 }]);
  expect(await read(await ask(listOf([], (id) => ({ id }))))).toEqual([]);
});

test("a long list does not block other requests", async () => {
  const pieces = 20;
  const ids = Array.from({ length: pieces * 4 }, (_, id) => id);
  const took: number[] = [];
  let startedAt = 0;
  let isOver = false;
  const watch = (): void => {
    if (startedAt > 0) took.push(performance.now() - startedAt);
    startedAt = 0;
    if (!isOver) setImmediate(watch);
  };
  watch();
  const answer = await ask(
    listOf(ids, (id) => {
      if (startedAt === 0) startedAt = performance.now();
      for (const end = performance.now() + LIST_TURN_MS / 4; performance.now() < end;);
      return { id };
    }),
  );
  expect(await read(answer)).toEqual(ids.map((id) => ({ id })));
  isOver = true;
  expect(answer.headers["transfer-encoding"]).toBe("chunked");
  expect(took.length).toBeGreaterThanOrEqual(pieces / 2);
});

test("writing stops when the client disconnects", async () => {
  let written = 0;
  const text = "x".repeat(1_000_000);
  const ids = Array.from({ length: 100_000 }, (_, id) => id);
  const answer = await ask(
    listOf(ids, () => {
      written += 1;
      return { text };
    }),
  );
  answer.destroy();
  await sent;
  expect(written).toBeLessThan(ids.length);
});
