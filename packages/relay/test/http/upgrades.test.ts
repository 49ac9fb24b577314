import { once } from "node:events";
import { expect, test } from "vitest";
import { dial, say, serve } from "../support.ts";
import { dialTls, openProxy, PLAIN, replying, restOf, signal } from "./support.ts";

const NEXT = "GET /admin HTTP/1.1\r\nHost: shop.test\r\n\r\n";
const upgradeTo = (protocol: string, body = ""): string =>
  `POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
const switchTo = (protocol: string): string =>
  `HTTP/1.1 101 Yes\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`;

test.for([
  ["without TLS", 0],
  ["without TLS", 2],
  ["without TLS", 60_000],
  ["without TLS", 1_000_000],
  ["with TLS", 70_000],
] as const)(
  "carries an upgrade %s after a body of %i bytes, also when the client closes its side",
  async ([mode, bytes]) => {
    const server = await serve((socket) => {
      let text = "";
      let isSwitched = false;
      socket.on("data", (chunk: Buffer) => {
        text += String(chunk);
        if (isSwitched || !text.endsWith(`\r\n\r\n${"x".repeat(bytes)}`)) return;
        [text, isSwitched] = ["", true];
        socket.write(switchTo("tcp"));
      });
      socket.on("end", () => socket.end(`got ${text}`));
    });
    const proxy = await openProxy([PLAIN], server);
    const socket = await (mode === "with TLS" ? dialTls(proxy, "shop.test") : dial(proxy.http));
    const head = await say(socket, `${upgradeTo("tcp", "x".repeat(bytes))}early`);
    expect(head).toMatch(/^HTTP\/1.1 101 .*\r\nUpgrade: tcp\r\n/s);
    expect(await restOf(socket.end(", late"))).toBe("got early, late");
  },
);

test.for(["", "body"])(
  "a target that refuses an upgrade with the body %j gets no further byte",
  async (body) => {
    const [received, receive] = signal<string>();
    const server = await serve((socket) => {
      let text = "";
      socket.on("data", (chunk: Buffer) => {
        text += String(chunk);
        if (text.endsWith(`\r\n\r\n${body}`)) {
          socket.write("HTTP/1.1 403 No\r\nContent-Length: 0\r\n\r\n");
        }
      });
      socket.on("end", () => receive(text));
    });
    const proxy = await openProxy([PLAIN], server);
    const socket = await dial(proxy.http);
    socket.write(upgradeTo("tcp", body) + NEXT);
    expect((await restOf(socket)).match(/HTTP\/1.1 \d+/g)).toEqual(["HTTP/1.1 403"]);
    proxy.forwarder.retire();
    expect(await received).not.toContain("/admin");
  },
);

test.for(["h2c", "H2C", "websocket, h2c", "h2c-14", "h2", "HTTP/2.0", "TLS/1.2"])(
  "neither the client nor the target can switch to %s",
  async (protocol) => {
    const proxy = await openProxy([PLAIN], await replying(switchTo(protocol)));
    for (const asked of [protocol, "websocket"]) {
      expect(await say(await dial(proxy.http), upgradeTo(asked))).toMatch(/^HTTP\/1.1 502 /);
    }
  },
);

test("a target cannot switch before it has the whole body", async () => {
  const proxy = await openProxy([PLAIN], await replying(switchTo("tcp")));
  const request = upgradeTo("tcp", "body").slice(0, -1);
  expect(await say(await dial(proxy.http), request)).toMatch(/^HTTP\/1.1 502 /);
});

test("an upgrade with a body ends when its client leaves", async () => {
  const [started, start] = signal();
  const server = await serve((socket) => socket.on("data", () => start()));
  const proxy = await openProxy([PLAIN], server);
  const socket = await dial(proxy.http);
  socket.write(upgradeTo("tcp", "body"));
  await started;
  await once(socket.end().resume(), "close");
  await expect.poll(() => proxy.forwarder.stats.routes).toMatchObject([{ open: 0 }]);
});
