import { once } from "node:events";
import { expect, test } from "vitest";
import { ask, dialTls, openProxy, restOf, saying, serveHttp, SHOP } from "./support.ts";

function frame(type: number, flags: number, stream: number, payload: readonly number[]): Buffer {
  return Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, stream, ...payload]);
}

/** A whole GET request in HTTP/2. */
function get(stream: number, path: string): Buffer {
  const field = (index: number, text: string) => [index, text.length, ...Buffer.from(text)];
  return frame(1, 5, stream, [0x82, 0x87, ...field(4, path), ...field(1, SHOP.host)]);
}

test("a request that arrives together with its cancellation reaches no target", async () => {
  const paths: unknown[] = [];
  const server = await serveHttp(({ url }, response) => {
    paths.push(url);
    response.end();
  });
  const proxy = await openProxy([SHOP], server);
  await ask(proxy, "HTTP/2", { path: "/first" });
  const socket = await dialTls(proxy, SHOP.host, "h2");
  const [settings, cancel] = [frame(4, 0, 0, []), frame(3, 0, 1, [0, 0, 0, 8])];
  socket.write(Buffer.concat([Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), settings]));
  await once(socket, "data");
  socket.write(Buffer.concat([get(1, "/cancelled"), cancel, get(3, "/last")]));
  await expect.poll(() => paths).toContain("/last");
  expect(paths).toEqual(["/first", "/last"]);
});

test("a refusal leaves before invalid bytes close the connection", async () => {
  const socket = await dialTls(await openProxy([SHOP], await saying("a")), SHOP.host);
  socket.write("GET / HTTP/1.1\r\nHost: other.test\r\n\r\n\0");
  expect(await restOf(socket)).toMatch(/^HTTP\/1.1 421 /);
});
