import { expect, test } from "vitest";
import type { Task } from "@waggle/swarm-state";
import { initialiseCluster } from "../../../src/index.ts";
import type { ControlApi } from "../../../src/index.ts";
import { openControl, refused } from "../../support/control.ts";
import { change, create } from "../../support/open-store.ts";
import { createIds, description, idOf, node, serviceSpec, task } from "../../support/samples.ts";

/** A swarm with nodes `n1` and `n2`, and four tasks of service `web` on `n1`. */
async function setup() {
  const { store, api } = openControl();
  const first = {
    id: idOf("m1"),
    raftId: 1,
    address: "10.0.0.1:1",
    availability: "drain",
  } as const;
  await initialiseCluster(store, { node: first, newId: createIds() });
  const { engine, ...rest } = description();
  const able = { description: { ...rest, engine: { ...engine, executors: ["docker"] } } };
  await create(store, node("n1", able), node("n2", able));
  const { id: web } = await api.createService({ spec: serviceSpec("web") });
  for (let slot = 1; slot <= 4; slot++) {
    await create(store, { ...task(`t${slot}`, "n1", "running"), serviceId: web, slot });
  }
  const marked = (): string[] =>
    [...store.view().list("task")]
      .filter((found: Task) => found.mustMove === true)
      .map(({ id }) => id);
  return { store, api, web, marked };
}

const move = (api: ControlApi, serviceIds: readonly string[], dryRun = false) =>
  api.rebalanceService({ serviceIds, dryRun });

test("a preview changes nothing; then the same tasks are marked, and the updater can start", async () => {
  const { store, api, web, marked } = await setup();
  const preview = await move(api, [], true);
  expect(preview).toMatchObject({ skipped: [], isComplete: true });
  expect(preview.moves.map(({ fromNodeId, toNodeId }) => [fromNodeId, toNodeId])).toEqual([
    [idOf("n1"), idOf("n2")],
    [idOf("n1"), idOf("n2")],
  ]);
  expect(marked()).toEqual([]);
  const before = store.view().get("service", web)!;
  expect(await move(api, [web])).toEqual(preview);
  expect(marked().sort()).toEqual(preview.moves.map(({ taskId }) => taskId).sort());
  expect(store.view().get("service", web)).toMatchObject({
    spec: before.spec,
    specVersion: before.specVersion,
    previousSpec: before.spec,
  });
  expect(await move(api, [web])).toMatchObject({
    moves: [],
    skipped: [{ serviceId: web, reason: "its tasks are being moved already" }],
  });
});

test("services are moved one after the other, and not during an update", async () => {
  const { store, api, web, marked } = await setup();
  expect(await refused(move(api, []))).toBe("invalid-argument: a service id is required");
  expect(await refused(move(api, [web, web]))).toMatch(/one after the other: name a single one/);
  expect(await refused(move(api, ["gone"]))).toBe("not-found: service gone not found");
  await change(store, ["service", web], (service) => ({
    ...service,
    updateStatus: { state: "updating", startedAtMs: 1, completedAtMs: undefined, message: "" },
  }));
  expect(await move(api, [web])).toEqual({
    moves: [],
    skipped: [{ serviceId: web, reason: "it is being updated" }],
    isComplete: true,
  });
  expect(marked()).toEqual([]);
});
