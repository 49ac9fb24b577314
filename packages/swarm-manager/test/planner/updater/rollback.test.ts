import { DEFAULT_RESTART_POLICY } from "@waggle/swarm-state/internal";
import { DEFAULT_UPDATE_CONFIG, type ServiceSpec, type TaskSpec } from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { createUpdater } from "../../../src/index.ts";
import { writePlan } from "../../../src/loop/plan-writer.ts";
import { isLive } from "../../../src/planner/task-predicates.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { file, network, port } from "../../support/network-samples.ts";
import { create } from "../../support/open-store.ts";
import { description, idOf } from "../../support/samples.ts";

const update = { ...DEFAULT_UPDATE_CONFIG, failureAction: "rollback", monitorMs: 60_000 } as const;
const restart = { ...DEFAULT_RESTART_POLICY, delayMs: 0 };
const { container } = spec(1).task;
const OLD = [{ id: idOf("old"), name: "old", file: { name: "key", uid: "0", gid: "0", mode: 0 } }];
const IN_BACK = { networks: [{ networkId: idOf("back"), aliases: [] }] };
const publishing = (number: number) =>
  ({ endpoint: { mode: "vip", ports: [port(number, "ingress")] } }) as const;

/**
 * A service that was updated from `task` and `rest` to a plain spec. With a delay, only its first
 * replica is new.
 */
async function updated(task: Partial<TaskSpec>, rest: Partial<ServiceSpec> = {}, replicas = 1) {
  const swarm = await StagedSwarm.start([]);
  const { engine } = description();
  await swarm.join("a", {
    engine: { ...engine, networks: ["overlay"], features: ["process-files"] },
  });
  await create(swarm.store, file("secret", "old"), file("config", "old"), network("back"));
  const id = await swarm.deploy(spec(replicas, { restart, ...task }, { update, ...rest }));
  const service = () => swarm.store.view().get("service", id)!;
  const before = service();
  const slow = { ...update, delayMs: 600_000 };
  await swarm.deploy(spec(replicas, { restart, forceUpdate: 1 }, { update: slow }));
  const running = () => swarm.tasks().filter(({ status }) => status.state === "running");
  const crash = async (specVersion: number) => {
    const victim = running().find((each) => each.specVersion === specVersion)!;
    swarm.behaviour = (each) => ({ state: each.id === victim.id ? "failed" : "running" });
    await swarm.pass(3_000);
  };
  return { swarm, before, service, running, crash };
}

describe("an automatic rollback", () => {
  it("creates no task if an update by a user is written first", async () => {
    const { swarm, service, running } = await updated({}, {}, 2);
    const fork = swarm.store.fork({ now: () => swarm.clock.now() });
    const crashed = running().find(({ specVersion }) => specVersion === 2)!;
    const { id } = service();
    fork.update((tx) => {
      const status = { ...crashed.status, state: "failed", appliedAtMs: tx.nowMs } as const;
      tx.update({ ...crashed, status });
    });
    const updater = createUpdater({ newId: () => idOf("restored") });
    const { changes } = updater.plan(fork.view(), swarm.clock.now());
    expect(changes.filter(({ type }) => type === "create")).toHaveLength(1);
    fork.update((tx) => {
      tx.update({ ...tx.get("service", id)!, spec: spec(2, { forceUpdate: 2 }), specVersion: 3 });
    });
    await writePlan({ update: (write) => Promise.resolve(fork.update(write)) }, changes);
    expect(fork.view().get("task", idOf("restored"))).toBeUndefined();
  });

  it.each([
    ["secret", { container: { ...container, secrets: OLD } }, "old", "secret not found: old"],
    ["config", { container: { ...container, configs: OLD } }, "old", "config not found: old"],
    ["network", IN_BACK, "back", `network ${idOf("back")} not found`],
  ] as const)("pauses if a %s of the previous spec is gone", async (kind, task, name, text) => {
    const { swarm, service, running, crash } = await updated(task);
    await swarm.store.update((tx) => tx.delete(kind, idOf(name)));
    await crash(2);
    expect(service().updateStatus?.state).toBe("paused");
    expect(service().updateStatus?.message).toContain(`cannot roll back: ${text}`);
    expect(running().map(({ specVersion }) => specVersion)).toEqual([2]);
    const explanation = await swarm.explain("service");
    expect(explanation).toContain(`it cannot be rolled back: ${text}`);
    expect(explanation).not.toContain("service rollback");
  });

  it("pauses if another service has taken its port", async () => {
    const { swarm, service, crash } = await updated({}, publishing(8080));
    await swarm.deploy(spec(0, {}, { name: "other", ...publishing(8080) }));
    await crash(2);
    expect(service().updateStatus?.message).toMatch(/^update paused .*'8080' is already in use/);
  });

  it("restores the published ports and virtual addresses", async () => {
    const { before, service, running, crash } = await updated(IN_BACK, publishing(8080));
    expect(service().endpoint).toBeUndefined();
    await crash(2);
    expect(service().endpoint).toEqual(before.endpoint);
    expect(running().map(({ addresses }) => addresses?.length)).toEqual([2]);
  });
});

it("during a pause, a replica whose old secret is gone restarts with the current spec", async () => {
  const task = { container: { ...container, secrets: OLD } };
  const { swarm, running, crash } = await updated(task, {}, 2);
  await swarm.store.update((tx) => tx.delete("secret", idOf("old")));
  await crash(2);
  await crash(1);
  expect(running().map(({ specVersion }) => specVersion)).toEqual([2, 2]);
});

describe("a rollback by command", () => {
  it("replaces as many tasks at a time as the rollback settings say", async () => {
    const settings = {
      update: { ...DEFAULT_UPDATE_CONFIG, parallelism: 0, monitorMs: 100 },
      rollback: { ...DEFAULT_UPDATE_CONFIG, parallelism: 1, monitorMs: 100 },
    };
    const swarm = await StagedSwarm.start();
    const id = await swarm.deploy(spec(3, {}, settings));
    await swarm.deploy(spec(3, { forceUpdate: 1 }, settings));
    const service = () => swarm.store.view().get("service", id)!;
    const updated = () =>
      swarm.tasks().filter((task) => isLive(task) && task.spec.forceUpdate === 1);
    expect(service().updateStatus).toMatchObject({ state: "completed" });

    // As long as the first restored task is not running, the other two stay.
    swarm.behaviour = (task) => (task.spec.forceUpdate === 1 ? { state: "running" } : undefined);
    await swarm.api.updateService({ ...service(), rollback: true });
    await swarm.pass(10_000);
    expect(service().updateStatus).toMatchObject({ state: "rollback-started" });
    expect(updated()).toHaveLength(2);

    swarm.behaviour = () => ({ state: "running" });
    await swarm.pass(10_000, 40);
    expect(service().updateStatus).toMatchObject({
      state: "rollback-completed",
      message: "rollback completed",
    });
    expect(updated()).toEqual([]);
  });
});
