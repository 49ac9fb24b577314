import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { type Pebble, startPebble } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  accountThumbprint,
  type AcmeHttp,
  type AcmeOrder,
  createAcmeClient,
} from "../../src/acme/index.ts";
import { createCertificateRequest, readHostCertificate } from "../../src/index.ts";

const externalAccount = {
  keyId: "customer-1",
  hmacKey: Buffer.alloc(32, 0xfb).toString("base64url"),
};
const newKey = (): string => createCertificateRequest().key;

describe("the client against Pebble", { tags: ["pebble"] }, () => {
  const server = createServer(({ url = "", headers }, response) => {
    const thumbprint =
      headers.host?.startsWith("wrong.") === true ? "other" : accountThumbprint(key);
    response.end(`${url.split("/").at(-1)}.${thumbprint}`);
  });
  let pebble: Pebble;
  let key: string;
  let accountUrl: string;
  let refusedNonces = 0;

  const http: AcmeHttp = async ({ url, body, ...options }) => {
    const ca = await readFile(pebble.serverRootFile);
    const [response] = (await once(request(url, { ...options, ca }).end(body), "response")) as [
      IncomingMessage,
    ];
    const answer = await text(response);
    if (answer.includes("badNonce")) refusedNonces++;
    return {
      status: response.statusCode!,
      headers: response.headers as Record<string, string>,
      body: answer,
    };
  };
  // Each call has a new client, as after a change of leader.
  const client = (account = { key, accountUrl }) =>
    createAcmeClient({
      ...account,
      directoryUrl: pebble.directoryUrl,
      http,
      signal: new AbortController().signal,
    });
  const order = async (...hosts: string[]): Promise<AcmeOrder> => ({
    url: await client().createOrder(hosts),
    hosts,
    key: newKey(),
  });
  const finish = async (wanted: AcmeOrder): Promise<string> => {
    for (;;) {
      const { chain } = await client().advanceOrder(wanted);
      if (chain !== undefined) return chain;
    }
  };

  beforeAll(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    pebble = await startPebble({
      httpPort: (server.address() as AddressInfo).port,
      externalKeys: { [externalAccount.keyId]: externalAccount.hmacKey },
      env: { PEBBLE_WFE_NONCEREJECT: "15" },
    });
    for (const name of ["shop", "www", "wrong"]) {
      await pebble.setAddresses(`${name}.example.com`, ["127.0.0.1"]);
    }
    key = newKey();
    accountUrl = await client().register({ email: "ops@example.com", externalAccount });
  });
  afterAll(async () => {
    server.close();
    await pebble.stop();
  });

  test("an account needs the right binding, and keeps its URL", async () => {
    expect(await client().terms()).toMatchObject({ needsExternalAccount: true });
    const wrong = { externalAccount: { ...externalAccount, hmacKey: "AAAA" } };
    await expect(client({ key: newKey(), accountUrl }).register(wrong)).rejects.toMatchObject({
      code: "refused",
    });
    expect(await client().register({ email: "new@example.com", externalAccount })).toBe(accountUrl);
  });

  test("two clients that continue one order get the same chain, which leads to the root", async () => {
    const wanted = await order("shop.example.com", "www.example.com");
    const chain = await finish(wanted);
    const [leaf, issuer] = chain.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
    expect(leaf?.subjectAltName?.split(", ").sort()).toEqual([
      "DNS:shop.example.com",
      "DNS:www.example.com",
    ]);
    expect(
      issuer?.verify(new X509Certificate(await readFile(pebble.issuingRootFile)).publicKey),
    ).toBe(true);
    expect(readHostCertificate(chain).issuerName).toMatch(/^Pebble Intermediate CA/);
    expect(await finish(wanted)).toBe(chain);
    await expect(finish({ ...wanted, key: newKey() })).rejects.toThrow("is for another key");
    await expect(finish({ ...wanted, hosts: ["other.example.com"] })).rejects.toThrow(
      "is not for other.example.com",
    );
  });

  test.each([
    ["wrong.example.com", "unauthorized", /did not match/],
    ["missing.example.com", "connection", /resolve/],
  ])("the failure for %s has the authority's reason", async (host, type, message) => {
    await expect(finish(await order(host))).rejects.toMatchObject({
      code: "order-failed",
      type,
      message: expect.stringMatching(message) as string,
    });
  });

  test("an invalid name, an unknown order and an unknown account are refused", async () => {
    await expect(order("a_b.example.com")).rejects.toMatchObject({ code: "refused" });
    const wanted = await order("shop.example.com");
    await expect(finish({ ...wanted, url: `${wanted.url}x` })).rejects.toMatchObject({
      code: "refused",
    });
    await expect(
      client({ key, accountUrl: `${accountUrl}99` }).advanceOrder(wanted),
    ).rejects.toMatchObject({ type: "accountDoesNotExist" });
  });

  test("requests are repeated after a refused nonce", async () => {
    for (const before = refusedNonces; refusedNonces === before;) await order("shop.example.com");
    expect(refusedNonces).toBeGreaterThan(0);
  });
});
