import { describe, expect, test } from "vitest";
import { isPrivateName } from "../../../src/rules/routes/certificate-names.ts";
import { dropExposedIssuers } from "../../../src/features/https/writes.ts";
import { refused } from "../../support/control.ts";
import { acmeError, DAY, HOUR, MINUTE, NODE_ADDRESS } from "./fake-issuer.ts";
import { createWorld, DIRECTORY, SHOP, withShop } from "./world.ts";

describe("the first certificate", () => {
  test("reserved names, single labels and addresses are private", () => {
    const own =
      "localhost a.localhost a.local a.internal a.lan home.arpa a.home.arpa a.test a.example a.invalid nas 10.0.0.1";
    expect(own.split(" ").filter((host) => !isPrivateName(host))).toEqual([]);
    expect(
      [SHOP, "test.org", "a.contest", "local.example.net", "1.de"].filter(isPrivateName),
    ).toEqual([]);
  });

  test("a private name gets and renews one of the swarm, without a request to the authority", async () => {
    const { route, clock, describe: view, issuer, api } = await createWorld();
    expect((await api.getIssuers()).ownRoot).toBeUndefined();
    await route("shop.localhost");
    await clock.advance(0);
    const first = view("shop.localhost");
    expect(first).toMatchObject({ state: "valid", issued: { directoryUrl: undefined } });
    await api.renewCertificate({ host: "shop.localhost" });
    await clock.advance(0);
    const second = view("shop.localhost");
    expect(second.issued?.serial).not.toBe(first.issued?.serial);
    await clock.advance(61 * DAY);
    expect(view("shop.localhost").issued!.notAfterMs - clock.now()).toBeGreaterThan(88 * DAY);
    expect(issuer.calls).toBe(0);
  });

  test("a public name has a temporary one until a user names the authority and accepts its terms", async () => {
    const {
      route,
      clock,
      describe: view,
      issuer,
      api,
      setAuthority,
    } = await createWorld({ hasAuthority: false });
    await route(SHOP);
    expect(
      await refused(api.setAcmeAuthority({ directoryUrl: DIRECTORY, acceptsTerms: false })),
    ).toContain(`${DIRECTORY}/terms`);
    await clock.advance(DAY);
    expect(view(SHOP)).toMatchObject({ state: "temporary", problem: { cause: "no-authority" } });
    expect(await refused(api.renewCertificate({ host: SHOP }))).toContain(
      "No ACME authority is set",
    );
    expect(issuer.calls).toBe(0);
    await setAuthority();
    await clock.advance(MINUTE);
    expect(view(SHOP).summary).toBe(
      `${SHOP} has a certificate of ${DIRECTORY}, valid until 2027-04-01 23:00 UTC.`,
    );
  });

  test.each([
    [[], "dns", `DNS has no A or AAAA record for ${SHOP}`],
    [
      ["192.0.2.7"],
      "dns",
      `to 192.0.2.7, which no node advertises, and where another server answers on port 80 (status 404). Point it only to nodes, such as ${NODE_ADDRESS}`,
    ],
    [["192.0.2.99"], "dns", "port 80 does not answer (timeout)"],
    [[NODE_ADDRESS, "2001:db8::7"], "dns", "to 2001:db8::7, which no node advertises"],
  ])(
    "the check explains the addresses %j, and the order follows their correction",
    async (addresses, cause, text) => {
      const { route, clock, describe: view, issuer } = await createWorld();
      issuer.dns.set(SHOP, addresses);
      await route(SHOP);
      await clock.advance(2 * MINUTE);
      expect(view(SHOP).problem?.cause).toBe(cause);
      expect(view(SHOP).summary).toContain(text);
      expect(issuer.calls).toBe(0);
      issuer.dns.clear();
      await clock.advance(3 * MINUTE);
      expect(view(SHOP)).toMatchObject({ state: "valid", problem: undefined });
    },
  );

  test("a check that fails wrongly only delays the order", async () => {
    const { route, clock, describe: view, issuer } = await createWorld();
    issuer.hairpinError = "ECONNREFUSED";
    await route(SHOP);
    await clock.advance(MINUTE);
    expect(view(SHOP).problem).toEqual({
      cause: "connection",
      message: expect.stringContaining("port 80 is closed") as string,
    });
    await clock.advance(15 * MINUTE);
    expect(view(SHOP)).toMatchObject({ state: "valid", problem: undefined });
  });

  test.each(["create", "advance"])(
    "a new leader continues when each answer to %s is lost once",
    async (call) => {
      const { route, clock, served, issuer, newLeader } = await createWorld();
      let left = 3;
      issuer.after = (name) => {
        if (name === call && left-- > 0) newLeader();
      };
      await route(SHOP);
      await clock.advance(MINUTE);
      expect(issuer.issued).toMatchObject([served(SHOP)!]);
      expect(issuer.orders.filter(({ status }) => status !== "pending")).toHaveLength(1);
    },
  );
});

