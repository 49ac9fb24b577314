import { expect, test } from "vitest";
import { after, file, service, stack, StagedStack, using } from "./staged-stack.ts";

const shop = stack(
  [
    service("db", "1", { secrets: using("key") }),
    service("api", "1", after("db", "healthy")),
    service("web", "1", after("api", "started")),
    service("mail"),
  ],
  { secrets: [file("key", "hidden")] },
);

/** Begins the removal of the stack. Its tasks do not stop until `stops` is set. */
async function startRemoval(options?: Parameters<typeof StagedStack.start>[0]) {
  const run = await StagedStack.start(options);
  await run.deploy(shop);
  run.swarm.stops = false;
  const outcome = run.swarm.api.removeStack({ name: "shop" }).then(
    () => "removed",
    (error: unknown) => (error as Error).message,
  );
  await run.pass(2_000);
  return { run, outcome };
}

test("a service is removed when those that depend on it have stopped, also by a new leader", async () => {
  const { run, outcome } = await startRemoval();
  expect(run.names("service")).toEqual(["api", "db"]);
  expect((await run.statuses()).sort()).toEqual([
    "api waiting: is removed when web has stopped",
    "db waiting: is removed when api has stopped",
  ]);
  run.changeLeader();
  run.swarm.stops = true;
  await run.pass(5_000);
  expect(await outcome).toBe("removed");
  expect([run.latest, run.names("service"), run.names("secret")]).toEqual([undefined, [], []]);
});

test("a task that does not stop delays the next service only until a deadline", async () => {
  const { run, outcome } = await startRemoval();
  await run.pass(80_000);
  expect(run.names("service")).toEqual(["db"]);
  await run.pass(80_000);
  expect(await outcome).toBe("removed");
});

test("a deployment ends the removal, and keeps the database running", async () => {
  const { run, outcome } = await startRemoval();
  run.swarm.stops = true;
  expect(await run.deploy(shop)).toEqual(["1 deployed", "2 deployed"]);
  expect(await outcome).toMatch(/^stack shop was deployed again during its removal/);
  expect(run.running()).toEqual(["api:1", "db:1", "mail:1", "web:1"]);
  expect(run.created.filter((task) => task === "db:1")).toHaveLength(1);
});

test("the removal ends a deployment, which then creates nothing", async () => {
  const run = await StagedStack.start();
  const services = [service("db"), service("api", "slow", after("db", "started"))];
  await run.submit(stack([...services, service("web", "1", after("api", "healthy"))]));
  await run.pass(2_000);
  const removed = run.swarm.api.removeStack({ name: "shop" });
  await run.pass(5_000);
  await removed;
  expect(run.created).toEqual(["db:1", "api:slow"]);
  expect(run.names("service")).toEqual([]);
});
