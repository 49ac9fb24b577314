import { once } from "node:events";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Engine, openEngine } from "../support/engine.ts";
import { type FakeEngine, openFakeEngine } from "../support/fake-engine.ts";
import { BEE, QUEEN } from "../support/swarm.ts";

let engine: Engine;
let fake: FakeEngine;

beforeEach(async () => {
  engine = await openEngine();
  fake = await openFakeEngine(`${engine.socketPath}.engine`);
  engine.engineSocket = fake.socketPath;
});

afterEach(async () => {
  await engine.close();
  await fake.close();
});

test("other requests than the swarm's are forwarded unchanged, and so are their responses", async () => {
  fake.answer = (asked, response) => {
    expect(asked.headers).toMatchObject({ "x-registry-auth": "secret", "content-length": "7" });
    expect(asked.headers["transfer-encoding"]).toBeUndefined();
    response.writeHead(201, "Made", { "X-Own": ["a", "b"], "Content-Type": "application/json" });
    response.end('{"Id":"x"}\n');
  };
  const answer = await engine.call("POST", "/v1.41/volumes/create?a=b%2Fc", {
    body: '{"a":1}',
    headers: { "X-Registry-Auth": "secret", "Content-Length": "7" },
  });
  expect(fake.heard).toEqual(['POST /v1.41/volumes/create?a=b%2Fc {"a":1}']);
  expect(answer).toMatchObject({ status: 201, text: '{"Id":"x"}\n' });
  expect(answer.headers["x-own"]).toBe("a, b");
  expect(answer.headers["api-version"]).toBeUndefined();
});

test("a request without a body is forwarded without one, because Engines refuse an empty chunked body", async () => {
  fake.answer = (asked, response) => {
    expect(asked.headers["transfer-encoding"]).toBeUndefined();
    expect(asked.headers["content-length"]).toBe("0");
    response.writeHead(204).end();
  };
  const path = "/v1.41/containers/x/start";
  expect(await engine.call("POST", path)).toMatchObject({ status: 204, text: "" });
});

test("a stream sends its headers at once, and ends when the client disconnects", async () => {
  const closed = new Promise<void>((resolve) => {
    fake.answer = (_asked, response) => {
      response.writeHead(200).flushHeaders();
      response.on("close", resolve);
    };
  });
  const sent = request({ socketPath: engine.socketPath, path: "/v1.41/events", agent: false });
  sent.on("error", () => undefined).end();
  const [answer] = (await once(sent, "response")) as [{ statusCode: number }];
  expect(answer.statusCode).toBe(200);
  sent.destroy();
  await closed;
});

test("a truncated response is also truncated for the client", async () => {
  fake.answer = (_asked, response) => {
    response.writeHead(200, { "Content-Length": "100" });
    response.write("half", () => response.destroy());
  };
  await expect(engine.call("GET", "/v1.41/images/get")).rejects.toThrow(/aborted|hang up|RESET/);
  expect((await engine.call("GET", "/services")).status).toBe(200);
});

test("the error names an Engine that is unreachable", async () => {
  engine.engineSocket = `${fake.socketPath}.none`;
  const answer = await engine.call("GET", "/v1.41/containers/json");
  expect(answer.status).toBe(503);
  expect(answer.text).toMatch(/the container engine of this node does not answer: .*ENOENT/);
  expect((await engine.call("GET", "/_ping")).headers["api-version"]).toBe("1.50");
  expect((await engine.call("GET", "/networks")).json).toEqual([]);
  expect((await engine.call("GET", "/info")).json).toMatchObject({
    Driver: "process",
    Warnings: ["WARNING: the container engine of this node does not answer"],
  });
});

test("a ping keeps the versions of an engine that does not answer in time", async () => {
  const versions = { "api-version": "1.41", "builder-version": "2" };
  fake.answer = (_asked, response) => response.writeHead(200, versions).end("OK");
  await expect
    .poll(async () => (await engine.call("GET", "/_ping")).headers)
    .toMatchObject(versions);
  fake.answer = () => undefined;
  expect((await engine.call("GET", "/_ping")).headers).toMatchObject(versions);
  engine.engineSocket = undefined;
  expect((await engine.call("GET", "/_ping")).headers["api-version"]).toBe("1.50");
});

