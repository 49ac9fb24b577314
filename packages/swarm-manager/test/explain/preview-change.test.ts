import { NO_RESOURCES } from "@waggle/swarm-state/internal";
import { DEFAULT_UPDATE_CONFIG, type ServiceSpec } from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import type { ChangePreview, PreviewedTasks, ProposedChange } from "../../src/index.ts";
import { previewChange } from "../../src/explain/preview-change.ts";
import { isLive } from "../../src/planner/task-predicates.ts";
import { refused } from "../support/control.ts";
import { createIds, idOf } from "../support/samples.ts";
import { spec, StagedSwarm } from "./staged-swarm.ts";

/** Each node has capacity for two such tasks. */
const LARGE = { reservations: { ...NO_RESOURCES, memoryBytes: 2 ** 29 } };

const places = ({ tasks }: PreviewedTasks) =>
  tasks.map(({ name, node }) => `${name}@${node?.name ?? ""}`).sort();

/** Previews the change, then makes it, and expects the same tasks on the same nodes. */
async function previewAndCompare(
  swarm: StagedSwarm,
  change: ProposedChange,
): Promise<ChangePreview> {
  const view = swarm.store.view();
  const live = () =>
    new Map(
      [...view.list("task")].filter(isLive).map((task) => {
        const host = task.nodeId.slice(0, 1);
        return [task.id, { task, place: `${task.service.name}.${task.slot || host}@${host}` }];
      }),
    );
  const { index } = view;
  const before = live();
  const preview = await swarm.api.previewChange(change);
  expect(view.index).toBe(index);
  if (change.type === "update-node") await swarm.updateNode(change.nodeId.slice(0, 1), change.spec);
  else if (change.type !== "rollback") await swarm.deploy(change.spec);
  else {
    const { id, version, spec: current } = view.get("service", change.serviceId)!;
    await swarm.api.updateService({ id, version, spec: current, rollback: true });
  }
  await swarm.pass(60_000, 40);
  const after = live();
  const stateOf = (tasks: typeof after, id: string) => tasks.get(id)?.task.status.state;
  const select = (tasks: typeof after, matches: (id: string) => boolean) =>
    [...tasks]
      .filter(([id]) => matches(id))
      .map(([, { place }]) => place)
      .sort();
  const runsOnlyIn = (a: typeof after, b: typeof after) =>
    select(a, (id) => stateOf(a, id) === "running" && stateOf(b, id) !== "running");
  expect(places(preview.started)).toEqual(runsOnlyIn(after, before));
  expect(places(preview.stopped)).toEqual(runsOnlyIn(before, after));
  expect(places(preview.pending)).toEqual(select(after, (id) => stateOf(after, id) === "pending"));
  return preview;
}

async function update(before: ServiceSpec, after: ServiceSpec): Promise<ChangePreview> {
  const swarm = await StagedSwarm.start();
  const serviceId = await swarm.deploy(before);
  return previewAndCompare(swarm, { type: "update", serviceId, spec: after });
}

