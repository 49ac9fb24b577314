import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { afterEach, describe, expect, it } from "vitest";
import { type Client, createClient } from "../src/index.ts";

type Answer = (request: IncomingMessage, response: ServerResponse) => void;

const answering =
  (status: number, body: string): Answer =>
  (_request, response) => {
    response.writeHead(status).end(body);
  };

describe("requests over a socket", () => {
  let directory: string | undefined;
  let server: Server | undefined;
  let client: Client | undefined;
  afterEach(async () => {
    client?.close();
    server?.close();
    server?.closeAllConnections();
    server = undefined;
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  });

  async function setup(answer?: Answer): Promise<Client> {
    directory = await mkdtemp(join(tmpdir(), "waggle-client-"));
    const path = join(directory, "docker.sock");
    if (answer !== undefined) {
      server = createServer(answer).listen(path);
      await once(server, "listening");
    }
    client = createClient({ socketPath: path });
    return client;
  }

  it("sends a body as JSON, or no body", async () => {
    const bodies: string[] = [];
    const node = await setup((request, response) => {
      void text(request).then((body) => {
        bodies.push(`${request.method ?? ""} ${request.headers["content-type"] ?? "-"} ${body}`);
        response.end();
      });
    });
    expect(await node.request("POST", "/a", { body: { n: 1 } })).toBeUndefined();
    await node.request("POST", "/a", { body: undefined });
    await node.request("DELETE", "/a");
    expect(bodies).toEqual(['POST application/json {"n":1}', "POST - ", "DELETE - "]);
  });

  it("connects for an upload only when its first bytes are ready", async () => {
    const node = await setup((request, response) => {
      void text(request).then((body) => response.end(JSON.stringify(body)));
    });
    let connections = 0;
    server?.on("connection", () => connections++);
    const content = new PassThrough();
    const uploaded = node.request("POST", "/a", { content });
    await node.request("GET", "/b");
    expect(connections).toBe(1);
    content.end("late");
    expect(await uploaded).toBe("late");
  });

  it.each([0, 1])("reports an upload that fails after %i chunks", async (count) => {
    const node = await setup((request) => request.resume());
    async function* content(): AsyncGenerator<Uint8Array> {
      if (count > 0) yield Buffer.from("first");
      await Promise.reject(new Error("unreadable"));
    }
    await expect(node.request("POST", "/a", { content: content() })).rejects.toThrow("unreadable");
  });

  it("throws the node's error message", async () => {
    const node = await setup(answering(409, '{"message":"node is already part of a swarm"}'));
    await expect(node.request("POST", "/swarm/init", { body: {} })).rejects.toMatchObject({
      name: "ClientError",
      code: "refused",
      status: 409,
      message: "node is already part of a swarm",
    });
  });

  it("takes the reason from the header, whatever the message says", async () => {
    const node = await setup((_request, response) => {
      response.writeHead(500, { "Waggle-Reason": "out-of-sequence" }).end("other words");
    });
    await expect(node.request("GET", "/x")).rejects.toMatchObject({
      code: "conflict",
      reason: "out-of-sequence",
    });
  });

  it.each([
    ["page not found", "unknown-route"],
    ["rpc error: code = Unknown desc = update out of sequence", "out-of-sequence"],
    [
      "rpc error: code = Unavailable desc = The swarm does not have a leader.",
      "leader-unavailable",
    ],
    ["rpc error: code = DeadlineExceeded desc = leadership was lost", "unknown-outcome"],
    ["No such container: web.3", "no-such-container"],
    ["No such container: web.2: the task is not running", undefined],
    ["extraction point is not a directory", "not-a-directory"],
  ])("finds the reason in a message of Docker: %s", async (message, reason) => {
    const node = await setup(answering(500, JSON.stringify({ message })));
    await expect(node.request("GET", "/x")).rejects.toMatchObject({ message, reason });
  });

  it.each([
    ["plain text", "page not found\n", "page not found"],
    ["empty", "", "the node gave no reason"],
    ["other JSON", '{"error":1}', '{"error":1}'],
  ])("reports an error response that is %s", async (_what, body, message) => {
    const node = await setup(answering(500, body));
    await expect(node.request("GET", "/x")).rejects.toMatchObject({ code: "refused", message });
  });

  it.each([
    ["not JSON", "<html>"],
    ["empty", ""],
  ])("fails for a response that is %s", async (_what, body) => {
    const node = await setup(answering(200, body));
    await expect(node.nodes.inspect("x")).rejects.toMatchObject({
      name: "ClientError",
      code: "invalid-answer",
      message: expect.stringContaining("sent an invalid answer") as string,
    });
  });

  it("names the socket if no node answers", async () => {
    const node = await setup();
    await expect(node.request("GET", "/info")).rejects.toMatchObject({
      name: "ClientError",
      code: "unreachable",
      status: 0,
      message: expect.stringContaining(`${directory ?? "?"}/docker.sock`) as string,
    });
  });

  it("fails if the node closes the connection during a response", async () => {
    const node = await setup((_request, response) => {
      response.writeHead(200, { "content-length": "100" }).write("{");
      setImmediate(() => response.destroy());
    });
    await expect(node.request("GET", "/info")).rejects.toMatchObject({
      name: "ClientError",
      code: "interrupted",
    });
  });

  it("uses a new connection if the node has just closed the idle one", async () => {
    const bodies: string[] = [];
    const node = await setup((request, response) => {
      void text(request).then((body) => {
        bodies.push(body);
        response.end();
      });
    });
    await node.request("POST", "/a", { body: 1 });
    server?.closeAllConnections();
    await node.request("POST", "/a", { body: 2 });
    expect(bodies).toEqual(["1", "2"]);
  });

  it("repeats a read that was cut off on a reused connection, but not a write", async () => {
    const seen: string[] = [];
    const used = new Set();
    const node = await setup(({ method, socket }, response) => {
      seen.push(method ?? "");
      if (used.has(socket)) socket.destroy();
      else response.end();
      used.add(socket);
    });
    await node.request("GET", "/a");
    await node.request("GET", "/a");
    await expect(node.request("POST", "/a", { body: {} })).rejects.toMatchObject({
      code: "interrupted",
    });
    expect(seen).toEqual(["GET", "GET", "GET", "POST"]);
  });

  it("returns a stream until the node ends it", async () => {
    const node = await setup((_request, response) => {
      response.write("one ");
      response.end("two");
    });
    expect(await readAll(node.stream("GET", "/logs"))).toBe("one two");
  });

  it("fails a stream with the reason of its signal", async () => {
    const abort = new AbortController();
    const reason = new Error("enough");
    const node = await setup((_request, response) => response.write("one"));
    const chunks = node.swarm.backup({ signal: abort.signal })[Symbol.asyncIterator]();
    await chunks.next();
    abort.abort(reason);
    await expect(chunks.next()).rejects.toBe(reason);
    await expect(node.info({ signal: abort.signal })).rejects.toBe(reason);
  });

  it("fails open requests when it is closed", async () => {
    const node = await setup(() => client?.close());
    await expect(node.info()).rejects.toMatchObject({ code: "interrupted" });
  });

  it("throws the node's error if it refuses a stream", async () => {
    const node = await setup(answering(404, '{"message":"service x not found"}'));
    await expect(readAll(node.stream("GET", "/logs"))).rejects.toMatchObject({
      code: "refused",
      status: 404,
      message: "service x not found",
    });
  });
});

async function readAll(stream: AsyncIterable<Uint8Array>): Promise<string> {
  let all = "";
  for await (const chunk of stream) all += Buffer.from(chunk).toString();
  return all;
}