test("a node reports an Engine socket that is its own socket", async () => {
  engine.engineSocket = engine.socketPath;
  const answer = await engine.call("GET", "/v1.41/containers/json");
  expect(answer).toMatchObject({ status: 508 });
  expect(answer.text).toMatch(/that of this node itself/);
  expect((await engine.call("GET", "/_ping")).headers["api-version"]).toBe("1.50");
});

test("swarm requests never reach the engine", async () => {
  await engine.call("GET", "/services");
  await engine.call("GET", "/v1.50/nodes");
  await engine.call("GET", "/v1.50/distribution/process:latest/json");
  expect((await engine.call("PUT", "/v1.50/swarm/x")).status).toBe(404);
  expect(fake.heard).toEqual([]);
  await engine.call("GET", "/v1.50/distribution/nginx:latest/json");
  expect(fake.heard).toEqual(["GET /v1.50/distribution/nginx:latest/json "]);
});

describe("the digest of an image", () => {
  const path = "/v1.50/distribution/own/app:1/json";
  const found = { Descriptor: { digest: `sha256:${"a".repeat(64)}` }, Platforms: [] };
  /** Nodes that run containers, and what this node's engine has and its registry says. */
  const given = async (nodes: readonly string[], hasImage: boolean, registry: number) => {
    await engine.swarm.store.update((tx) => {
      for (const id of nodes) {
        const node = tx.get("node", id)!;
        const own = { ...node.description!.engine, executors: ["process", "docker"] };
        tx.update({ ...node, description: { ...node.description!, engine: own } });
      }
    });
    fake.answer = ({ url }, response) => {
      const isImage = url === "/images/own/app:1/json";
      response.writeHead(isImage ? (hasImage ? 200 : 404) : registry);
      response.end(JSON.stringify(isImage ? {} : found));
    };
    return engine.call("GET", path, { headers: { "X-Registry-Auth": "secret" } });
  };

  test("is not needed for an image that only one node can run", async () => {
    const answer = await given([QUEEN], true, 500);
    // The command line then neither warns nor changes the image's name.
    expect(answer).toMatchObject({ status: 200, json: { Descriptor: { digest: "" } } });
    expect((await engine.call("GET", `${path}?failures=true`)).status).toBe(500);
  });

  test("comes from the registry if it answers", async () => {
    expect(await given([QUEEN], true, 200)).toMatchObject({ status: 200, json: found });
  });

  test("is an error if the registry fails and nodes may run different images", async () => {
    expect(await given([QUEEN, BEE], true, 500)).toMatchObject({ status: 500 });
    expect(await given([QUEEN], false, 500)).toMatchObject({ status: 500 });
  });
});

