import { expect, test } from "vitest";
import { HOUR, MINUTE } from "../features/https/fake-issuer.ts";
import { SHOP, withShop } from "../features/https/world.ts";

test("1,000 new names are ordered within the limit, and do not delay a renewal", async () => {
  const { route, clock, describe: view, issuer, api, served } = await withShop();
  const hosts = Array.from({ length: 1_000 }, (_, at) => `h${at}.example.com`);
  await route(...hosts);
  await clock.advance(10 * MINUTE);
  expect(hosts.filter((host) => served(host) === undefined)).toEqual([]);
  expect(hosts.filter((host) => view(host).problem?.cause === "rate-limit").length).toBeGreaterThan(
    900,
  );
  await api.renewCertificate({ host: SHOP });
  await clock.advance(5_000);
  expect(issuer.issued.filter(({ host }) => host === SHOP)).toHaveLength(2);
  await clock.advance(3 * HOUR);
  expect(issuer.issued.length).toBeGreaterThan(260);
  expect(issuer.violations).toEqual([]);
});
