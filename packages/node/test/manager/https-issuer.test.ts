import { expect, test } from "vitest";
import type { WebPort } from "../../src/base/platform.ts";
import { httpsIssuer } from "../../src/manager/https-issuer.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { createFakeHost } from "../support/fake-host.ts";

test.each([
  ["203.0.113.1", "203.0.113.1", "http://127.0.0.1:8080/token"],
  ["203.0.113.1", "203.0.113.2", "http://203.0.113.2/token"],
  ["10.0.0.1", "10.0.0.1", "http://10.0.0.1/token"],
])("a leader that advertises %s checks the address %s at %s", async (own, address, url) => {
  const web: WebPort = {
    resolve: () => Promise.resolve([]),
    request: (request) => Promise.resolve({ status: 200, headers: {}, body: request.url }),
  };
  const network = { ...systemPlatform.network, ...createFakeHost() };
  const node = { advertiseAddress: `${own}:2377`, httpPort: 8080 };
  const issuer = httpsIssuer({ ...systemPlatform, network, web }, node);
  const challenge = { address, host: "shop.test", path: "/token" };
  expect((await issuer.fetch(challenge, new AbortController().signal)).body).toBe(url);
});