describe("upgraded connections", () => {
  const body = '{"Tty":false}';
  const head = [
    "POST /v1.41/exec/x/start HTTP/1.1",
    "Host: docker",
    "Connection: Upgrade",
    "Upgrade: tcp",
    "Content-Type: application/json",
    `Content-Length: ${body.length}`,
  ];

  interface Client {
    readonly socket: Socket;
    readonly heard: () => string;
  }

  function open(): Client {
    const socket = connect({ path: engine.socketPath, allowHalfOpen: true });
    let text = "";
    socket.on("data", (chunk: Buffer) => (text += chunk.toString()));
    return { socket, heard: () => text };
  }

  /** If the body arrives after the head, Node passes the API a wrapper instead of the socket. */
  async function sendRequest(socket: Socket, timing: string, after = ""): Promise<void> {
    const text = `${head.join("\r\n")}\r\n\r\n${body}${after}`;
    const cut = timing === "late" ? text.indexOf(body) + 1 : 0;
    if (cut > 0) await new Promise((sent) => socket.write(text.slice(0, cut), sent));
    await engine.call("GET", "/services");
    socket.write(text.slice(cut));
  }

  test.each(["early", "late"])("a long input follows a body that is %s", async (timing) => {
    const input = "x".repeat(2_000_000);
    fake.upgrade = (_asked, socket, posted) => {
      socket.write(`HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n${posted}`);
      socket.pipe(socket);
    };
    const { socket, heard } = open();
    await sendRequest(socket, timing, input);
    socket.end();
    await once(socket, "close");
    expect(heard().split("\r\n\r\n")[1]?.length).toBe(body.length + input.length);
  });

  test.each(["early", "late"])(
    "bytes pass in both directions, also after the client has closed its side (%s body)",
    async (timing) => {
      fake.upgrade = (asked, socket, posted) => {
        expect(asked.headers).toMatchObject({ upgrade: "tcp", connection: "Upgrade" });
        expect(posted).toBe(body);
        socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nhello ");
        let heard = "";
        socket.on("data", (chunk: Buffer) => (heard += chunk.toString()));
        socket.on("end", () => socket.end(`you said ${heard}`));
      };
      const { socket, heard } = open();
      await sendRequest(socket, timing);
      await expect.poll(heard).toMatch(/^HTTP\/1.1 101 UPGRADED\r\n[^]*\r\n\r\nhello $/);
      socket.end("something");
      await once(socket, "close");
      expect(heard()).toMatch(/hello you said something$/);
    },
  );

  test.each(["early", "late"])(
    "a refused upgrade gets a response, and the connection closes (%s body)",
    async (timing) => {
      fake.upgrade = (_asked, socket) => {
        socket.end("HTTP/1.1 404 Not Found\r\nContent-Length: 15\r\n\r\nNo such exec: x");
      };
      const { socket, heard } = open();
      await sendRequest(socket, timing);
      await once(socket, "end");
      socket.end();
      expect(heard()).toMatch(/^HTTP\/1.1 404 Not Found\r\n[^]*\r\n\r\nNo such exec: x$/);
      expect(heard()).toMatch(/connection: close/i);
    },
  );

  test("a missing or unreachable Engine gives an error with the reason", async () => {
    for (const [path, status] of [
      [undefined, 501],
      [`${fake.socketPath}.none`, 503],
    ] as const) {
      engine.engineSocket = path;
      const { socket, heard } = open();
      socket.write(`${head.join("\r\n")}\r\n\r\n${body}`);
      await once(socket, "end");
      socket.end();
      expect(heard()).toMatch(new RegExp(`^HTTP/1.1 ${status} [^]*container engine`));
    }
  });

  test("swarm handlers ignore the upgrade", async () => {
    const { socket, heard } = open();
    const asked = ["GET /v1.41/services HTTP/1.1", ...head.slice(1, 4)];
    socket.write(`${asked.join("\r\n")}\r\n\r\n`);
    await once(socket, "end");
    socket.end();
    expect(heard()).toMatch(/^HTTP\/1.1 200 OK[^]*\[\]\n$/);
  });

  test("they close when the API or the Engine closes", async () => {
    const ended: Promise<unknown>[] = [];
    fake.upgrade = (_asked, socket) => {
      ended.push(once(socket, "close"));
      socket.on("error", () => undefined).on("end", () => socket.end());
      socket.resume();
      socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
    };
    const first = open();
    first.socket.write(`${head.join("\r\n")}\r\n\r\n${body}`);
    await expect.poll(first.heard).toMatch(/101/);
    first.socket.destroy();
    await ended[0];
    const second = open();
    second.socket.on("error", () => undefined).on("end", () => second.socket.end());
    const closed = once(second.socket, "close");
    second.socket.write(`${head.join("\r\n")}\r\n\r\n${body}`);
    await expect.poll(second.heard).toMatch(/101/);
    await engine.api.close();
    await ended[1];
    await closed;
  });
});
