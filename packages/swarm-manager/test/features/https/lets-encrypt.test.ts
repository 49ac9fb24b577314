import { issuersOf } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { acmeError, DAY, HOUR, MINUTE, unknownOrder, usualWindow } from "./fake-issuer.ts";
import { createWorld, SHOP } from "./world.ts";

async function withShop() {
  const world = await createWorld();
  const { issuer, clock } = world;
  const revoked = new Set<string | undefined>();
  issuer.window = (chain) =>
    revoked.has(world.issuer.read(chain).serial)
      ? Promise.resolve(pastWindow(clock.now()))
      : usualWindow(chain);
  await world.route(SHOP);
  /** The next calls of this kind fail. */
  const fail = (kind: string, error: Error, times = Infinity): void => {
    let left = times;
    issuer.before = (call) => {
      if (call === kind && left-- > 0) throw error;
    };
  };
  return { ...world, fail, revoke: () => revoked.add(world.served(SHOP)?.serial) };
}

function pastWindow(nowMs: number) {
  return { startMs: nowMs - HOUR, endMs: nowMs - HOUR / 2, retryAfterMs: 6 * HOUR };
}

describe("an order", () => {
  const busy = acmeError("unavailable", "busy", { status: 503, retryAfterMs: 2_000 });

  test.each([
    ["create", busy],
    ["advance", busy],
    ["advance", unknownOrder()],
  ])("goes on without a problem if %s fails for some seconds: %s", async (call, error) => {
    const { clock, issuer, warnings, describe: view, fail } = await withShop();
    fail(call, error, 3);
    await clock.advance(30_000);
    expect([view(SHOP).state, issuer.orders.length, warnings]).toEqual(["valid", 1, []]);
  });

  test("shows an authority that stays busy, and then backs off", async () => {
    const { clock, issuer, describe: view, fail } = await withShop();
    fail("create", busy);
    await clock.advance(6 * MINUTE);
    expect(view(SHOP).problem?.cause).toBe("authority");
    await clock.advance(HOUR);
    expect(issuer.calls).toBeLessThan(50);
  });

  test("that has expired is no refusal, and is replaced within seconds", async () => {
    const { clock, issuer, describe: view, stopLeader, newLeader } = await withShop();
    await clock.advance(1_000);
    stopLeader();
    await clock.advance(8 * DAY);
    newLeader();
    await clock.advance(1_000);
    expect(view(SHOP).problem).toEqual({
      cause: "authority",
      message: "The order has expired: no such order.",
    });
    await clock.advance(30_000);
    expect([view(SHOP).state, issuer.orders.length]).toEqual(["valid", 2]);
  });

  test("whose validation never ends is given up", async () => {
    const { clock, issuer, describe: view } = await withShop();
    issuer.validationMs = Infinity;
    await clock.advance(MINUTE);
    issuer.validationMs = 3_000;
    await clock.advance(7 * MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });

  test("is kept while a CAA record forbids it, so the renewal keeps `replaces`", async () => {
    const { clock, issuer, api, served, describe: view, fail } = await withShop();
    await clock.advance(MINUTE);
    const current = JSON.stringify(served(SHOP));
    fail("advance", acmeError("refused", "forbidden", { type: "caa", status: 403 }), 2);
    let requests = 0;
    issuer.after = (call) => {
      if (call === "create") requests++;
    };
    await api.renewCertificate({ host: SHOP });
    await clock.advance(2 * MINUTE);
    expect(view(SHOP).problem?.cause).toBe("refused");
    await clock.advance(3 * MINUTE);
    expect(requests).toBe(1);
    expect(issuer.orders.slice(1)).toMatchObject([{ status: "valid", replaces: current }]);
  });
});

describe("the account", () => {
  test("a paused name shows a usable link, and can be renewed right after the pause", async () => {
    const { clock, api, describe: view, fail } = await withShop();
    const link = "https://portal.test/sfe/v1/unpause?jwt=a.b.c";
    fail("create", acmeError("rate-limited", `Please visit: ${link}`), 1);
    await clock.advance(MINUTE);
    expect(view(SHOP).summary).toContain(`after many failures: Please visit: ${link} The next`);
    await api.renewCertificate({ host: SHOP });
    await clock.advance(MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });

  test("a deactivated one is replaced when the authority is set again", async () => {
    const { clock, store, issuer, setAuthority, describe: view } = await withShop();
    issuer.deactivated.add(issuersOf(store.view())!.acme!.key);
    await clock.advance(HOUR);
    expect(view(SHOP).summary).toMatch(/refuses the account: .* Set the authority again/);
    await setAuthority();
    await clock.advance(MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });
});

describe("the time of renewal", () => {
  test("each revoked certificate is replaced at the next question, in spite of the pause", async () => {
    const { clock, issuer, revoke } = await withShop();
    await clock.advance(MINUTE);
    for (const count of [2, 3]) {
      revoke();
      await clock.advance(6 * HOUR + MINUTE);
      expect(issuer.issued).toHaveLength(count);
    }
  });

  test("an authority that finds every certificate urgent gets one order at once, and then one each 36 hours", async () => {
    const { clock, issuer, newLeader } = await withShop();
    issuer.window = () => Promise.resolve(pastWindow(clock.now()));
    await clock.advance(MINUTE);
    expect(issuer.issued).toHaveLength(2);
    newLeader();
    await clock.advance(35 * HOUR);
    expect(issuer.issued).toHaveLength(2);
    await clock.advance(36 * HOUR);
    expect(issuer.issued).toHaveLength(3);
  });

  test.each([160 * HOUR, 45 * DAY])(
    "certificates for %i ms are renewed inside the window, which exempts them from limits",
    async (lifetimeMs) => {
      const { clock, issuer } = await withShop();
      issuer.lifetimeMs = lifetimeMs;
      await clock.advance(1.6 * lifetimeMs);
      const renewals = issuer.orders.slice(1);
      expect(renewals.length).toBeGreaterThanOrEqual(2);
      for (const { atMs, replaces } of renewals) {
        const { startMs, endMs } = (await usualWindow(replaces!))!;
        expect([startMs <= atMs, atMs < endMs]).toEqual([true, true]);
      }
    },
  );
});
