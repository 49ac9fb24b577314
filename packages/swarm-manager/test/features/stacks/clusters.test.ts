import { DEFAULT_UPDATE_CONFIG, volumeNamed } from "@waggle/swarm-state";
import { withBlock } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { siblingFieldsOf } from "../../../src/dispatcher/networks/siblings.ts";
import { app, named, on, StagedData } from "./staged-data.ts";
import { after, FORCE, replicas, ROLLED_BACK, service, stack } from "./staged-stack.ts";
import { idOf } from "../../support/samples.ts";

const labels = { "waggle.compose": "true", "waggle.pin-volumes": "true" };
const member = (number: number, version: string, more = {}) =>
  app(`kv${number}`, version, [named(`data${number}`)], { labels, ...more });
const three = (version: string, more = {}) => [1, 2, 3].map((n) => member(n, version, more));
const slots = (version: string) => [
  app("kv", version, [named("data{{.Task.Slot}}")], { labels, ...replicas(3) }),
];
const SOON = { timeoutMs: 40_000 };

/**
 * `least` is the lowest number of members that served after the first deployment. A member needs
 * 3 s to rejoin.
 */
async function deployed(services: ReturnType<typeof three>) {
  const data = await StagedData.start();
  const { staged } = data;
  const { store, clock } = staged.swarm;
  await staged.deploy(stack(services));
  let least = Infinity;
  store.subscribe(() => {
    const serving = [...store.view().list("task")].filter(
      ({ service, desiredState, status, runningSinceMs = Infinity }) =>
        service.name.startsWith("kv") &&
        desiredState === "running" &&
        status.state === "running" &&
        runningSinceMs + 3_000 <= clock.now(),
    );
    least = Math.min(least, serving.length);
  });
  return { data, staged, swarm: staged.swarm, least: () => least };
}

describe.for([
  ["three services", three],
  ["three replicas", slots],
] as const)("a cluster of %s", ([, cluster]) => {
  test("starts together, also after a start that did not become healthy", async () => {
    const { staged } = await StagedData.start();
    await staged.submit(stack(cluster("slow")));
    await staged.pass(2_000);
    expect(staged.created).toHaveLength(3);
    staged.swarm.behaviour = () => ({ state: "starting" });
    await staged.submit(stack(cluster("2")), FORCE);
    await staged.pass(2_000);
    expect(staged.created).toHaveLength(6);
  });

  test("is replaced one member at a time, across leaders and forced deployments", async () => {
    const { staged, least } = await deployed(cluster("1"));
    await staged.submit(stack(cluster("2")));
    await staged.pass(30_000);
    staged.changeLeader();
    expect((await staged.deploy(stack(cluster("3")), FORCE)).at(-1)).toBe("3 deployed");
    expect(staged.running().map((name) => name.at(-1))).toEqual(["3", "3", "3"]);
    expect(least()).toBe(2);
  });

  test("loses only one member to a broken version", async () => {
    const { staged, least } = await deployed(cluster("1"));
    expect(await staged.deploy(stack(cluster("crash")))).toEqual(ROLLED_BACK);
    expect(least()).toBe(2);
  });

  test("keeps its other members while a node is lost, and holds up no other service", async () => {
    const { data, staged, least } = await deployed(cluster("1"));
    await data.kill("c");
    expect((await data.plan(stack(cluster("2")))).warnings.join()).toMatch(
      /The cluster of .* lacks kv.?3/,
    );
    expect(await staged.deploy(stack(cluster("2")), SOON)).toEqual(ROLLED_BACK);
    const history = await staged.deploy(stack([...cluster("1"), app("web", "1", [])]), SOON);
    expect([history.at(-1), least()]).toEqual(["4 deployed", 2]);
  });

  test("waits for a member that is lost while the image is fetched", async () => {
    const { data, staged, swarm, least } = await deployed(cluster("1"));
    swarm.preparation = () => ({ state: "preparing" });
    await staged.submit(stack(cluster("2")));
    await staged.pass(20_000);
    await data.kill("c");
    swarm.preparation = () => ({ state: "ready" });
    await staged.pass(20_000);
    await data.report("c");
    expect([await staged.finish(), least()]).toEqual([["1 deployed", "2 deployed"], 2]);
  });

  test("is a problem for a drain only while another member is missing", async () => {
    const { data, swarm } = await deployed(cluster("1"));
    const causes = async (name: string) => {
      const { id: nodeId, spec } = swarm.node(name);
      const change = {
        type: "update-node",
        nodeId,
        spec: { ...spec, availability: "drain" },
      } as const;
      return (await swarm.api.previewChange(change)).problems.map(({ cause }) => cause);
    };
    expect(await causes("b")).not.toContain("cluster-member-missing");
    await data.kill("c");
    expect(await causes("b")).toContain("cluster-member-missing");
    expect(await causes("c")).not.toContain("cluster-member-missing");
    expect(await swarm.explain("node", "b")).toMatch(
      /runs kv.?2, whose cluster already lacks kv.?3/,
    );
  });
});

