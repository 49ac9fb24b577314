import { describe, expect, test } from "vitest";
import { type AcmeOrder, createAcmeCache, createAcmeClient } from "../../src/acme/index.ts";
import { createCertificateRequest, readHostCertificate } from "../../src/index.ts";
import { answer, BASE, problem, StrictAuthority } from "./strict-authority.ts";

const SHOP = "shop.example.com";
const { key } = createCertificateRequest();

/** Each call has a new client. All clients of one process share a cache. */
function start() {
  const authority = new StrictAuthority();
  const clock = { nowMs: 0 };
  let cache = createAcmeCache(() => clock.nowMs);
  const client = () =>
    createAcmeClient({
      directoryUrl: `${BASE}/directory`,
      accountUrl: `${BASE}/account`,
      key,
      http: authority.http,
      signal: new AbortController().signal,
      cache,
    });
  const advance = (order: AcmeOrder) => client().advanceOrder(order);
  return {
    authority,
    clock,
    advance,
    newProcess: () => void (cache = createAcmeCache()),
    create: async (host = SHOP, replaces?: string): Promise<AcmeOrder> => ({
      url: await client().createOrder([host], replaces),
      hosts: [host],
      key,
    }),
    finish: async (order: AcmeOrder): Promise<string> => {
      await advance(order);
      authority.endValidations("valid");
      await advance(order);
      authority.endFinalizations();
      return (await advance(order)).chain!;
    },
  };
}

describe("a challenge that stays pending during its validation", () => {
  test("is started once, and its failure has the true cause", async () => {
    const { authority, create, advance } = start();
    const order = await create();
    for (let poll = 0; poll < 3; poll++) await advance(order);
    expect(authority.count("challenge")).toBe(1);
    authority.endValidations("invalid");
    await expect(advance(order)).rejects.toMatchObject({
      code: "order-failed",
      type: "connection",
      message: "port 80 is closed",
    });
  });

  test("is continued by another process, which gets status 409 once", async () => {
    const { authority, create, advance, finish, newProcess } = start();
    const order = await create();
    await advance(order);
    newProcess();
    await advance(order);
    expect(await finish(order)).toContain("CERTIFICATE");
    expect(authority.count("challenge")).toBe(2);
  });

  test("has the true cause if it fails just before another process starts it", async () => {
    const { authority, create, advance, newProcess } = start();
    const order = await create();
    await advance(order);
    newProcess();
    authority.before = (kind) => {
      if (kind === "challenge") authority.endValidations("invalid");
      return undefined;
    };
    await expect(advance(order)).rejects.toMatchObject({ type: "connection" });
  });

  test("does not count as started if the authority is busy or refuses", async () => {
    const { authority, create, advance } = start();
    const order = await create();
    for (const [status, code] of [
      [503, "unavailable"],
      [400, "refused"],
    ] as const) {
      authority.before = (kind) =>
        kind === "challenge" ? answer(status, problem("malformed", "no")) : undefined;
      await expect(advance(order)).rejects.toMatchObject({ code });
    }
    expect(authority.count("challenge")).toBe(2);
  });

  test("is given up when it is overdue, so that the next order is a new one", async () => {
    const { create, advance } = start();
    const order = { ...(await create()), isOverdue: true };
    await advance(order);
    expect((await create()).url).toBe(order.url);
    await expect(advance(order)).rejects.toMatchObject({ code: "order-failed" });
    expect((await create()).url).not.toBe(order.url);
  });
});