describe("a preview matches the real change", () => {
  it("for a new service that does not fit in full", async () => {
    const preview = await previewAndCompare(await StagedSwarm.start(), {
      type: "create",
      spec: spec(8, LARGE),
    });
    expect(preview.summary).toBe("6 tasks would start, 0 would stop, 2 would not fit.");
    expect(preview.problems).toMatchObject([
      {
        text: "2 tasks of web would stay pending.",
        details: ["3 nodes (a, b, c): less than 512 MiB of memory free"],
      },
    ]);
  });

  it("for a global service", async () => {
    const wanted = spec(1, {}, { mode: { type: "global" } });
    const preview = await previewAndCompare(await StagedSwarm.start(), {
      type: "create",
      spec: wanted,
    });
    expect(places(preview.started)).toEqual(["web.a@a", "web.b@b", "web.c@c"]);
  });

  it("for a global service that no node can run, with the reason", async () => {
    const placement = { ...spec(1).task.placement, constraints: ["node.labels.disk==ssd"] };
    const preview = await previewAndCompare(await StagedSwarm.start(), {
      type: "create",
      spec: spec(1, { placement }, { mode: { type: "global" } }),
    });
    expect(preview.problems).toMatchObject([
      {
        text: "web would run on no node.",
        details: ["3 nodes (a, b, c): constraint node.labels.disk==ssd not met"],
      },
    ]);
  });

  it("for a smaller scale that makes room for another service", async () => {
    const swarm = await StagedSwarm.start();
    const serviceId = await swarm.deploy(spec(6, LARGE));
    await swarm.deploy(spec(1, LARGE, { name: "db" }));
    const preview = await previewAndCompare(swarm, {
      type: "update",
      serviceId,
      spec: spec(4, LARGE),
    });
    expect(preview.summary).toBe("1 task would start, 2 would stop.");
    expect(preview.stopped.tasks[0]?.reason).toBe("scaled down");
  });

  it("for a rolling update on full nodes, with its duration", async () => {
    const settings = { update: { ...DEFAULT_UPDATE_CONFIG, parallelism: 2, delayMs: 10_000 } };
    const preview = await update(
      spec(6, LARGE, settings),
      spec(6, { ...LARGE, forceUpdate: 1 }, settings),
    );
    expect(preview.summary).toBe("6 tasks would start, 6 would stop.");
    expect(preview.notes[0]).toContain("The update would take about 31 s");
  });

  it("for an update that would get stuck", async () => {
    const tooLarge = { reservations: { ...NO_RESOURCES, nanoCpus: 3e9 } };
    const preview = await update(spec(3), spec(3, tooLarge));
    expect(preview.summary).toBe("0 tasks would start, 1 would stop, 1 would not fit.");
    expect(preview.notes).toEqual([
      "The update would not finish: it would wait for tasks that do not fit.",
    ]);
  });

  it("for an update that replaces nothing", async () => {
    const preview = await update(spec(3), spec(3, {}, { labels: { a: "b" } }));
    expect(preview.summary).toBe("No task would start or stop.");
  });

  it("for a rollback", async () => {
    const swarm = await StagedSwarm.start();
    const serviceId = await swarm.deploy(spec(2));
    await swarm.deploy(spec(2, { forceUpdate: 1 }));
    await swarm.pass(10_000);
    const preview = await previewAndCompare(swarm, { type: "rollback", serviceId });
    expect(preview.stopped.tasks.map(({ reason }) => reason)).toEqual(["rollback", "rollback"]);
  });

  it("for a drain with too little room elsewhere", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.deploy(spec(5, LARGE));
    await swarm.deploy(spec(1, {}, { name: "agent", mode: { type: "global" } }));
    const drained = { ...swarm.node("b").spec, availability: "drain" } as const;
    const preview = await previewAndCompare(swarm, {
      type: "update-node",
      nodeId: idOf("b"),
      spec: drained,
    });
    expect(preview.summary).toBe("1 task would start, 3 would stop, 1 would not fit.");
  });
});

describe("a preview", () => {
  it("leaves out tasks of other services that are pending already", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.deploy(spec(3));
    const tooLarge = { reservations: { ...NO_RESOURCES, nanoCpus: 3e9 } };
    await swarm.deploy(spec(2, tooLarge, { name: "stuck" }));
    const preview = await swarm.api.previewChange({
      type: "update-node",
      nodeId: idOf("b"),
      spec: { ...swarm.node("b").spec, availability: "drain" },
    });
    expect(preview.summary).toBe("1 task would start, 1 would stop.");
  });

  it("is refused like the change", async () => {
    const swarm = await StagedSwarm.start();
    const serviceId = await swarm.deploy(spec(1));
    expect(await refused(swarm.api.previewChange({ type: "create", spec: spec(1) }))).toBe(
      await refused(swarm.api.createService({ spec: spec(1) })),
    );
    expect(await refused(swarm.api.previewChange({ type: "rollback", serviceId }))).toContain(
      "does not have a previous spec",
    );
  });

  it("ends when its time is over, and says so", async () => {
    const swarm = await StagedSwarm.start();
    const serviceId = await swarm.deploy(spec(20));
    const time = { nowMs: swarm.clock.now() };
    let rounds = 0;
    const options = {
      fork: swarm.store.fork({ now: () => time.nowMs }),
      time,
      newId: createIds(),
      membership: { canRemoveManager: () => true },
      pause: () => undefined,
      guard: <T>(tx: T) => tx,
      isLate: () => ++rounds > 10,
    };
    const change = { type: "update", serviceId, spec: spec(20, { forceUpdate: 1 }) } as const;
    const { isComplete, notes, stopped } = await previewChange(options, change);
    expect([isComplete, notes]).toEqual([false, [expect.stringContaining("its first part")]]);
    expect(stopped.count).toBeGreaterThan(0);
    expect(stopped.count).toBeLessThan(20);
  });

  it("counts all tasks of a large service, and lists the first ones", async () => {
    const { api } = await StagedSwarm.start();
    const { started, isComplete } = await api.previewChange({ type: "create", spec: spec(2_600) });
    expect([started.count, started.tasks.length, isComplete]).toEqual([2_600, 1_000, true]);
  });
});
