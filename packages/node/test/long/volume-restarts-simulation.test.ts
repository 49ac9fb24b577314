// Which tasks start when the data of a failover, restore or move have arrived.
import type { RestartPolicy } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { Bookshop, DATA } from "../simulation/bookshop.ts";
import { serviceOf, volume } from "../simulation/shop.ts";

const FAILS = ["SIMULATED_RUN_MS=100", "SIMULATED_EXIT_CODE=1"];
const JOB = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 } as const;

/** Adds a service that mounts the volume of the database. */
async function add(
  { run }: Bookshop,
  name: string,
  restart: Partial<RestartPolicy>,
  env: string[] = [],
): Promise<void> {
  const { spec } = serviceOf(name, {
    image: "tool",
    env: ["VERSION=1", ...env],
    mounts: [volume(DATA)],
  });
  const task = { ...spec.task, networks: [], restart: { ...spec.task.restart, ...restart } };
  const job = name === "job" && { mode: JOB, update: undefined, rollback: undefined };
  await run.settle(run.control.createService({ spec: { ...spec, ...job, labels: {}, task } }));
}

test.each(["failover", "restore", "move"])(
  "a %s starts the replicas that their restart policy has given up, but no completed work",
  async (command) => {
    const shop = await Bookshop.start(1, 2);
    const { run, home, standby } = shop;
    const losesNode = command !== "move";
    if (losesNode) await add(shop, "once", { condition: "none" });
    await add(shop, "lasting", { condition: "on-failure" });
    await add(shop, "crashed", { condition: "none" }, FAILS);
    await add(shop, "exhausted", { condition: "on-failure", maxAttempts: 1 }, FAILS);
    await add(shop, "setup", { condition: "none" }, [
      "SIMULATED_RUN_MS=100",
      "SIMULATED_EXIT_CODE=0",
    ]);
    await add(shop, "job", { condition: "none" }, FAILS);
    await run.advance(20_000);
    const point = await shop.mark("good");
    if (losesNode) {
      const { nodeId = "" } = home;
      home.crash("power");
      await run.timeUntil(() => shop.view?.get("node", nodeId)?.status.state === "down");
    }

    shop.starts.length = 0;
    if (command === "restore") await shop.beginRestore({ point });
    else if (command === "failover") await run.settle(run.host(1).client.volumes.failover(DATA));
    else await run.settle(run.host(1).client.volumes.move(DATA, standby.nodeId!));
    expect(await shop.untilMoved()).toBeUndefined();
    await run.advance(30_000);
    expect(shop.starts.filter((each) => each !== "api:1").sort()).toEqual([
      "crashed:1",
      "db:1",
      "exhausted:1",
      "exhausted:1",
      "lasting:1",
      ...(losesNode ? ["once:1"] : []),
    ]);
  },
);
