import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { EnginePorts } from "../../src/index.ts";
import { type Engine, openEngine } from "../support/engine.ts";
import { serviceSpec } from "../support/samples.ts";
import { BEE } from "../support/swarm.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
  for (const stack of ["shop", "blog"]) {
    const route = { "waggle.route.host": `${stack}.test`, "waggle.route.port": "80" };
    const labels = { ...route, [STACK_LABEL]: stack };
    await engine.swarm.control.createService({ spec: serviceSpec(stack, { labels }) });
  }
});

afterEach(() => engine.close());

const SHOP = { Host: "shop.test", Path: "/", Requests: 10, ClientErrors: 2, ServerErrors: 1 };
const silent = () => Promise.reject(new Error("it does not answer"));

async function get(stack: string, routeTraffic: EnginePorts["routeTraffic"]): Promise<unknown> {
  Object.assign(engine.ports, { routeTraffic });
  return (await engine.call("GET", `/routes/traffic?stack=${stack}`)).json;
}

test("the traffic of a stack's routes is the sum of all nodes", async () => {
  expect(await get("shop", () => Promise.resolve([SHOP]))).toMatchObject({
    Routes: [{ ...SHOP, Requests: 20, ClientErrors: 4, ServerErrors: 2 }],
    Missing: [],
  });
});

test("a node that does not answer is named, and without any answer there are no numbers", async () => {
  expect(
    await get("shop", ({ id }) => (id === BEE ? Promise.resolve([SHOP]) : silent())),
  ).toMatchObject({
    Routes: [SHOP],
    Missing: [{ Hostname: "queen", Reason: "it does not answer" }],
  });
  expect(await get("shop", silent)).toMatchObject({ Routes: [] });
});

test("no node is asked for a stack without routes", async () => {
  const ask = vi.fn(silent);
  expect(await get("wiki", ask)).toMatchObject({ Routes: [], Missing: [] });
  expect(ask).not.toHaveBeenCalled();
});
