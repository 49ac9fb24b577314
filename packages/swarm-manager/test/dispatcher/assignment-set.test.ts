import type { Assignments, SwarmStore, Task } from "@waggle/swarm-state";
import { beforeEach, expect, test } from "vitest";
import { AssignmentSource } from "../../src/dispatcher/assignments.ts";
import { ASSIGNMENTS_PER_MESSAGE_MAX } from "../../src/dispatcher/limits.ts";
import { follow, ModelAgent } from "../support/model-agent.ts";
import { service } from "../support/network-samples.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { idOf, task, taskStatus } from "../support/samples.ts";

let store: SwarmStore;
let source: AssignmentSource;

beforeEach(() => {
  store = openStore();
  source = new AssignmentSource(() => store.view());
  follow(store, source);
});

const ids = (tasks: readonly Task[]) => tasks.map(({ id }) => id);
const tasksOf = (messages: readonly Assignments[]) => messages.map(({ tasks }) => ids(tasks));

test("the complete set has all that was ever assigned to the node, ended tasks too", async () => {
  await create(store, task("a", "n1", "pending"), task("b", "n1"), task("c", "n1", "failed"));
  await create(store, task("d", "n2"));
  expect(tasksOf(new ModelAgent(source, idOf("n1")).read())).toEqual([[idOf("b"), idOf("c")]]);
});

test("an agent gets changes of the desired state, not its own statuses", async () => {
  const agent = new ModelAgent(source, idOf("n1"));
  agent.read();
  await create(store, task("a", "n1", "pending"));
  expect(agent.notified).toBe(0);
  const setState = (state: Task["status"]["state"]) =>
    change(store, ["task", idOf("a")], (t) => ({ ...t, status: taskStatus(state) }));
  await setState("assigned");
  expect(tasksOf(agent.read())).toEqual([[idOf("a")]]);

  await setState("running");
  // The same once more as it comes out of the log: equal, but no longer the same object.
  await change(store, ["task", idOf("a")], (t) => structuredClone(t));
  expect([agent.notified, agent.read()]).toEqual([1, []]);

  await change(store, ["task", idOf("a")], (t) => ({ ...t, desiredState: "shutdown" }));
  await store.update((tx) => tx.delete("task", idOf("a")));
  expect(agent.read()).toEqual([
    { type: "assignments", mode: "incremental", tasks: [], removedTaskIds: [idOf("a")] },
  ]);
});

test("an agent learns whether a task is the only replica, also after scaling", async () => {
  const web = service("web", { last: 1 });
  const scale = (replicas: number) =>
    change(store, ["service", web.id], (stored) => ({
      ...stored,
      spec: { ...stored.spec, mode: { type: "replicated", replicas } },
    }));
  await create(store, web, { ...task("a", "n1"), serviceId: web.id });
  await scale(3);
  const agent = new ModelAgent(source, idOf("n1"));
  const told = () => agent.read().flatMap(({ tasks }) => tasks.map((each) => each.isOneOfMany));
  expect(told()).toEqual([true]);
  await scale(2);
  expect(told()).toEqual([]);
  await scale(1);
  expect(told()).toEqual([undefined]);
});

test("a task that is added and removed between two messages is not sent", async () => {
  const agent = new ModelAgent(source, idOf("n1"));
  agent.read();
  await create(store, task("a", "n1"));
  await store.update((tx) => tx.delete("task", idOf("a")));
  expect(agent.read()).toEqual([]);
});

test("a message has a limited number of tasks, the next one the rest", async () => {
  const agent = new ModelAgent(source, idOf("n1"));
  agent.read();
  const count = ASSIGNMENTS_PER_MESSAGE_MAX + 1;
  await create(store, ...Array.from({ length: count }, (_, at) => task(`t${at}x`, "n1")));
  expect(agent.read().map(({ tasks }) => tasks.length)).toEqual([ASSIGNMENTS_PER_MESSAGE_MAX, 1]);
});
