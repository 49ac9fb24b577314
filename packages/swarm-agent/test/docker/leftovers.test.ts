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
  const back = { ...front, networkId: id("back"), subnet: "10.21.0.0/24" };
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

const withIpv6 = (subnet: string) => ({ subnet, gateway: "", engineRange: "", address: "" });

test.each([
  ["10.20.0.0/24", "fd00:2::/64", false],
  ["10.20.0.128/25", "fd00:2::/64", false],
  ["10.0.0.0/8", "fd00:2::/64", false],
  ["10.20.1.0/24", "fd00:1::/80", false],
  ["10.20.1.0/24", "fd00:2::/64", true],
])("a network with %s and %s keeps that of an ended task: %s", async (subnet, ipv6, isKept) => {
  const old = { ...front, ipv6: withIpv6("fd00:1::/64") };
  const next = { ...front, networkId: id("next"), subnet, ipv6: withIpv6(ipv6) };
  const { controller, engine } = await setupDocker({
    networks: { ...networksOf(), join: (task) => Promise.resolve([task.slot === 1 ? old : next]) },
  });
  const addresses = [{ networkId: front.networkId, address: front.address }];
  const ended = await controller({}, { addresses, slot: 1 });
  await ended.start(step);
  await ended.shutdown(step);
  await (await controller({}, { addresses, slot: 2, id: id("b") })).start(step);
  expect(engine.containers.networks.has(`waggle-${id("front")}`)).toBe(isKept);
  expect(engine.containers.all).toHaveLength(2);
  await ended.remove();
  expect([...engine.containers.networks.keys()]).toEqual([`waggle-${id("next")}`]);
});

test("a task waits while a container still runs in the removed network with its subnet", async () => {
  const next = { ...front, networkId: id("next") };
  const { controller, engine } = await setupDocker({
    networks: {
      ...networksOf(),
      join: (task) => Promise.resolve([task.slot === 1 ? front : next]),
    },
  });
  const addresses = [{ networkId: front.networkId, address: front.address }];
  const stopping = await controller({}, { addresses, slot: 1 });
  await stopping.start(step);
  const waiting = await controller({}, { addresses, slot: 2, id: id("b") });
  await expect(waiting.prepare(step)).rejects.toMatchObject({ code: "temporary" });
  await stopping.shutdown(step);
  await waiting.prepare(step);
  expect([...engine.containers.networks.keys()]).toEqual([`waggle-${id("next")}`]);
});