test("a rollback mends the broken member before those that it depends on", async () => {
  const chain = (first: string, second: string) => [
    member(1, first),
    member(2, second, after("kv1", "healthy")),
    member(3, first, after("kv2", "healthy")),
  ];
  const { staged, least } = await deployed(chain("1", "1"));
  expect([await staged.deploy(stack(chain("2", "crash"))), least()]).toEqual([ROLLED_BACK, 2]);
  expect(staged.running()).toEqual(["kv1:1", "kv2:1", "kv3:1"]);
});

test("a member says whom it waits for, and gives up at the deadline", async () => {
  const { data, staged } = await deployed(three("1"));
  await data.kill("c");
  await staged.submit(stack(three("1").with(0, member(1, "2"))), SOON);
  await staged.pass(2_000);
  expect(await staged.statuses()).toContain("kv1 waiting: waits until kv3 of its cluster is ready");
  expect(await staged.finish()).toEqual(ROLLED_BACK);
  expect((await staged.failure())?.message).toContain("kv3 of its cluster was not ready for 40 s");
});

test("a new member that needs the new settings of the others does not hold them up", async () => {
  const { staged, least } = await deployed(three("1"));
  await staged.submit(stack([...three("2"), member(4, "slow")]));
  for (let round = 0; round < 8; round++) await staged.pass(10_000);
  expect([staged.running(), least()]).toEqual([["kv1:2", "kv2:2", "kv3:2"], 2]);
});

test("members that are updated by hand take turns too", async () => {
  const { staged, swarm, least } = await deployed(three("1"));
  for (const name of ["kv3", "kv2", "kv1"]) {
    const { id, version, spec } = staged.service(name)!;
    await swarm.api.updateService({
      id,
      version,
      spec: { ...spec, task: { ...spec.task, forceUpdate: 1 } },
    });
  }
  for (let round = 0; round < 6; round++) await staged.pass(10_000);
  expect([swarm.tasks("kv3").at(-1)?.status.state, least()]).toEqual(["running", 2]);
});

test("the label `false` replaces all at once", async () => {
  const { staged, least } = await deployed(three("1"));
  await staged.deploy(stack(three("2", { labels: { ...labels, "waggle.cluster": "false" } })));
  expect(least()).toBe(0);
});

test("members get a node each, however busy it is, as the plan foretells", async () => {
  const busy = app("web", "1", [], { ...replicas(4), ...on("a") });
  const { data, staged } = await deployed([busy]);
  const spec = stack([busy, ...three("1")]);
  const plan = await data.plan(spec);
  expect(plan).toMatchObject({
    clusters: [{ services: ["kv1", "kv2", "kv3"], size: 3 }],
    warnings: [],
  });
  expect(plan.data?.map(({ node }) => node?.name ?? "").sort()).toEqual(["a", "b", "c"]);
  await staged.deploy(spec);
  expect(["kv1", "kv2", "kv3"].flatMap((name) => data.nodesOf(name)).sort()).toEqual([
    "a",
    "b",
    "c",
  ]);
});

test("the plan names a drained node, and the members that share another one", async () => {
  const data = await StagedData.start();
  await data.staged.swarm.updateNode("c", { availability: "drain" });
  expect((await data.plan(stack(three("1")))).warnings).toEqual([
    "No new task runs on the drained node c. To change that: `swarm-node node update --availability active c`.",
    expect.stringMatching(
      /^kv\d, kv\d share the node a, so their cluster loses its quorum .* volume move data\d NODE/,
    ),
  ]);
});

test("a node that has just returned does not vouch for its member, which a reboot may have ended", async () => {
  const { data, staged, swarm } = await deployed(three("1"));
  swarm.suspect("c", ["a"], "a");
  await swarm.disconnect("c");
  await staged.pass(30_000);
  await staged.submit(stack(three("1").with(0, member(1, "2"))));
  await staged.pass(1_000);
  expect((await staged.statuses()).join()).toMatch(/kv3 updating: 0 of 1 .* continues without it/);
  swarm.stops = false;
  await data.report("c");
  await staged.pass(4_000);
  expect(swarm.tasks("kv3")[0]?.desiredState).toBe("running");
  expect(staged.created).not.toContain("kv1:2");
});

test("nodes that change all the time hold up no member", async () => {
  const { staged, swarm } = await deployed(three("1"));
  await staged.submit(stack(three("2")));
  for (let round = 0; round < 20; round++) {
    await swarm.updateNode("c", { labels: { round: String(round) } });
    await staged.pass(3_000);
  }
  expect(staged.latest?.state).toBe("deployed");
});

test("a rollback withdraws a replacement that waits for a missing member", async () => {
  const { data, staged, swarm } = await deployed(three("1"));
  swarm.preparation = () => ({ state: "preparing" });
  await staged.submit(stack(three("2")), SOON);
  await staged.pass(20_000);
  await data.kill("c");
  swarm.preparation = () => ({ state: "ready" });
  expect(await staged.finish()).toEqual(ROLLED_BACK);
  expect(swarm.tasks("kv1").map(({ desiredState }) => desiredState)).toEqual([
    "running",
    "shutdown",
  ]);
});

