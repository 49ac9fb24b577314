import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { target } from "../../support.ts";
import { openProxy, SHOP } from "../support.ts";
import { openCaddy, openNginx } from "./other-proxies.ts";
import { PROBES } from "./probes.ts";
import { type Outcome, Prober } from "./run-probe.ts";

const PAGE = new URL("../../../../../docs/reference/PROXY-DIFFERENCES.md", import.meta.url);

/** The names of the probes that the page explains. */
function explained(): string[] {
  const [, names = ""] = /<!-- probes\n(.*?)\n-->/s.exec(readFileSync(PAGE, "utf8")) ?? [];
  const isNode20 = process.version.startsWith("v20.");
  return names.split(/\n|; /).filter((name) => !(isNode20 && name === "UTF-8 in a path"));
}

test(
  "the task and the client see the same as with nginx or Caddy, or the manual explains it",
  { tags: ["nginx", "caddy"] },
  async () => {
    const prober = new Prober();
    const task = await prober.openTask();
    const h2c = { ...SHOP, id: "h2c", path: "/h2c", pool: "h2c", protocol: "h2c" } as const;
    const relay = await openProxy([SHOP, h2c], task.http);
    relay.apply({ targets: { put: [target("h2c", task.h2c, { pool: "h2c" })] } });
    const [nginx, caddy] = await Promise.all([openNginx(task), openCaddy(task)]);
    const differences = new Map<string, Record<string, Outcome>>();
    for (const [name, probe] of PROBES) {
      const own = await prober.run(relay, probe);
      const ofNginx = await prober.run(nginx, probe);
      if (isDeepStrictEqual(own, ofNginx)) continue;
      const ofCaddy = await prober.run(caddy, probe);
      if (!isDeepStrictEqual(own, ofCaddy)) differences.set(name, { own, ofNginx, ofCaddy });
    }
    const names = explained();
    expect([...differences].filter(([name]) => !names.includes(name))).toEqual([]);
    expect(names.filter((name) => !differences.has(name))).toEqual([]);
  },
);