describe("rate limits", () => {
  test("a wrong name stays under 5 failures an hour, also with new leaders, new routes and impatient users", async () => {
    const { route, clock, describe: view, issuer, api, newLeader } = await createWorld();
    issuer.dns.set(SHOP, ["192.0.2.7"]);
    let removeRoute = await route(SHOP);
    for (let minute = 0; minute < 180; minute++) {
      await clock.advance(MINUTE);
      await api.renewCertificate({ host: SHOP }).catch(() => undefined);
      await removeRoute();
      newLeader();
      removeRoute = await route(SHOP);
    }
    expect(issuer.failedValidations).toHaveLength(12);
    expect(issuer.violations).toEqual([]);
    expect(view(SHOP).summary).toMatch(/DNS points .* The authority reports: wrong answer/);
    expect(await refused(api.renewCertificate({ host: SHOP }))).toContain("would exceed a limit");
  });

  test("a correction of DNS ends a long back-off, and checks write nothing meanwhile", async () => {
    const { route, clock, describe: view, issuer, store } = await createWorld();
    issuer.dns.set(SHOP, []);
    await route(SHOP);
    await clock.advance(6 * HOUR);
    const { index } = store.view();
    await clock.advance(2 * HOUR);
    expect(store.view().index).toBe(index);
    issuer.dns.clear();
    await clock.advance(6 * MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });

  test("Retry-After of a rate limit holds for new leaders and for users", async () => {
    const { route, clock, describe: view, issuer, api, newLeader } = await createWorld();
    issuer.before = () => {
      throw acmeError("rate-limited", "too many certificates", { retryAfterMs: 2 * DAY });
    };
    await route(SHOP);
    await clock.advance(MINUTE);
    issuer.before = () => undefined;
    newLeader();
    expect(view(SHOP).summary).toContain(
      "A limit of the authority is reached: too many certificates. The next attempt is at 2027-01-03 00:00 UTC.",
    );
    expect(await refused(api.renewCertificate({ host: SHOP }))).toContain(
      "before 2027-01-03 00:00 UTC",
    );
    await clock.advance(2 * DAY - 2 * MINUTE);
    expect(issuer.calls).toBe(1);
    await clock.advance(3 * MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });

  test("names that hang or fail do not delay a good one", async () => {
    const { route, clock, describe: view, issuer } = await createWorld();
    const hosts = Array.from({ length: 60 }, (_, at) => `h${at}.example.com`);
    for (const host of hosts) issuer.dns.set(host, ["192.0.2.99"]);
    await route(...hosts);
    await clock.advance(30 * MINUTE);
    await route(SHOP);
    await clock.advance(MINUTE);
    expect(view(SHOP).state).toBe("valid");
  });
});

describe("renewals", () => {
  test("a failed renewal keeps the present certificate, and is repeated", async () => {
    const { clock, describe: view, issuer, served } = await withShop();
    const first = served(SHOP);
    issuer.before = () => {
      throw new Error("connection refused");
    };
    await clock.advance(59 * DAY);
    expect(view(SHOP).problem).toBeUndefined();
    await clock.advance(2 * DAY);
    expect(view(SHOP)).toMatchObject({ state: "valid", problem: { cause: "authority" } });
    expect(served(SHOP)).toEqual(first);
    issuer.before = () => undefined;
    await clock.advance(61 * MINUTE);
    expect(view(SHOP)).toMatchObject({ problem: undefined, failures: 0 });
    expect(issuer.issued).toHaveLength(2);
  });

  test("the authority's window sets the time, also when it moves", async () => {
    const { route, clock, describe: view, issuer } = await createWorld();
    const window = (startMs: number) => () =>
      Promise.resolve({ startMs, endMs: startMs + HOUR, retryAfterMs: undefined });
    issuer.window = window(clock.now() + 65 * DAY);
    await route(SHOP);
    await clock.advance(5 * DAY);
    expect(Math.floor((view(SHOP).issued!.renewAtMs - clock.now()) / DAY)).toBe(60);
    issuer.window = window(clock.now() - DAY);
    await clock.advance(7 * HOUR);
    expect(issuer.issued).toHaveLength(2);
  });

  test.each([1, 2, 3])(
    "an outage that outlasts the order and the certificates, after call %i",
    async (calls) => {
      const { clock, describe: view, issuer, api, stopLeader, newLeader } = await withShop();
      let left = calls;
      issuer.after = () => {
        if (--left === 0) stopLeader();
      };
      await api.renewCertificate({ host: SHOP });
      await clock.advance(200 * DAY);
      expect(view(SHOP).state).toBe("expired");
      newLeader();
      await clock.advance(2 * MINUTE);
      expect(view(SHOP)).toMatchObject({ state: "valid", problem: undefined });
    },
  );

  test("a clock that is set back a year does not delay the renewal", async () => {
    const { clock, issuer, setOffset } = await withShop();
    setOffset(-365 * DAY);
    await clock.advance(65 * DAY);
    expect(issuer.issued).toHaveLength(2);
  });

  test("a clock that is a year ahead exceeds no limit, and its own certificates are replaced afterwards", async () => {
    const { route, clock, issuer, setOffset, served } = await withShop();
    await route("localhost");
    setOffset(365 * DAY);
    await clock.advance(14 * DAY);
    setOffset(0);
    await clock.advance(10 * MINUTE);
    expect(issuer.violations).toEqual([]);
    expect(served("localhost")!.notBeforeMs).toBeLessThan(clock.now());
  });

  test("another authority replaces the certificates at once; without one they stay", async () => {
    const { clock, served, api, setAuthority } = await withShop();
    await api.unsetAcmeAuthority({ accountUrl: (await api.getIssuers()).acme!.url });
    expect((await api.getIssuers()).acme).toBeUndefined();
    await clock.advance(HOUR);
    expect(served(SHOP)?.issuerName).toBe(DIRECTORY);
    await setAuthority("https://other.test/dir");
    await clock.advance(MINUTE);
    expect(served(SHOP)?.issuerName).toBe("https://other.test/dir");
  });

  test("after a theft, the root, the account and all keys are replaced, each once", async () => {
    const { route, clock, store, api, issuer, served, setAuthority } = await withShop();
    await route("localhost");
    await clock.advance(MINUTE);
    const keys = async () => {
      const { ownRoot, acme } = await api.getIssuers();
      return [ownRoot, acme?.url, served("localhost")?.key, served(SHOP)?.key];
    };
    const before = await keys();
    await store.update(dropExposedIssuers);
    await clock.advance(MINUTE);
    expect(served(SHOP)?.key).toBe(before[3]);
    await setAuthority();
    await clock.advance(MINUTE);
    const after = await keys();
    expect(after.filter((each) => each === undefined || before.includes(each))).toEqual([]);
    await clock.advance(3 * DAY);
    expect([await keys(), issuer.issued.length]).toEqual([after, 2]);
  });

  test("a certificate without a route is kept until it expires, and is used again", async () => {
    const { route, removeRoute, clock, issuer, api } = await withShop();
    await removeRoute();
    await clock.advance(DAY);
    const removeAgain = await route(SHOP);
    await clock.advance(DAY);
    await removeAgain();
    await clock.advance(87 * DAY);
    expect(await api.listCertificates()).toMatchObject([
      { host: SHOP, isUsed: false, state: "valid" },
    ]);
    await clock.advance(DAY);
    expect(await api.listCertificates()).toEqual([]);
    expect(issuer.issued).toHaveLength(1);
    expect(clock.timers).toBe(0);
  });
});

describe("the control API", () => {
  test("no read and no log line has a key", async () => {
    const { api, issuer, clock, warnings } = await withShop();
    issuer.before = () => {
      throw new Error("down");
    };
    await api.renewCertificate({ host: SHOP });
    await clock.advance(MINUTE);
    const shown = [
      await api.listCertificates(),
      await api.getIssuers(),
      await api.getCluster(),
      warnings,
    ];
    expect(warnings).not.toEqual([]);
    expect(JSON.stringify(shown)).not.toContain("secret-key");
  });

  test.each([
    [{ directoryUrl: "letsencrypt" }, "the https:// URL"],
    [{ directoryUrl: "http://authority.test/dir" }, "the https:// URL"],
    [{ directoryUrl: "https://me:secret@authority.test/dir" }, "without a password"],
    [{ email: "a@b.test, c@d.test" }, "must be one address"],
    [{ trustedRoots: "text" }, "no certificate in PEM format"],
    [{ trustedRoots: "-----BEGIN PRIVATE KEY-----" }, "contains a private key"],
  ])("the authority %j is refused", async (request, text) => {
    const { api } = await createWorld({ hasAuthority: false });
    expect(
      await refused(
        api.setAcmeAuthority({ directoryUrl: DIRECTORY, acceptsTerms: true, ...request }),
      ),
    ).toContain(text);
    expect((await api.getIssuers()).acme).toBeUndefined();
  });
});
