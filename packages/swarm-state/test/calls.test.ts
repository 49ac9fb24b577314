import { expect, test } from "vitest";
import { createClient, createServer, type Server } from "../src/calls.ts";
import { integer, record } from "../src/schema.ts";

class Refused extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

const counted = record<{ count: number }>({ count: integer(0) });
const CALLS = {
  echo: { request: counted, answer: counted },
  length: { request: { parse: String }, answer: integer() },
  ping: {},
};

const handlers = {
  echo: (request: { count: number }) => request,
  length: (text: string) => text.length,
  ping: () => "pong",
  hidden: () => 1,
};
const server = createServer(CALLS, handlers, Refused);
const clientOf = (send: Server) =>
  createClient(CALLS, send, (message) => new Refused("invalid-answer", message));

test("a client calls the handlers of a server", async () => {
  expect(await clientOf(server).length("four")).toBe(4);
  expect(await clientOf(server).ping(null)).toBe("pong");
});

test("unknown fields of a newer node pass in both directions", async () => {
  const request = { count: 1, later: true };
  expect(await clientOf(server).echo(request)).toEqual(request);
});

test.each(["hidden", "constructor", "__proto__"])(
  "refuses %s, which is not in the table",
  async (method) => {
    await expect(server(method, null)).rejects.toMatchObject({ code: "unimplemented" });
  },
);

test("refuses an invalid request and names the field", async () => {
  const call = server("echo", { count: -1 });
  await expect(call).rejects.toMatchObject({ code: "invalid-argument" });
  await expect(call).rejects.toThrow("echo.count: expected an integer");
});

test("rejects an invalid answer", async () => {
  const call = clientOf(() => Promise.resolve({})).echo({ count: 1 });
  await expect(call).rejects.toMatchObject({ code: "invalid-answer" });
});

test("a handler starts before the call returns, so calls keep their order", () => {
  let pings = 0;
  void clientOf(createServer(CALLS, { ...handlers, ping: () => (pings += 1) }, Refused)).ping(null);
  expect(pings).toBe(1);
});
