import { defaultTaskSpec, type Task, type Volume } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { createStackReconciler } from "../../../src/features/stacks/reconciler.ts";
import { silentLogger } from "../../../src/logger.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { spec, type StagedSwarm } from "../../explain/staged-swarm.ts";
import { change } from "../../support/open-store.ts";
import { idOf } from "../../support/samples.ts";
import { after, service, stack } from "../stacks/staged-stack.ts";
import { startAlertedSwarm } from "./alerted-swarm.ts";

const placed = (constraint: string) => ({
  placement: { ...defaultTaskSpec({ image: "" }).placement, constraints: [constraint] },
});

/** Each task runs for a moment, and exits with the code that it gets. */
const exiting = (codeOf: (task: Task) => number) => (task: Task) => {
  if (task.status.state !== "running") return { state: "running" } as const;
  const container = { containerId: "", pid: 0, exitCode: codeOf(task) };
  const failed = { state: "failed", reason: "non-zero-exit", error: "exit", container } as const;
  return container.exitCode === 0 ? undefined : failed;
};

function deployStacks({ store, clock }: StagedSwarm): void {
  let serial = 0;
  const newId = (): string => `made${String(++serial).padStart(21, "0")}`;
  const context = { store, clock, newId, logger: silentLogger };
  startReconcilers([createStackReconciler(context)], context);
}

test("a dead node hides no later outage of the services that have left it", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm(["a", "b"]);
  const labels = { "com.docker.stack.namespace": "shop" };
  await swarm.updateNode("a", { availability: "pause" });
  for (const name of ["db", "web"]) await swarm.deploy(spec(1, {}, { name, labels }));
  await swarm.updateNode("a", { availability: "active" });
  await swarm.disconnect("b", "bye");
  await wait(80);
  swarm.behaviour = exiting(() => 1);
  await wait(80);
  expect(posted()).toEqual(["+node b", "+service db +service web"]);
});

test("a lost database explains only the crashes of the services that depend on it", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm();
  deployStacks(swarm);
  const on = (node: string) => ({ task: placed(`node.hostname==${node}`) });
  const web = service("web", "1", { ...on("a"), ...after("db", "started") });
  const services = [service("db", "1", on("b")), web, service("mail", "1", on("a"))];
  await swarm.api.deployStack({ name: "shop", spec: stack(services) });
  await wait(20);
  await swarm.disconnect("b", "bye");
  await wait(80);
  swarm.behaviour = exiting(() => 1);
  await wait(80);
  expect(posted()).toEqual(["+node b", "+service mail"]);
});

test("another exit code is a new message, which ends the earlier alert", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm();
  await swarm.deploy(spec(1));
  for (const code of [1, 1, 137, 137]) {
    swarm.behaviour = exiting(() => code);
    await wait(80);
  }
  expect(posted()).toEqual(["+service web", "+service web -service web"]);
});

test("a program that fails differently each time is reported once", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm();
  await swarm.deploy(spec(1));
  let code = 0;
  swarm.behaviour = exiting(() => ++code);
  await wait(300);
  expect(posted()).toEqual(["+service web"]);
});

test("a replica without a node hides no crashes, and outlasts them", async () => {
  const { swarm, api, wait, posted } = await startAlertedSwarm(["a"]);
  const placement = { ...placed("node.hostname==a").placement, maxReplicasPerNode: 1 };
  await swarm.deploy(spec(2, { placement }));
  await wait(80);
  swarm.behaviour = exiting(() => 1);
  await wait(110);
  expect(posted()).toEqual(["+service web", "+service web"]);
  swarm.behaviour = exiting(() => 0);
  await wait(440);
  expect((await api.getAlerts()).open).toMatchObject([{ cause: "no-suitable-node" }]);
});

test("a failed deployment hides no further one", async () => {
  const { swarm, wait, messages } = await startAlertedSwarm();
  deployStacks(swarm);
  for (const name of ["web", "api"]) {
    const services = [service(name, "1", { task: placed("node.hostname==none") })];
    await swarm.api.deployStack({ name: "shop", spec: stack(services) });
    await wait(130);
  }
  expect(messages.at(-1)?.text).toContain("stack shop: Revision 2 failed at api");
});

test("a full disk hides no second one", async () => {
  const { swarm, wait, posted, messages } = await startAlertedSwarm();
  const own = { kind: "disk", message: "the disk of the node is full" } as const;
  const engine = { ...own, subject: "engine", message: "the disk of the Engine is full" };
  for (const conditions of [[own], [own, engine], [engine]]) {
    await swarm.connect("b", { conditions });
    await wait(80);
  }
  expect(posted()).toEqual(["+node b", "+node b", "-node b"]);
  expect(messages[1]?.text).toContain(engine.message);
  expect(messages[1]?.text).not.toContain(own.message);
});

test("a late standby copy hides no attempts that fail", async () => {
  const { swarm, wait, messages } = await startAlertedSwarm();
  const id = volumeId("rows");
  const sizes = { pauseMs: 0, tookMs: 0, sentBytes: 0, bytes: 0, comparedAtMs: 0 };
  const copy = { ...sizes, nodeId: idOf("c"), storeId: id, atMs: swarm.clock.now() };
  const standby = { copy, settings: { everyMs: 2_000, maxPauseMs: 100 } };
  const pin = { name: "rows", nodeId: idOf("b"), sinceMs: 0, isCreated: true, standby };
  const mounts = [{ type: "volume", source: "rows", target: "/data", readOnly: false }] as const;
  const { container } = defaultTaskSpec({ image: "postgres", mounts });
  const labels = { "waggle.pin-volumes": "true", "waggle.standby.every": "2s" };
  await swarm.store.update((tx) => tx.create<Volume>({ kind: "volume", id, ...pin }));
  await swarm.api.createService({ spec: spec(1, { container }, { labels }) });
  await wait(150);
  const problem = { message: "The disk of c is full.", sinceMs: swarm.clock.now() };
  await change(swarm.store, ["volume", id], (volume) => ({
    ...volume,
    standby: { ...standby, problem },
  }));
  await wait(80);
  expect(messages.at(-1)?.text).toContain(problem.message);
});

test("the blocked paths to one node share an alert, which ends with the last one", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm();
  const blocked = { kind: "path", subject: `${idOf("c")}/plain`, message: "blocked" } as const;
  for (const conditions of [[blocked], []]) {
    for (const name of ["a", "b"]) {
      await swarm.connect(name, { conditions });
      await wait(100);
    }
  }
  expect(posted()).toEqual(["+the swarm", "-the swarm"]);
});
