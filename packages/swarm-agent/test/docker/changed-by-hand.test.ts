import { expect, test } from "vitest";
import { STARTED_CHECK_MS } from "../../src/docker/engine/watch.ts";
import { LIST_INTERVAL_MS } from "../../src/docker/limits.ts";
import { front, networksOf, setupDocker } from "../support/docker.ts";
import { never } from "../support/processes.ts";
import { id } from "../support/tasks.ts";

const step = { signal: never };
const addresses = [{ networkId: front.networkId, address: front.address }];
const engineNetwork = `waggle-${front.networkId}`;

async function prepared() {
  const networks = networksOf(front);
  const setup = await setupDocker({ networks });
  const ended = new Set<string>();
  await setup.executor.open!({ onChange: () => undefined, hasEnded: (task) => ended.has(task) });
  const task = await setup.controller({}, { addresses });
  await task.prepare(step);
  const isListed = (): boolean =>
    setup.engine.calls.some(({ name }) => name === "GET /containers/json");
  await expect.poll(isListed, { interval: 1 }).toBe(true);
  return { ...setup, networks, ended, task };
}

test.each([
  ["its network", false],
  ["its container and its network", true],
])("a task that waits for its start gets back %s after a prune", async (_, isSystemPrune) => {
  const { engine, task } = await prepared();
  engine.containers.networks.clear();
  if (isSystemPrune) engine.containers.all.pop();
  await task.start(step);
  expect(engine.containers.all).toMatchObject([{ status: "running", networks: [engineNetwork] }]);
  expect([...engine.containers.networks.keys()]).toEqual([engineNetwork]);
});

test("a container that has run is not created again", async () => {
  const { engine, task } = await prepared();
  await task.start(step);
  engine.containers.all.pop();
  await expect(task.start(step)).rejects.toMatchObject({ code: "exit-unknown" });
});

test("a container that was restarted unnoticed is connected again", async () => {
  const { container, engine, networks, task } = await prepared();
  const namespaces: string[] = [];
  networks.configure = (_, namespace) => Promise.resolve(void namespaces.push(namespace));
  await task.start(step);
  const waiting = task.wait(step);
  container().pid = 4343;
  engine.containers.tell(container(), "start");
  await expect.poll(() => namespaces).toEqual(["/proc/4242/ns/net", "/proc/4343/ns/net"]);
  expect(networks.told).toEqual(["started", "started"]);
  engine.containers.exit(container(), 0);
  expect(await waiting).toEqual({ exitCode: 0 });
});

test("a container that was disconnected from its network is stopped, and the task fails", async () => {
  const { clock, container, task } = await prepared();
  await task.start(step);
  const waiting = task.wait(step).catch((error: unknown) => error);
  await clock.advance(LIST_INTERVAL_MS);
  container().networks = [];
  await clock.advance(LIST_INTERVAL_MS);
  expect(await waiting).toMatchObject({
    message: expect.stringContaining("was disconnected from network") as string,
  });
  expect(container().status).toBe("exited");
});

test.each([
  ["by its event", true, STARTED_CHECK_MS],
  ["by the next list", false, LIST_INTERVAL_MS],
])("the container of an ended task is stopped again, found %s", async (_, hasEvent, afterMs) => {
  const { clock, container, controller, ended, engine, task } = await prepared();
  const replacement = await controller({}, { id: id("b") });
  await replacement.prepare(step);
  await replacement.start(step);
  await task.start(step);
  await task.shutdown(step);
  await clock.advance(STARTED_CHECK_MS);
  ended.add(id("task1"));
  container().status = "running";
  if (hasEvent) engine.containers.tell(container(), "start");
  await clock.advance(afterMs);
  const statuses = (): string[] => engine.containers.all.map(({ status }) => status);
  await expect.poll(statuses).toEqual(["exited", "running"]);
});