describe("the finalization", () => {
  test("is asynchronous, and its failure has the authority's reason", async () => {
    const { authority, create, advance } = start();
    const order = await create();
    await advance(order);
    authority.endValidations("valid");
    expect(await advance(order)).toEqual({ retryAfterMs: 3_000 });
    authority.orders[0]!.error = problem("caa", "a CAA record forbids it");
    await expect(advance(order)).rejects.toMatchObject({ code: "order-failed", type: "caa" });
  });

  test("is sent once although the order is still shown as ready", async () => {
    const { authority, create, advance, finish } = start();
    authority.lags = true;
    const order = await create();
    await advance(order);
    authority.endValidations("valid");
    expect(await finish(order)).toContain("CERTIFICATE");
    expect(authority.count("finalize")).toBe(1);
  });

  test("works for a name that is too long for a common name", async () => {
    const { create, finish } = start();
    const chain = await finish(await create(`${"a".repeat(63)}.${"b".repeat(63)}.example.com`));
    expect(readHostCertificate(chain).issuerName).toBe("Strict root");
  });

  test("keeps its order if the certificate is not found yet; an expired order has status 404", async () => {
    const { authority, create, advance, finish } = start();
    const order = await create();
    authority.before = (kind) =>
      kind === "chain" ? answer(404, problem("malformed", "not found")) : undefined;
    await expect(finish(order)).rejects.toMatchObject({ code: "unavailable", status: undefined });
    authority.orders[0]!.isExpired = true;
    await expect(advance(order)).rejects.toMatchObject({ code: "refused", status: 404 });
  });
});

describe("a renewal", () => {
  test("uses the valid authorization again, and keeps `replaces` if the order's URL was lost", async () => {
    const { authority, create, finish } = start();
    const present = await finish(await create());
    const lost = await create(SHOP, present);
    const repeated = await create(SHOP, present);
    expect(repeated.url).toBe(lost.url);
    expect(await finish(repeated)).not.toBe(present);
    expect(authority.orders.map(({ replaces }) => replaces !== undefined)).toEqual([false, true]);
    expect(authority.count("challenge")).toBe(1);
  });

  test("has `replaces` again after a failed order", async () => {
    const { authority, create, finish } = start();
    const present = await finish(await create());
    await create(SHOP, present);
    authority.orders[1]!.error = problem("serverInternal", "failed");
    await create(SHOP, present);
    expect(authority.orders[2]?.replaces).toBe(authority.orders[1]!.replaces);
  });
});

describe("requests", () => {
  test("many orders fetch one directory, and one nonce for each parallel call", async () => {
    const { authority, create, finish, advance } = start();
    await finish(await create());
    const hosts = Array.from({ length: 8 }, (_, at) => `h${at}.example.com`);
    const orders = await Promise.all(hosts.map((host) => create(host)));
    for (let poll = 0; poll < 5; poll++) await Promise.all(orders.map(advance));
    expect(["directory", "nonce", "new"].map((kind) => authority.count(kind))).toEqual([1, 8, 9]);
  });

  test("a forgotten nonce is replaced by that of the refusal; old nonces and directories are not used", async () => {
    const { authority, clock, create } = start();
    const counts = () => ["directory", "nonce", "new"].map((kind) => authority.count(kind));
    await create();
    authority.nonces.clear();
    await create();
    expect(counts()).toEqual([1, 1, 3]);
    clock.nowMs += 3_600_000;
    await create();
    expect(counts()).toEqual([2, 2, 4]);
  });

  test("each has a User-Agent with the software", async () => {
    const { authority, create } = start();
    const agents = new Set<string | undefined>();
    authority.before = (_kind, { headers }) => void agents.add(headers["user-agent"]);
    await create();
    expect([...agents]).toEqual([`waggle-acme Node.js/${process.versions.node}`]);
  });

  const paused = `Please visit: ${BASE}/unpause?jwt=${"x".repeat(900)}`;
  const subproblems = [problem("rejectedIdentifier", "the name is forbidden")];

  test.each([
    [
      "a busy server is no rate limit",
      answer(503, problem("rateLimited", "busy"), { "retry-after": "2" }),
      { code: "unavailable", retryAfterMs: 2_000 },
    ],
    [
      "the link of a paused name is whole",
      answer(429, problem("rateLimited", paused)),
      { code: "rate-limited", message: paused },
    ],
    [
      "a subproblem gives the reason",
      answer(400, { ...problem("malformed", "see below"), subproblems }),
      { code: "refused", type: "rejectedIdentifier", message: "the name is forbidden" },
    ],
  ])("%s", async (_title, refusal, error) => {
    const { authority, create } = start();
    authority.before = (kind) => (kind === "new" ? refusal : undefined);
    await expect(create()).rejects.toMatchObject(error);
  });
});
