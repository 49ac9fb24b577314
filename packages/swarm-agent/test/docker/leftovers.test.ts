import { expect, test } from "vitest";
import { createDockerExecutor } from "../../src/docker/index.ts";
import { front, LOCAL_IMAGE, networksOf, setupDocker } from "../support/docker.ts";
import { never } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

const step = { signal: never };

test("an agent without records finds its containers by their labels, and no others", async () => {
  const { controller, engine, executor } = await setupDocker({ networks: networksOf(front) });
  const addresses = [{ networkId: front.networkId, address: front.address }];
  await (await controller({}, { addresses })).prepare(step);
  await (await controller({}, { id: id("b"), nodeId: id("node2") })).prepare(step);
  expect(await executor.heldTaskIds!()).toEqual([id("task1")]);
  await executor.discard!(id("b"));
  await executor.discard!(id("task1"));
  await executor.discard!(id("task1"));
  expect(engine.containers.all.map(({ name }) => name)).toEqual([`web.3.${id("b")}`]);
  expect(engine.containers.networks.size).toBe(0);
});

test("the executor lists containers with their mounts, and the ids of its own tasks", async () => {
  const { controller, executor } = await setupDocker();
  const mounts = [
    { type: "volume", source: "data", readOnly: false },
    { type: "bind", source: "/srv", readOnly: true },
  ] as const;
  const spec = { mounts: mounts.map((mount) => ({ ...mount, target: `/${mount.type}` })) };
  await (await controller(spec)).start(step);
  await (await controller({}, { id: id("b"), nodeId: id("node2") })).start(step);
  expect(await executor.runningContainers!(step)).toMatchObject([
    { name: `web.3.${id("task1")}`, taskId: id("task1"), mounts },
    { name: `web.3.${id("b")}`, taskId: undefined },
  ]);
});

test("a task's networks are removed with it, also if its container was removed before", async () => {
  const { controller, engine } = await setupDocker({ networks: networksOf(front) });
  const addresses = [{ networkId: front.networkId, address: front.address }];
  await (await controller({}, { addresses })).prepare(step);
  engine.containers.all.shift();
  const restarted = createDockerExecutor({ nodeId: id("node1"), socketPath: engine.socketPath });
  await (await restarted.controller(testTask({ addresses }, { image: LOCAL_IMAGE }))).remove();
  expect(engine.containers.networks.size).toBe(0);
});

test("networks without containers are removed, but not those of another node", async () => {
  const back = { ...front, networkId: id("back") };
  const { controller, engine, executor } = await setupDocker({
    networks: {
      ...networksOf(),
      join: (task) => Promise.resolve([task.slot === 1 ? front : back]),
    },
  });
  const addresses = [{ networkId: front.networkId, address: front.address }];
  await (await controller({}, { addresses, slot: 1 })).prepare(step);
  await (await controller({}, { addresses, slot: 2, id: id("b") })).prepare(step);
  const names = (): string[] => [...engine.containers.networks.keys()];
  const executorOf = (node: string) =>
    createDockerExecutor({ nodeId: id(node), socketPath: engine.socketPath });
  // The agent is killed after it has removed the first container.
  engine.containers.all.shift();

  // Its task may still create a container.
  await executor.removeUnused!();
  await executorOf("node2").removeUnused!();
  expect(names()).toEqual([`waggle-${id("front")}`, `waggle-${id("back")}`]);
  await executorOf("node1").removeUnused!();
  expect(names()).toEqual([`waggle-${id("back")}`]);
});

test("the Engine runs every image except process", async () => {
  const { executor } = await setupDocker();
  const supports = (image: string): boolean => executor.supports(testTask({}, { image }));
  expect(["process", "process:latest", "nginx"].map(supports)).toEqual([false, false, true]);
});
