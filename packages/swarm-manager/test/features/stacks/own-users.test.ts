import type { ContainerSpec, ServiceSpec } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { findStackRisks } from "../../../src/features/status/stack-risks.ts";
import { scopeOf, type StatusContext } from "../../../src/features/status/scope.ts";
import { description } from "../../support/samples.ts";
import { ROLLED_BACK, service, shop, stack, StagedStack } from "./staged-stack.ts";

const OLD_ROOT = ["process-files", "process-mounts", "process-privileges"];
const ROOT = [...OLD_ROOT, "process-users"];

async function connect(run: StagedStack, features: string[], names = ["a", "b", "c"]) {
  for (const name of names) {
    await run.swarm.connect(name, { engine: { ...description(name).engine, features } });
  }
}

/** A swarm of root nodes, with a service that was deployed before services had users. */
async function upgraded(container: Partial<ContainerSpec> = {}): Promise<StagedStack> {
  const run = await StagedStack.start();
  const setVersion = (stateVersion: number) =>
    run.swarm.store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion }));
  await connect(run, ROOT);
  await setVersion(21);
  await run.deploy(stack([service("web", "1", { container })]));
  await setVersion(22);
  return run;
}

const userOf = (run: StagedStack, name = "web") => run.service(name)?.spec.task.container.ownUser;

async function update(run: StagedStack, change: (spec: ServiceSpec) => ServiceSpec) {
  const { id, version, spec } = run.service("web")!;
  await run.swarm.api.updateService({ id, version, spec: change(spec) });
}

const forced = (spec: ServiceSpec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } });

const withContainer = (container: Partial<ContainerSpec>) => (spec: ServiceSpec) => ({
  ...spec,
  task: { ...spec.task, container: { ...spec.task.container, ...container } },
});

async function risksOf(run: StagedStack): Promise<string[]> {
  const view = run.swarm.store.view();
  const context = { view, pause: () => Promise.resolve() } as StatusContext;
  const risks = await findStackRisks(
    context,
    scopeOf(view, { stack: undefined, caller: undefined }),
    { data: [], outages: [] },
  );
  return risks.map(({ code, advice }) => `${code}: ${advice}`);
}

test("each service has its user, which its steps share, and no client can choose", async () => {
  const run = await StagedStack.start();
  const own = [
    service("thief", "1", { container: { ownUser: "db" } }),
    service("admin", "1", { container: { user: "root" } }),
  ];
  await run.deploy(stack([...shop("1").services, ...own]));
  expect(run.names("service").map((name) => `${name} ${userOf(run, name)}`)).toEqual([
    "admin undefined",
    "api api",
    "api-pre-start-1 api",
    "db db",
    "thief thief",
  ]);
});

test("an earlier service is a risk until its next deployment, whose plan shows it", async () => {
  const run = await upgraded();
  const same = stack([service("web")]);
  expect(await risksOf(run)).toEqual(["shared-user: Run `swarm-node deploy`."]);
  expect(await run.plan(same)).toEqual([
    "update service web; gets an unprivileged user of its own, instead of root; restarts 1",
  ]);
  await run.deploy(same);
  expect(userOf(run)).toBe("web");
  expect(await risksOf(run)).toEqual([]);
  expect(await run.plan(same)).toEqual([]);
});

test("a failed deployment returns to the old user", async () => {
  const run = await upgraded();
  expect(await run.deploy(stack([service("web", "crash")]))).toEqual(ROLLED_BACK);
  expect(userOf(run)).toBeUndefined();
});

test("a node that is not updated delays that, and gets no new service", async () => {
  const run = await upgraded();
  await connect(run, OLD_ROOT, ["b", "c"]);
  const mode = { type: "global" } as const;
  await run.deploy(stack([service("web"), service("new", "1", { mode })]));
  expect(userOf(run)).toBeUndefined();
  expect(run.running()).toEqual(["new:1", "web:1"]);
  expect((await risksOf(run)).join()).toContain("machine update");
});

test("an update changes the user only if it replaces the tasks anyway", async () => {
  const run = await upgraded();
  await update(run, (spec) => ({ ...spec, mode: { type: "replicated", replicas: 2 } }));
  expect(userOf(run)).toBeUndefined();
  await update(run, withContainer({ env: ["A=1"] }));
  expect(userOf(run)).toBe("web");
  const { specVersion } = run.service("web")!;
  await update(run, withContainer({ ownUser: undefined }));
  expect(run.service("web")!.specVersion).toBe(specVersion);
});

test("a service that may have written files changes its user only on request", async () => {
  const mounts = [{ type: "bind", source: "/srv", target: "/data", readOnly: false } as const];
  const run = await upgraded({ mounts });
  const hazardsWith = async (container: Partial<ContainerSpec>) =>
    (await run.hazards(stack([service("web", "1", { container })]))).join();
  expect(await hazardsWith({ mounts })).toMatch(/user-changed: .* root wrote to \/srv/);
  expect(await hazardsWith({ mounts, user: "root" })).not.toContain("user-changed");
  await update(run, withContainer({ env: ["A=1"] }));
  expect(userOf(run)).toBeUndefined();
  await update(run, forced);
  expect(userOf(run)).toBe("web");
});
