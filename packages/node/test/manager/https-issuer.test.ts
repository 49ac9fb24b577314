import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import type { WebPort } from "../../src/base/platform.ts";
import { httpsIssuer } from "../../src/manager/https-issuer.ts";
import { systemClock } from "../../src/system/clock.ts";
import { seededRandom } from "../../src/testing/random.ts";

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
  const issuer = httpsIssuer({
    clock: { ...systemClock, now: () => 0 },
    random: seededRandom(createRandom(1)),
    web,
  });
  const key = issuer.createKey();
  const poll = (url: string) =>
    issuer
      .connect({ directoryUrl: base, key, url }, new AbortController().signal)
      .advanceOrder({ url: `${base}/order`, hosts: ["shop.example.com"], key });
  for (const account of ["a", "a", "a", "b"]) await poll(`${base}/${account}`);
  expect(methods.join(" ")).toBe("GET HEAD POST POST POST GET HEAD POST");
});
