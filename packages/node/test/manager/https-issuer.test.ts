import { expect, test } from "vitest";
import type { WebPort } from "../../src/base/platform.ts";
import { httpsIssuer } from "../../src/manager/https-issuer.ts";
import { systemPlatform } from "../../src/system/platform.ts";

test("the polls of an account share one directory and their nonces", async () => {
  const base = "https://authority.test";
  const methods: string[] = [];
  const web: WebPort = {
    resolve: () => Promise.resolve([]),
    request: ({ method }) => {
      const headers = { "replay-nonce": `nonce-${methods.push(method)}` };
      const body = { newNonce: base, newOrder: base, status: "processing" };
      return Promise.resolve({
        status: 200,
        headers: method === "GET" ? {} : headers,
        body: JSON.stringify(body),
      });
    },
  };
  const clock = { ...systemPlatform.clock, now: () => 0 };
  const issuer = httpsIssuer(
    { ...systemPlatform, clock, web },
    { advertiseAddress: "192.0.2.1:2377" },
  );
  const key = issuer.createKey();
  const poll = (url: string) =>
    issuer
      .connect({ directoryUrl: base, key, url }, new AbortController().signal)
      .advanceOrder({ url: `${base}/order`, hosts: ["shop.example.com"], key });
  for (const account of ["a", "a", "a", "b"]) await poll(`${base}/${account}`);
  expect(methods.join(" ")).toBe("GET HEAD POST POST POST GET HEAD POST");
});
