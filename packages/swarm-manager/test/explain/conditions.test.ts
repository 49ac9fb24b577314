import type { NodeCondition, TaskSpec } from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { network, port } from "../support/network-samples.ts";
import { create } from "../support/open-store.ts";
import { description, idOf } from "../support/samples.ts";
import { spec, StagedSwarm } from "./staged-swarm.ts";

const ENGINE = { kind: "engine", message: "It does not answer. Restart it." } as const;
const DISK = { kind: "disk", message: "It is full. Free some space." } as const;
const BACK = { kind: "network", subject: idOf("back"), message: "It overlaps." } as const;
const CONTAINER = { container: { ...spec(1).task.container, image: "nginx" } };
const IN_BACK = { networks: [{ networkId: idOf("back"), aliases: [] }] };

async function start(): Promise<StagedSwarm> {
  const swarm = await StagedSwarm.start(["a", "b"]);
  await create(swarm.store, network("back"));
  for (const name of ["a", "b"]) await report(swarm, name);
  return swarm;
}

async function report(swarm: StagedSwarm, name: string, ...conditions: NodeCondition[]) {
  const { engine } = description();
  await swarm.connect(name, {
    engine: { ...engine, executors: ["process", "docker"], networks: ["overlay"] },
    conditions,
  });
  await swarm.pass();
}

function running(swarm: StagedSwarm): string[] {
  return swarm
    .tasks()
    .filter(({ status }) => status.state === "running")
    .map((task) => `${task.nodeId === idOf("a") ? "a" : "b"}${task.specVersion}`)
    .sort();
}

describe("a node with a condition", () => {
  it.each<[string, NodeCondition, Partial<TaskSpec>, boolean]>([
    ["engine, container", ENGINE, CONTAINER, false],
    ["engine, process", ENGINE, {}, true],
    ["disk, process", DISK, {}, false],
    ["disk of the Engine, container", { ...DISK, subject: "engine" }, CONTAINER, false],
    ["disk of the Engine, process", { ...DISK, subject: "engine" }, {}, true],
    ["network, task in it", BACK, IN_BACK, false],
    ["network, task in another", { ...BACK, subject: idOf("front") }, IN_BACK, true],
    ["all networks, task in one", { ...BACK, subject: undefined }, IN_BACK, false],
    ["all networks, task in none", { ...BACK, subject: undefined }, {}, true],
    ["manager", { ...DISK, kind: "manager" }, CONTAINER, true],
  ])("gets only tasks that can work there: %s", async (_, condition, task, isTaken) => {
    const swarm = await start();
    await report(swarm, "b", condition);
    await swarm.deploy(spec(2, task));
    expect(running(swarm)).toEqual(["a1", isTaken ? "b1" : "a1"]);
  });

  it("says why a task is pending, and takes it when the condition ends", async () => {
    const swarm = await start();
    await report(swarm, "a", BACK);
    await report(swarm, "b", DISK);
    await swarm.deploy(spec(1, IN_BACK));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 0 of 1 task.
      problem no-suitable-node: web.1: No node can run it.
      - 1 node (a): problem with network back
      - 1 node (b): problem with its disk
      > For a: solve the problem (see \`swarm-node explain node a\`).
      > For b: solve the problem (see \`swarm-node explain node b\`)."
    `);
    expect(await swarm.explain("node", "b")).toMatchInlineSnapshot(`
      "State ready, availability active, 0 tasks.
      problem node-condition: It has a problem with its disk.
      - It is full. Free some space.
      - The node gets no new tasks.
      info node-turns-away: It cannot run the pending tasks of web.
      - problem with its disk
      > To run them here: solve the problem (see \`swarm-node explain node b\`)."
    `);
    await report(swarm, "b");
    expect(running(swarm)).toEqual(["b1"]);
  });

  it("keeps its task of a global service, and holds no update of the others", async () => {
    const swarm = await start();
    const global = { mode: { type: "global" } } as const;
    await swarm.deploy(spec(0, {}, global));
    await report(swarm, "a", DISK);
    await swarm.deploy(spec(0, { forceUpdate: 1 }, global));
    await swarm.pass(20_000);
    expect(running(swarm)).toEqual(["a1", "b2"]);
    await report(swarm, "a");
    await swarm.pass(20_000);
    expect(running(swarm)).toEqual(["a2", "b2"]);
  });

  it("is named by the services whose tasks and ports it concerns", async () => {
    const swarm = await start();
    const endpoint = { mode: "vip", ports: [port(53, "ingress")] } as const;
    await swarm.deploy(spec(2, CONTAINER, { endpoint }));
    const taken = { kind: "port", message: "Another program has it." } as const;
    await report(
      swarm,
      "b",
      ENGINE,
      { ...taken, subject: "53/tcp" },
      { ...taken, subject: "53/udp" },
    );
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 2 of 2 tasks.
      problem port-not-open: Its port 53/tcp is not open on 1 node (b).
      - b: Another program has it.
      problem node-condition: web.2: Node b has a problem with the Docker Engine, so it gets traffic only if no other task is ready.
      - It does not answer. Restart it."
    `);
  });
});

describe("a blocked path", () => {
  const pathTo = (name: string, tunnel: string): NodeCondition => ({
    kind: "path",
    subject: `${idOf(name)}/${tunnel}`,
    message: "It is blocked.",
  });
  const FINDING = "problem path-blocked: Overlay traffic is lost from a to b.";

  it("is explained for both nodes, and for the services that can use it", async () => {
    const swarm = await start();
    await report(swarm, "a", pathTo("b", "plain"));
    await swarm.deploy(spec(2, IN_BACK));
    expect(running(swarm)).toEqual(["a1", "b1"]);
    expect(await swarm.explain("service")).toContain(FINDING);
    await report(swarm, "a", pathTo("b", "encrypted"));
    expect(await swarm.explain("service")).not.toContain(FINDING);
    for (const name of ["a", "b"]) expect(await swarm.explain("node", name)).toContain(FINDING);
  });

  it("is no problem if the other node is gone", async () => {
    const swarm = await start();
    await report(swarm, "a", pathTo("gone", "plain"));
    expect(await swarm.explain("node", "a")).not.toContain("problem");
  });
});
