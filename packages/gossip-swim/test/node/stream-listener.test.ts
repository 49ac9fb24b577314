import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { StreamListener } from "../../src/node/stream-listener.ts";
import { eventually, HOST } from "./open-sockets.ts";

async function listening() {
  const server = createServer((socket) => socket.end("served"));
  let errors = 0;
  const listener = new StreamListener(server, () => (errors += 1));
  await listener.listen({ host: HOST, port: 0 });
  onTestFinished(() => listener.close());
  return { server, listener, errors: () => errors };
}

test("after a system error, a server pauses and then listens on the same port", async () => {
  const { server, errors } = await listening();
  const { port } = server.address() as AddressInfo;
  for (let error = 1; error <= 3; error += 1) {
    server.emit("error", new Error("accept ENOBUFS"));
    expect(server.listening).toBe(false);
    await once(server, "listening");
    expect(errors()).toBe(error);
  }
  expect(server.address()).toMatchObject({ port });
  const peer = connect(port, HOST);
  expect(String(await once(peer, "data"))).toBe("served");
});

test("if the port was taken meanwhile, listening is retried until it is free", async () => {
  const { server, errors } = await listening();
  const { port } = server.address() as AddressInfo;
  server.emit("error", new Error("accept ENOBUFS"));
  const other = createServer().listen(port, HOST);
  await once(other, "listening");
  await eventually(errors).toBeGreaterThan(2);
  other.close();
  await eventually(() => server.listening).toBe(true);
});

test("a stalled listener can be closed permanently", async () => {
  const { server, listener } = await listening();
  server.emit("error", new Error("accept ENOBUFS"));
  await listener.close();
  expect(server.listening).toBe(false);
});
