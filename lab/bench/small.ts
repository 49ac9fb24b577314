import { missingForShop } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";
import type { PartOptions, Report } from "./figures.ts";
import { measureOneRoute } from "./small/one-route.ts";
import { measureShop } from "./small/shop.ts";

export function missingForSmall(): string | undefined {
  const programs = { caddy: "caddy", h2load: "nghttp2-client", openssl: "openssl" };
  return missingForHosts({ engines: false, programs }) ?? missingForShop();
}

/**
 * Measures a manager with one route on a host with 1 GB, and then `examples/shop` on three hosts
 * with 512 MB.
 */
export async function measureSmall(options: PartOptions): Promise<Report> {
  process.env["WAGGLE_BUILT_PROGRAM"] ??= buildNode();
  const [route, shop] = [await measureOneRoute(options), await measureShop(options)];
  return {
    rows: [...route.rows, ...shop.rows],
    json: { small: { route: route.json, shop: shop.json } },
  };
}
