import { defaultTaskSpec } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import type { StackSpec } from "../../../src/index.ts";
import { app, bound, named, on, StagedData } from "./staged-data.ts";
import { after, job, replicas, stack } from "./staged-stack.ts";

const PATH = "/srv/files";
const GLOBAL = { mode: { type: "global" } } as const;
const GLOBAL_JOB = {
  mode: { type: "global-job" },
  container: { image: "app", mounts: [bound(PATH, true)] },
} as const;
const { placement } = defaultTaskSpec({ image: "" });
const ONE_PER_NODE = {
  ...replicas(3),
  task: { placement: { ...placement, maxReplicasPerNode: 1 } },
};
const OWN_VOLUME = { ...named("own"), target: "/own" };

let data: StagedData;

beforeEach(async () => {
  data = await StagedData.start();
  // An empty folder of its own on each node.
  for (const [changedAtMs, node] of ["a", "b", "c"].entries()) {
    await data.put(PATH, { [node]: 0 }, { changedAtMs });
  }
});

const writer = (more = {}, version = "1") => app("writer", version, [bound(PATH)], more);
const reader = (more = {}, version = "1") => app("reader", version, [bound(PATH, true)], more);
const hazardsOf = async (spec: StackSpec) => (await data.plan(spec)).hazards;

describe("the reader of a path runs beside its writer", () => {
  test("with all its replicas, also after an update", async () => {
    await data.staged.deploy(stack([writer(on("b")), reader(replicas(3))]));
    expect(data.nodesOf("reader")).toEqual(["b", "b", "b"]);
    await data.staged.deploy(stack([writer(on("b")), reader(replicas(4), "2")]));
    expect(data.nodesOf("reader")).toEqual(["b", "b", "b", "b"]);
  });

  test("if that has several replicas on one node", async () => {
    await data.staged.deploy(stack([writer({ ...replicas(2), ...on("c") }), reader()]));
    expect(data.nodesOf("reader")).toEqual(["c"]);
  });

  test("if it starts first, and a volume binds the writer", async () => {
    await data.staged.deploy(stack([app("writer", "1", [OWN_VOLUME], on("c"))]));
    const later = app("writer", "2", [OWN_VOLUME, bound(PATH)], after("reader", "healthy"));
    await data.staged.deploy(stack([later, reader()]));
    expect(["writer", "reader"].flatMap((name) => data.nodesOf(name))).toEqual(["c", "c"]);
  });
});

describe("tasks that cannot have one node", () => {
  const SPLITS = [
    ["constraints part them", [writer(on("a")), reader(on("c"))]],
    ["constraints part two writers", [writer(on("a")), app("other", "1", [bound(PATH)], on("c"))]],
    ["the reader is global", [writer(), reader(GLOBAL)]],
    ["the reader is a global job", [writer(), job("reader", "1", GLOBAL_JOB)]],
    ["the reader wants a node for each replica", [writer(), reader(ONE_PER_NODE)]],
    ["the writer has several replicas", [writer(replicas(2))]],
  ] as const;

  test.each(SPLITS)("are a hazard if %s, unless they see the same files", async (_, services) => {
    expect(await hazardsOf(stack(services))).toMatchObject([{ code: "split-path" }]);
    await expect(data.staged.submit(stack(services))).rejects.toThrow("--accept split-path");
    await data.put(PATH, { a: 5, b: 5, c: 5 });
    expect(await hazardsOf(stack(services))).toEqual([]);
  });

  test("are a hazard if the files are on a node that the reader may not use", async () => {
    await data.put(PATH, { c: 5 });
    expect(await hazardsOf(stack([writer(), reader(on("a"))]))).toHaveLength(1);
  });

  test("are a hazard only once", async () => {
    await data.staged.deploy(stack([writer(), reader(GLOBAL)]), { accept: ["split-path"] });
    expect(await hazardsOf(stack([writer({}, "2"), reader(GLOBAL, "2")]))).toEqual([]);
  });

  test.each([
    [[writer(), reader({ ...GLOBAL, labels: { "waggle.pin-volumes": "false" } })]],
    [[writer(ONE_PER_NODE)]],
    [[writer(GLOBAL), reader(GLOBAL)]],
    [[app("writer", "1", [OWN_VOLUME, bound(PATH)], replicas(2)), reader(replicas(2))]],
  ])("are none if the file asks for them, or a volume joins them: %#", async (services) => {
    expect(await hazardsOf(stack(services))).toEqual([]);
  });

  test("are a hazard if the writer leaves its reader, and the advice brings that along", async () => {
    await data.staged.deploy(stack([writer(on("a")), reader()]));
    await data.staged.deploy(stack([writer({ ...on("a"), ...replicas(0) }), reader()]));
    await data.staged.swarm.api.releaseVolume({ name: `writer.1:${PATH}` });
    const [hazard] = await hazardsOf(stack([writer(on("b")), reader()]));
    const [, name = ""] = /volume release (\S+)`/.exec(hazard?.message ?? "") ?? [];
    await data.staged.deploy(stack([writer(replicas(0)), reader(replicas(0))]));
    await data.staged.swarm.api.releaseVolume({ name });
    await data.staged.deploy(stack([writer(on("b")), reader(on("b"))]));
    expect(["writer", "reader"].flatMap((each) => data.nodesOf(each))).toEqual(["b", "b"]);
  });
});
