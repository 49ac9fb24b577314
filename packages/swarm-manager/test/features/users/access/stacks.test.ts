import { type ContainerSpec, STATE_VERSION } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import type { DeployRequest, StackSpec } from "../../../../src/index.ts";
import {
  after,
  file,
  network,
  ROLLED_BACK,
  service,
  stack,
  StagedStack,
  using,
} from "../../stacks/staged-stack.ts";
import { refused } from "../../../support/control.ts";
import { description } from "../../../support/samples.ts";
import { asUser, inStack } from "./as-user.ts";

async function start(): Promise<StagedStack> {
  const run = await StagedStack.start();
  const { engine } = description("d");
  await run.swarm.join("d", {
    engine: { ...engine, executors: ["docker"], features: ["host-access"], relay: { port: 1 } },
  });
  return run;
}

const image = (more: Partial<ContainerSpec> = {}) => ({ container: { image: "nginx", ...more } });
const web = (version: string) => service("shop_web", version, image());
const agent = (version: string) => service("shop_agent", version, image({ privileged: true }));

const submit = (run: StagedStack, spec?: StackSpec, more: Partial<DeployRequest> = {}) =>
  asUser(run.swarm.api, "deployStack", { name: "shop", spec, author: "the boss", ...more });

test("a user's deployment and its rollback have the user as author", async () => {
  const run = await start();
  const users = new Set<string | undefined>();
  run.swarm.store.subscribe(({ changes, user }) => {
    if (changes.some(({ type, object }) => type === "create" && object.kind === "service")) {
      users.add(user);
    }
  });
  const first = service("shop_web", "1", { ...image(), secrets: using("shop_key") });
  await submit(
    run,
    stack([first], { secrets: [file("shop_key", "x")], networks: [network("shop_net")] }),
  );
  await run.finish();
  await submit(run, stack([web("crash")]));
  expect(await run.finish()).toEqual(ROLLED_BACK);
  expect((await run.swarm.api.listDeployments("shop")).map(({ author }) => author)).toEqual([
    "ci",
    "ci",
    "ci",
  ]);
  expect([...users]).toEqual(["ci"]);
  await asUser(run.swarm.api, "removeStack", { name: "shop" });
  expect([...run.names("service"), ...run.names("secret"), ...run.names("network")]).toEqual([]);
});

test("a refused deployment writes nothing, and its plan is refused alike", async () => {
  const run = await start();
  await run.swarm.api.createSecret({ spec: { ...file("blog_key", "x"), ...inStack("blog") } });
  const { index } = run.swarm.store.view();
  const secrets = [file("shop_key", "x")];
  const cases = [
    ["blog", stack([web("1")]), "change stack blog"],
    ["shop", stack([agent("1")], { secrets }), "a privileged container"],
    [
      "shop",
      stack([service("shop_web", "1", { ...image(), preStart: [service("step")] })]),
      "a process",
    ],
    [
      "shop",
      stack([service("shop_web", "1", { ...image(), secrets: using("blog_key") })]),
      "of stack <hidden>",
    ],
    ["shop", stack([web("1")], { secrets: [file("key", "x")] }), "does not begin with shop_"],
    ["shop", stack([web("1")], { networks: [network("blog_net")] }), "a name of stack <hidden>"],
  ] as const;
  for (const [name, spec, text] of cases) {
    expect(await refused(submit(run, spec, { name }))).toMatch(
      new RegExp(`^permission-denied: user ci.*${text}`),
    );
    expect(await refused(asUser(run.swarm.api, "planStack", { name, spec }))).toContain(text);
  }
  expect(run.swarm.store.view().index).toBe(index);
});

test("an administrator's privileged service can stay as it is, but not change, go or return", async () => {
  const run = await start();
  await run.deploy(stack([web("1"), agent("1")]));
  await submit(run, stack([web("2"), agent("1")]));
  expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
  for (const services of [[web("2"), agent("2")], [web("2")]]) {
    expect(await refused(submit(run, stack(services)))).toContain(
      "because it has a privileged container",
    );
  }
  await run.deploy(stack([web("3")]));
  expect(await refused(submit(run))).toContain("a privileged container");
  await submit(run, stack([web("crash")]));
  expect((await run.finish()).at(-1)).toBe("5 deployed as 3");
});

test("a user's deployment isolates an administrator's service of an earlier release", async () => {
  const run = await start();
  const setVersion = (stateVersion: number) =>
    run.swarm.store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion }));
  const port = { name: "", protocol: "tcp", publishMode: "ingress", targetPort: 80 } as const;
  const endpoint = { mode: "vip", ports: [{ ...port, publishedPort: 8080 }] } as const;
  const published = service("shop_agent", "1", { ...image({ privileged: true }), endpoint });
  await setVersion(21);
  await run.deploy(stack([web("1"), published]));
  await setVersion(STATE_VERSION);
  expect(run.service("shop_agent")!.endpoint).not.toHaveProperty("isIsolated");
  await submit(run, stack([web("2"), published]));
  expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
  expect(run.service("shop_agent")!.endpoint).toHaveProperty("isIsolated", true);
});

test("the rollback after a user's failure does not restore a privileged service", async () => {
  const run = await start();
  await run.deploy(stack([web("1"), agent("1")]));
  await run.swarm.api.removeService({ id: run.service("shop_agent")!.id });
  await submit(run, stack([web("crash")]));
  await run.pass(60_000);
  expect(await run.statuses()).toContainEqual(
    expect.stringContaining("may not give service shop_agent"),
  );
  expect(run.running()).toEqual(["shop_web:1"]);
});

test("each step is checked when it is written, also by a new leader", async () => {
  const run = await start();
  const { api } = run.swarm;
  const secret = await api.createSecret({ spec: { ...file("key", "x"), ...inStack("shop") } });
  const late = service("shop_late", "1", {
    ...image(),
    ...after("shop_web", "healthy"),
    secrets: using("key"),
  });
  await submit(run, stack([web("1"), late]));
  await api.updateSecret({
    id: secret.id,
    version: secret.version,
    spec: { ...secret.spec, ...inStack("blog") },
  });
  run.changeLeader();
  expect(await run.finish()).toEqual(["1 failed"]);
  expect((await run.failure())?.message).toContain("the secret key of stack blog");
  expect(run.names("service")).toEqual(["shop_web"]);
});

test("stored credentials stay only with the repository that they were given for", async () => {
  const run = await start();
  const from = (name: string, registryAuth?: string) =>
    stack([service("shop_web", "1", image({ image: name, registryAuth }))]);
  await run.deploy(from("registry.test:5000/shop:1", "credentials"));
  const kept = [];
  for (const name of ["registry.test:5000/shop:2", "registry.test:5000/blog:2"]) {
    await submit(run, from(name));
    await run.finish();
    kept.push(run.service("shop_web")?.spec.task.container.registryAuth);
  }
  expect(kept).toEqual(["credentials", undefined]);
});
