import { writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import { pageAt, runningOn } from "./facts.ts";
import { GO_FILE, WORKER } from "./project.ts";
import type { Loss } from "./steps.ts";
import { WAGGLE_LABEL, type World } from "./world.ts";

/** How long the node stays down. The managers wait 30 s for a lost task that they may replace. */
const DOWN_MS = 36_000;
const SLOW = { timeoutMs: 180_000 };

/**
 * Deploys a migration on the worker, and loses that node while the manager's is free to run the
 * migration again. The migration ends shortly before the node returns. Resolves to the output.
 * @throws if the site changes before then, or if the deployment fails.
 */
export async function deployWithLoss(
  world: World,
  loss: Loss,
  deploy: () => Promise<string>,
): Promise<string> {
  const { manager, worker } = world;
  const page = () => pageAt(manager.host, manager.host.address);
  const migration = async () => new Map(await runningOn(worker.host, WAGGLE_LABEL)).get("migrate");
  const before = await page();
  await world.placeTasksOn(WORKER);
  const deploying = deploy();
  const ended = new AbortController();
  deploying
    .then(
      (printed) => new Error(`deploy has ended too early:\n${printed}`),
      (error: unknown) => error,
    )
    .then(
      (reason) => ended.abort(reason),
      () => undefined,
    );
  const { State } = await waitUntil("the migration", migration, { ...SLOW, signal: ended.signal });
  await world.placeTasksOn("h1");

  if (loss === "is cut off") await worker.host.cutOff();
  else worker.node.signal("SIGKILL");
  const isDown = async () =>
    (await manager.node.client.nodes.list()).some(({ Status }) => Status.State === "down") ||
    undefined;
  await waitUntil(`${WORKER} to be down`, isDown, SLOW);
  await sleep(DOWN_MS);
  const during = await page();
  if (during !== before) {
    throw new Error(`the page has changed from "${before}" to "${during}" during the migration`);
  }

  await writeFile(`/proc/${State.Pid}/root${GO_FILE}`, "");
  await waitUntil("its end", async () => (await migration()) === undefined || undefined);
  await (loss === "is cut off" ? worker.host.reconnect() : worker.node.start());
  const printed = await deploying;
  if (!printed.includes("--accept job-may-run")) {
    throw new Error(`deploy has not said how to decide:\n${printed}`);
  }
  return printed;
}
