import { X509Certificate } from "node:crypto";
import { describe, expect, test } from "vitest";
import { type AcmeResponse, type AcmeRequest, createAcmeClient } from "../../src/acme/index.ts";
import { createHostAuthority, issueHostCertificate, readHostCertificate } from "../../src/index.ts";

const BASE = "https://authority.test";
const root = createHostAuthority("Test root");
const { certificate, key } = issueHostCertificate(root, "shop.test", {
  nowMs: Date.UTC(2027, 0, 2),
});
const order = { url: `${BASE}/order`, hosts: ["shop.test"], key };

type Answer = Partial<Omit<AcmeResponse, "body">> & { readonly body?: unknown };

/**
 * A client whose authority gives these answers, after its directory and nonces. The last one
 * repeats.
 */
function scripted(...answers: Answer[]) {
  const requests: AcmeRequest[] = [];
  const directory = {
    newNonce: `${BASE}/nonce`,
    newOrder: `${BASE}/new`,
    renewalInfo: `${BASE}/info/`,
  };
  const answerTo = (request: AcmeRequest): Answer => {
    if (request.url === BASE) return { body: directory };
    if (request.method === "HEAD") return { headers: { "replay-nonce": "n" } };
    return answers[requests.push(request) - 1] ?? answers.at(-1)!;
  };
  const http = (request: AcmeRequest): Promise<AcmeResponse> => {
    const { status = 200, headers = {}, body = "" } = answerTo(request);
    return Promise.resolve({
      status,
      headers,
      body: typeof body === "string" ? body : JSON.stringify(body),
    });
  };
  const signal = new AbortController().signal;
  const client = createAcmeClient({
    directoryUrl: BASE,
    key,
    accountUrl: `${BASE}/me`,
    http,
    signal,
  });
  const payloads = (): unknown[] =>
    requests.map(
      ({ body }) =>
        JSON.parse(
          Buffer.from((JSON.parse(body!) as { payload: string }).payload, "base64url").toString(),
        ) as unknown,
    );
  return { client, requests, payloads };
}

const problem = (status: number, type: string, headers = {}): Answer => ({
  status,
  headers,
  body: { type: `urn:ietf:params:acme:error:${type}`, detail: "first\n\u001B[31msecond" },
});
const valid = { body: { status: "valid", certificate: `${BASE}/chain` } };

describe("answers that Pebble does not give", () => {
  const dates = {
    date: "Mon, 04 Jan 2027 10:00:00 GMT",
    "retry-after": "Mon, 04 Jan 2027 11:00:00 GMT",
  };

  test.each<[string, Answer[], object]>([
    [
      "a limit with seconds",
      [problem(429, "rateLimited", { "retry-after": "120" })],
      { code: "rate-limited", retryAfterMs: 120_000, message: "first [31msecond" },
    ],
    ["a limit with a date", [problem(429, "rateLimited", dates)], { retryAfterMs: 3_600_000 }],
    ["a server error", [problem(503, "serverInternal")], { code: "unavailable" }],
    ["the page of a proxy", [{ status: 403, body: "<html>" }], { code: "unavailable" }],
    ["a redirect", [{ status: 302 }], { code: "unavailable" }],
    ["endless refusals of nonces", [problem(400, "badNonce")], { code: "unavailable" }],
    ["no JSON", [{ body: "null" }], { message: "the answer is not an order" }],
    ["a huge answer", [{ body: "x".repeat(70_000) }], { message: "the answer is too long" }],
    [
      "a link without TLS",
      [{ body: { status: "valid", certificate: "http://authority.test/chain" } }],
      { code: "unavailable" },
    ],
    [
      "an expired order",
      [{ body: { status: "invalid" } }],
      { code: "order-failed", message: "the order has expired" },
    ],
    ["no chain", [valid, { body: "text" }], { code: "unavailable" }],
    [
      "a chain of another issuer",
      [valid, { body: certificate + createHostAuthority("Other").certificate }],
      { code: "order-failed" },
    ],
  ])("%s is an error with a code", async (_title, answers, error) => {
    await expect(scripted(...answers).client.advanceOrder(order)).rejects.toMatchObject(error);
  });

  test("an order in progress has the authority's pause", async () => {
    const { client } = scripted({
      headers: { "retry-after": "3" },
      body: { status: "processing" },
    });
    expect(await client.advanceOrder(order)).toEqual({ retryAfterMs: 3_000 });
  });

  test("the window of a renewal is asked for by issuer and serial number", async () => {
    const suggestedWindow = { start: "2027-03-01T00:00:00Z", end: "2027-03-03T00:00:00Z" };
    const { client, requests } = scripted(
      { headers: { "retry-after": "60" }, body: { suggestedWindow } },
      {},
    );
    expect(await client.renewalWindow(certificate)).toEqual({
      startMs: Date.UTC(2027, 2, 1),
      endMs: Date.UTC(2027, 2, 3),
      retryAfterMs: 60_000,
    });
    const [keyId, serial] = requests[0]!.url
      .slice(`${BASE}/info/`.length)
      .split(".")
      .map((part) => Buffer.from(part, "base64url"));
    expect(keyId).toHaveLength(20);
    expect(new X509Certificate(root.certificate).raw.includes(keyId!)).toBe(true);
    expect(serial?.toString("hex")).toBe(readHostCertificate(certificate).serial);
    await expect(client.renewalWindow(certificate)).rejects.toMatchObject({ code: "unavailable" });
  });

  test("an order names the certificate that it replaces, unless that is refused", async () => {
    const { client, payloads } = scripted(problem(409, "alreadyReplaced"), {
      headers: { location: order.url },
    });
    expect(await client.createOrder(order.hosts, certificate)).toBe(order.url);
    const identifiers = [{ type: "dns", value: "shop.test" }];
    expect(payloads()).toEqual([
      { identifiers, replaces: expect.any(String) as string },
      { identifiers },
    ]);
  });
});