test("members that give up a shared volume get a node each, as the plan foretells", async () => {
  const more = {
    labels: { ...labels, "waggle.cluster": "kv" },
    update: { ...DEFAULT_UPDATE_CONFIG, order: "start-first" },
  } as const;
  const names = ["kv1", "kv2", "kv3"];
  const { data, staged } = await deployed(
    names.map((name) => app(name, "1", [named("cookie")], more)),
  );
  const spec = stack(names.map((name) => app(name, "1", [], more)));
  expect((await data.plan(spec)).warnings.join()).not.toContain("share the node");
  await staged.deploy(spec);
  expect(names.flatMap((name) => data.nodesOf(name)).sort()).toEqual(["a", "b", "c"]);
});

test.for([
  ["redis", 2],
  ["app", 0],
] as const)(
  "numbered services of %s take turns only if that image has a VOLUME",
  async ([image, serving]) => {
    const series = (version: string) =>
      [1, 2, 3].map((n) => app(`kv${n}`, version, [], { labels, image }));
    const first = await (await StagedData.start()).plan(stack(series("1")));
    expect(first.warnings.join()).toMatch(/kv1, kv2, kv3 count as a cluster if .*x-cluster/);
    const { data, staged, least } = await deployed(series("1"));
    expect((await data.plan(stack(series("2")))).warnings.join()).not.toContain("x-cluster");
    await staged.deploy(stack(series("2")));
    expect(least()).toBe(serving);
  },
);

test("members with a VOLUME are spread before it shows", async () => {
  const busy = app("web", "1", [], { ...replicas(4), ...on("a") });
  const { data, staged } = await deployed([busy]);
  const names = ["kv1", "kv2", "kv3"];
  await staged.deploy(
    stack([busy, ...names.map((name) => app(name, "1", [], { image: "redis" }))]),
  );
  expect(names.flatMap((name) => data.nodesOf(name)).sort()).toEqual(["a", "b", "c"]);
});

test("the plan asks about a service that the members name", async () => {
  const services = ["seed", "kv1", "kv2"].map((name) =>
    service(name, "1", { container: { args: ["seed,kv1,kv2"] } }),
  );
  const { warnings } = await (await StagedData.start()).plan(stack(services));
  expect(warnings.join()).toMatch(/seed is not in the cluster of kv1, kv2, .*x-cluster/);
});

test("a drain sends no member to the data of one that has no task", async () => {
  const more = { labels: { ...labels, "waggle.cluster": "kv" } };
  const busy = app("web", "1", [], { ...replicas(4), ...on("c") });
  const first = [busy, member(1, "1", { ...more, ...on("a") })];
  const { data, staged, swarm } = await deployed(first);
  await staged.deploy(stack([...first, app("arbiter", "1", [], more)]));
  const { id, version, spec } = staged.service("kv1")!;
  await swarm.api.updateService({
    id,
    version,
    spec: { ...spec, mode: { type: "replicated", replicas: 0 } },
  });
  await staged.pass(10_000);
  expect(data.nodesOf("arbiter")).toEqual(["b"]);
  await swarm.updateNode("b", { availability: "drain" });
  await staged.pass(10_000);
  expect(data.nodesOf("arbiter")).toEqual(["c"]);
});

test.for([
  ["main", [true, false, undefined]],
  ["tasks.main", [undefined, undefined, undefined]],
] as const)(
  "which services call from their virtual IP if one names %s",
  async ([name, expected]) => {
    const services = [
      app("main", "1", [], { labels, image: "kv" }),
      service("copy", "2", { labels, ...replicas(2), container: { image: "kv", args: [name] } }),
      app("web", "1", [], { labels }),
    ];
    const { staged, swarm } = await deployed(services);
    const fields = services.map(({ spec }) =>
      siblingFieldsOf(swarm.store.view(), staged.service(spec.name)!.spec),
    );
    expect(fields.map(({ callsFromVirtualIp }) => callsFromVirtualIp)).toEqual(expected);
    expect(fields[0]?.siblingGroup).toBe(fields[1]?.siblingGroup);
  },
);

test("the restore of a swarm imports a member only if no other one has kept its data", async () => {
  const { swarm } = await deployed(three("1"));
  const backupMs = swarm.clock.now();
  const change = (name: string, fields: object) =>
    swarm.store.update((tx) => tx.update({ ...volumeNamed(tx, name)!, ...fields }));
  for (const name of ["data1", "data2"]) {
    await change(name, withBlock({}, { type: "awaits-backup", atMs: backupMs }));
  }
  const request = { name: "data1", nodeId: idOf("a"), uploadId: idOf("upload") };
  await expect(swarm.api.moveVolume(request)).rejects.toThrow("and kv3 would not go back");
  await change("data3", { sinceMs: backupMs + 1 });
  await expect(swarm.api.moveVolume(request)).resolves.toMatchObject({ name: "data1" });
});
