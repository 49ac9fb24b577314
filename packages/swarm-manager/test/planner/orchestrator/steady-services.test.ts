import { expect, test } from "vitest";
import { NEW_TASKS_PER_PLAN_MAX } from "../../../src/planner/limits.ts";
import { SteadyServices } from "../../../src/planner/orchestrator/steady-services.ts";
import { FakeState, makeService, makeTask } from "../fixtures.ts";

const changed = (...tasks: string[]) => ({
  services: new Set<string>(),
  wokenServices: new Set<string>(),
  servicesOfDeletedTasks: new Set<string>(),
  nodes: new Set<string>(),
  tasks: new Set(tasks),
});

test("only the new slots of a service are checked, once its planned tasks exist", () => {
  const state = new FakeState();
  const services = new SteadyServices();
  services.checked(makeService("web", 3), [1, 2, 3]);
  expect(services.scale(makeService("web", 5), changed())?.added).toEqual([4, 5]);
  const task = makeTask("t4", 4);
  services.planned([{ type: "create", group: "web/4", object: task }]);
  expect(services.scale(makeService("web", 6), changed())?.added).toBeUndefined();
  state.put(task);
  services.refresh(state, changed("t4"));
  expect(services.scale(makeService("web", 6), changed())?.added).toEqual([6]);
});

test.each([
  ["it is scaled down", 3, [1, 2, 3], 2],
  ["it has gaps between its slots", 3, [1, 2, 5], 4],
  ["not all replicas were planned", 3, [1, 2], 4],
])("all replicas of a small service are checked if %s", (_, replicas, slots, wanted) => {
  const services = new SteadyServices();
  services.checked(makeService("web", replicas), slots);
  expect(services.scale(makeService("web", wanted), changed())?.added).toBeUndefined();
});

test("very many new slots are divided among several plans", () => {
  const services = new SteadyServices();
  const web = makeService("web", NEW_TASKS_PER_PLAN_MAX + 2);
  services.checked(makeService("web", 1), [1]);
  expect(services.scale(web, changed())?.added).toHaveLength(NEW_TASKS_PER_PLAN_MAX);
  expect([...services.unfinished]).toEqual(["web"]);
  services.refresh(new FakeState(), changed());
  expect(services.scale(web, changed())?.added).toEqual([NEW_TASKS_PER_PLAN_MAX + 2]);
  expect(services.unfinished.size).toBe(0);
});

test("a new leader knows nothing about the services", () => {
  const services = new SteadyServices();
  services.checked(makeService("web", 1), [1]);
  services.refresh(new FakeState(), undefined);
  expect(services.scale(makeService("web", 2), changed())?.added).toBeUndefined();
});
