import { expect, test } from "vitest";
import { refusing, say, target } from "../../support.ts";
import {
  ask,
  dialTls,
  openProxy,
  type Proxy,
  type Reply,
  replying,
  saying,
  serveHttp,
  SHOP,
  UPGRADE,
} from "../support.ts";

/** Two relays with the same three targets, in different orders. */
async function openRelays(sticky: "cookie" | "address"): Promise<[Proxy, Proxy]> {
  const targets = await Promise.all(
    ["a", "b", "c"].map(async (id) => target(id, await saying(id))),
  );
  const open = async (put: typeof targets): Promise<Proxy> => {
    const proxy = await openProxy([{ ...SHOP, sticky }]);
    proxy.apply({ targets: { put }, proxies: { subnets: ["127.0.0.0/8"] } });
    return proxy;
  };
  return [await open(targets), await open(targets.toReversed())];
}

const cookieOf = ({ headers }: Reply): string => headers["set-cookie"]![0]!.split(";")[0]!;

test("a cookie leads to the same target through every relay, and is set once", async () => {
  const [one, other] = await openRelays("cookie");
  const firsts = [await ask(one, "HTTP/2"), await ask(one, "HTTP/2"), await ask(one, "HTTP/1.1")];
  expect(firsts.map(({ body }) => body)).toEqual(["a", "b", "c"]);
  for (const first of firsts) {
    expect(first.headers["set-cookie"]).toEqual([
      expect.stringMatching(
        /^waggle-[\da-f]{8}=[\da-f]{16}; Path=\/; HttpOnly; Secure; SameSite=None$/,
      ),
    ]);
    for (const proxy of [other, one, other]) {
      const cookie = ["x=1", cookieOf(first)];
      const { body, headers } = await ask(proxy, "HTTP/2", { headers: { cookie } });
      expect([body, headers["set-cookie"]]).toEqual([first.body, undefined]);
    }
  }
});

test.for(["is not ready", "is gone", "refuses"])(
  "a client moves on when its target %s",
  async (fate) => {
    const [proxy] = await openRelays("cookie");
    const cookie = cookieOf(await ask(proxy, "HTTP/1.1"));
    const address = fate === "refuses" ? await refusing() : await saying("a");
    const put = [target("a", address, { ready: fate === "refuses" })];
    proxy.apply({ targets: { remove: ["a"] } });
    if (fate !== "is gone") proxy.apply({ targets: { put } });
    const moved = await ask(proxy, "HTTP/1.1", { method: "POST", body: "x", headers: { cookie } });
    expect(["b", "c"]).toContain(moved.body);
    const again = await ask(proxy, "HTTP/1.1", { headers: { cookie: cookieOf(moved) } });
    expect(again.body).toBe(moved.body);
  },
);

test("a client moves on when its target accepts connections, but closes them", async () => {
  const [proxy] = await openRelays("cookie");
  const cookie = cookieOf(await ask(proxy, "HTTP/1.1"));
  proxy.apply({ targets: { remove: ["a"] } });
  proxy.apply({ targets: { put: [target("a", await replying(""))] } });
  expect((await ask(proxy, "HTTP/1.1", { headers: { cookie } })).body).toMatch(/^[bc]$/);
});

test("a failure of another request moves nobody", async () => {
  const [proxy] = await openRelays("cookie");
  const cookie = cookieOf(await ask(proxy, "HTTP/1.1"));
  const fragile = await serveHttp(({ method, socket }, response) =>
    method === "POST" ? socket.destroy() : response.end("a"),
  );
  proxy.apply({ targets: { remove: ["a"] } });
  proxy.apply({ targets: { put: [target("a", fragile)] } });
  expect((await ask(proxy, "HTTP/1.1", { method: "POST", headers: { cookie } })).status).toBe(502);
  expect((await ask(proxy, "HTTP/1.1", { headers: { cookie } })).body).toBe("a");
});

test("each pool of a host name has its own cookie, which a WebSocket gets too", async () => {
  const [proxy] = await openRelays("cookie");
  proxy.apply({
    routes: { put: [{ ...SHOP, id: "api", path: "/api", pool: "api", sticky: "cookie" }] },
    targets: { put: [target("api", await saying("api"), { pool: "api" })] },
  });
  const [name] = cookieOf(await ask(proxy, "HTTP/1.1")).split("=");
  const socket = await dialTls(proxy, "shop.test");
  const head = await say(socket, `GET /api HTTP/1.1\r\nHost: shop.test\r\n${UPGRADE}\r\n`);
  expect(head).toMatch(/^HTTP\/1.1 101 .*Set-Cookie: waggle-/s);
  expect(head).not.toContain(name);
});

test("addresses spread over the targets, and only those of a lost target move", async () => {
  const [one, other] = await openRelays("address");
  const chosenBy = async (proxy: Proxy): Promise<string[]> => {
    const bodies: string[] = [];
    for (let client = 0; client < 60; client++) {
      const headers = { "x-forwarded-for": `192.0.2.${client}`, "x-forwarded-proto": "https" };
      const reply = await ask(proxy, "plain", { headers });
      expect(reply.headers["set-cookie"]).toBeUndefined();
      bodies.push(reply.body);
    }
    return bodies;
  };
  const before = await chosenBy(one);
  expect(await chosenBy(other)).toEqual(before);
  for (const id of "abc") expect(before.filter((body) => body === id).length).toBeGreaterThan(10);
  other.apply({ targets: { remove: ["b"] } });
  const after = await chosenBy(other);
  expect(new Set(after)).toEqual(new Set("ac"));
  expect(new Set(before.filter((id, client) => after[client] !== id))).toEqual(new Set("b"));
});
