import { expect, test } from "vitest";
import { say } from "../../support.ts";
import { ask, dialTls, openProxy, serveHttp, SHOP, UPGRADE, VERSIONS } from "../support.ts";

const HSTS = "strict-transport-security";
const responseHeaders = {
  "Strict-Transport-Security": "max-age=1",
  Server: "",
  "Content-Type": "a/b",
};

test.for(VERSIONS)("%s: fixed headers replace or remove those of the target", async (version) => {
  const server = await serveHttp((_request, response) => {
    response
      .writeHead(500, [
        [HSTS, "a"],
        [HSTS, "b"],
        ["SERVER", "c"],
        ["X-Own", "d"],
      ])
      .end();
  });
  const { headers } = await ask(await openProxy([{ ...SHOP, responseHeaders }], server), version);
  expect([headers[HSTS], headers["server"], headers["x-own"]]).toEqual([
    "max-age=1",
    undefined,
    "d",
  ]);
});

test("the relay's own responses have them too, except for the redirect to HTTPS", async () => {
  const proxy = await openProxy(
    [
      { ...SHOP, responseHeaders },
      { ...SHOP, id: "locked", path: "/locked", htpasswd: "", responseHeaders },
      { id: "www", host: "shop.test", path: "/www", redirect: "b.test", responseHeaders },
    ],
    await serveHttp(() => undefined),
  );
  for (const path of ["/locked", "/www"]) {
    const { headers } = await ask(proxy, "HTTP/2", { path });
    expect(headers).toMatchObject({
      [HSTS]: "max-age=1",
      "content-type": "text/plain; charset=utf-8",
    });
  }
  expect((await ask(proxy, "plain")).headers).not.toHaveProperty(HSTS);
  const socket = await dialTls(proxy, "shop.test");
  const head = await say(socket, `GET / HTTP/1.1\r\nHost: shop.test\r\n${UPGRADE}\r\n`);
  expect(head).toMatch(/^HTTP\/1.1 101 .*Strict-Transport-Security: max-age=1/s);
});
