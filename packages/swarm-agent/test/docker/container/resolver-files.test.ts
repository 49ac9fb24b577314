import { mkdtemp, readFile, rm } from "node:fs/promises";
import { expect, onTestFinished, test as anywhere } from "vitest";
import type { ContainerSpec } from "@waggle/swarm-state";
import { front, LOCAL_IMAGE, networksOf, setupDocker } from "../../support/docker.ts";
import { id, testTask } from "../../support/tasks.ts";

const test = anywhere.skipIf(process.platform !== "linux");

const ingress = {
  ...front,
  networkId: id("ingress"),
  bridge: "wgl-4096",
  subnet: "10.0.0.0/24",
  address: "10.0.0.5",
};

/** A task in `front` that publishes a port. */
async function setup(container: Partial<ContainerSpec> = {}, labels = {}) {
  const folder = await mkdtemp("/dev/shm/waggle-test-");
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const docker = await setupDocker({ networks: networksOf(front, ingress), memoryFolder: folder });
  const { spec } = testTask({}, { image: LOCAL_IMAGE, ...container });
  const task = await docker.controller(container, {
    addresses: [front, ingress],
    service: { name: "web", labels },
    spec: { ...spec, networks: [{ networkId: front.networkId, aliases: [] }] },
  });
  const source = `${folder}/${id("task1")}/hosts`;
  const create = async (): Promise<boolean> => {
    await task.prepare({ signal: new AbortController().signal });
    return JSON.stringify(docker.container()).includes(source);
  };
  return { ...docker, source, create, task };
}

test("the host name of a task with a published port has no ingress address", async () => {
  const { container, create, source } = await setup({ hosts: ["192.0.2.7 a b"] });
  expect(await create()).toBe(true);
  expect((await readFile(source, "utf8")).split("\n").slice(6)).toEqual([
    "192.0.2.7\ta",
    "192.0.2.7\tb",
    `${front.address}\t${container().id.slice(0, 12)}`,
    "",
  ]);
});

test("a host name with a domain is also listed without it", async () => {
  const { create, source } = await setup({ hostname: "db-{{.Task.Slot}}.test" });
  await create();
  expect(await readFile(source, "utf8")).toContain(`${front.address}\tdb-3.test db-3\n`);
});

test.for<Partial<ContainerSpec>>([
  { hosts: ["host-gateway host"] },
  { mounts: [{ type: "bind", source: "/etc/hosts", target: "/etc/hosts", readOnly: true }] },
])("the file is left to the Engine with %j", async (container) => {
  expect(await (await setup(container)).create()).toBe(false);
});

test("the file is left to an Engine that does not see the node's folder", async () => {
  const { create, engine, source } = await setup();
  const message = `invalid mount config for type "bind": bind source path does not exist: ${source}`;
  engine.fail("POST /containers/create", { status: 400, message });
  expect(await create()).toBe(false);
});

const COMPOSE = { "waggle.compose": "true" };

test.for([
  [COMPOSE, true],
  [{}, false],
] as const)(
  "with the labels %j, the task asks the node's DNS server directly: %s",
  async ([labels, isDirect]) => {
    const { container, create, source } = await setup({}, labels);
    await create();
    const file = source.replace(/hosts$/, "resolv.conf");
    expect(JSON.stringify(container()).includes(file)).toBe(isDirect);
    const text = await readFile(file, "utf8").catch(() => "");
    expect(text.startsWith(`nameserver ${front.dnsServers[0]}\n`)).toBe(isDirect);
  },
);

test("with host-gateway, the host name of a Compose task has its own address first", async () => {
  const { container, create } = await setup(
    { hostname: "db", hosts: ["host-gateway host"] },
    COMPOSE,
  );
  await create();
  expect(container().body.HostConfig["ExtraHosts"]).toEqual([
    "host:host-gateway",
    `db:${front.address}`,
  ]);
});

test("files that a reboot has deleted are written again before the start", async () => {
  const { create, source, task } = await setup();
  await create();
  const text = await readFile(source, "utf8");
  await rm(source);
  await task.start({ signal: new AbortController().signal });
  expect(await readFile(source, "utf8")).toBe(text);
});
