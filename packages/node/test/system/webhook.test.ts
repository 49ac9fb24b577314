import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { webhookCaller } from "../../src/manager/webhook-caller.ts";
import { systemWeb } from "../../src/system/web.ts";

const call = webhookCaller(systemWeb);
const { signal } = new AbortController();

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a message is a POST of JSON, a sign of life is a GET, and both have the URL's password", async () => {
  const seen: unknown[] = [];
  const address = await listen((request, response) => {
    const { method, url, headers } = request;
    void text(request).then((body) => {
      seen.push([method, url, headers.authorization, headers["content-type"], body]);
      response.writeHead(302, { location: "/other" }).end();
    });
  });
  const url = `http://me:p%40ss@${address}/hook?a=b`;
  expect([await call({ url, json: '"ä"' }, signal), await call({ url }, signal)]).toEqual([
    302, 302,
  ]);
  expect(seen).toEqual([
    ["POST", "/hook?a=b", `Basic ${btoa("me:p@ss")}`, "application/json", '"ä"'],
    ["GET", "/hook?a=b", `Basic ${btoa("me:p@ss")}`, undefined, ""],
  ]);
});

test("an endless answer counts by its status, and its connection is closed", async () => {
  let closed: Promise<unknown> | undefined;
  const address = await listen((_request, response) => {
    closed = once(response, "close");
    response.write("more");
  });
  expect(await call({ url: `http://${address}`, json: "{}" }, signal)).toBe(200);
  await closed;
});

test("the signal ends the wait for an answer", async () => {
  const abort = new AbortController();
  const address = await listen(() => abort.abort());
  await expect(call({ url: `http://${address}` }, abort.signal)).rejects.toThrow("aborted");
});
