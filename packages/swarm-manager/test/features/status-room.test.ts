// Which services would find room after the loss of a machine, and what that answer costs.
import { defaultServiceSpec, defaultTaskSpec, type View } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { createExplainContext } from "../../src/explain/context.ts";
import { findOutages } from "../../src/features/status/outages.ts";
import { scopeOf, type StatusContext } from "../../src/features/status/scope.ts";
import { StagedSwarm } from "../explain/staged-swarm.ts";

/** Puts a service with each of these reservations, in MiB, on node a. Node b has 400. */
async function start(reservations: readonly number[]): Promise<View> {
  const swarm = await StagedSwarm.start(["a"]);
  for (const [at, mebibytes] of reservations.entries()) {
    const task = defaultTaskSpec({ image: "process", command: ["serve"] });
    const reserved = { nanoCpus: 0, memoryBytes: mebibytes * 2 ** 20 };
    const spec = defaultServiceSpec({ name: `s${at}`, task: { ...task, reservations: reserved } });
    await swarm.api.createService({ spec });
  }
  await swarm.pass();
  await swarm.join("b");
  await swarm.connect("b", { resources: { nanoCpus: 2e9, memoryBytes: 400 * 2 ** 20 } });
  return swarm.store.view();
}

async function predict(state: View): Promise<{ stranded: string[]; reads: number }> {
  let reads = 0;
  const view = new Proxy(state, {
    get: (target, key: keyof View) => {
      reads++;
      return key === "index" ? target.index : target[key].bind(target);
    },
  });
  const context = { ...createExplainContext(view, 0, () => undefined), isLate: () => false };
  const scope = scopeOf(view, { stack: undefined, caller: undefined });
  const outages = await findOutages(context as StatusContext, scope, []);
  const stranded = outages.filter(({ reasons }) => reasons.includes("no-other-node"));
  return { stranded: stranded.map(({ service }) => service.spec.name), reads };
}

const times = (count: number, mebibytes: number): number[] => Array<number>(count).fill(mebibytes);

test("ten times the services on a machine cost about ten times the reads", async () => {
  const [few, many] = [
    await predict(await start(times(8, 5))),
    await predict(await start(times(80, 5))),
  ];
  expect(many.stranded).toEqual([]);
  expect(many.reads).toBeLessThan(12 * few.reads);
});

test("if one of many services lacks room, it may be any of them", async () => {
  expect((await predict(await start(times(81, 5)))).stranded).toHaveLength(81);
});

test("a service that fits nowhere takes no room from many others", async () => {
  expect((await predict(await start([500, ...times(80, 5)]))).stranded).toEqual(["s0"]);
});
