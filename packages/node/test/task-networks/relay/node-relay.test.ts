import type { RelayChange, RelayProblem } from "@waggle/relay";
import type { AgentListener } from "@waggle/swarm-agent";
import type { NodeCondition, Task, TaskStatus } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import type { Logger } from "../../../src/base/logger.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { MemberIndex } from "../../../src/task-networks/member-index.ts";
import type { LocalPorts } from "../../../src/task-networks/relay/local-ports.ts";
import { NodeRelay } from "../../../src/task-networks/relay/node-relay.ts";
import { PortConditions } from "../../../src/task-networks/relay/port-conditions.ts";
import { relayed, service } from "./samples.ts";

/** A node without overlay networks that has the task `t1` of a service with the port 8080. */
function setup(failure?: Error) {
  const changes: RelayChange[] = [];
  const result = (): Promise<void> => (failure ? Promise.reject(failure) : Promise.resolve());
  const relay = {
    problems: [] as RelayProblem[],
    isFull: false,
    port: undefined as number | undefined,
    notify: (): void => undefined,
    portOf: () => relay.port,
    subscribe: (listener: () => void) => (relay.notify = listener),
    replaceAll: result,
    apply: (change: RelayChange) => {
      changes.push(change);
      return result();
    },
  };
  let conditions: readonly NodeCondition[] = [];
  const members = new MemberIndex();
  const routing = new NodeRelay({
    members,
    routePorts: { http: 80, https: 443 },
    clock: systemClock,
    nodeId: "n1",
    hasOverlay: false,
    host: "::",
    relay,
    ports: { taskIds: [], links: [], portOf: () => 20_000 } as unknown as LocalPorts,
    conditions: { set: (_, list) => (conditions = list) },
    logger: { warn: () => undefined } as unknown as Logger,
  });
  routing.update(
    members.apply({ complete: true, changed: [service("web"), relayed("t1", "n1")], removed: [] }),
  );
  return { routing, members, relay, changes, conditions: () => conditions };
}

const statusOf = (state: TaskStatus["state"], containerId: string): TaskStatus => ({
  state,
  timestampMs: 0,
  appliedAtMs: 0,
  message: "",
  error: "",
  container: { containerId, pid: 77, exitCode: undefined },
});

test("the relay learns the pid of a process, and its end, without the managers", () => {
  const { routing, changes } = setup();
  let emit: AgentListener = () => undefined;
  routing.follow({
    taskStatuses: () => [{ taskId: "t1", status: statusOf("running", "t1") }],
    subscribe: (listener) => {
      emit = listener;
      return () => undefined;
    },
  });
  expect(changes.at(-1)?.targets?.put).toMatchObject([{ id: "t1/tcp/3000", pid: 77 }]);
  emit({ type: "task:status", taskId: "t1", status: statusOf("running", "a container") });
  expect(changes.at(-1)?.targets?.put?.[0]).not.toHaveProperty("pid");
  emit({ type: "task:status", taskId: "t1", status: statusOf("failed", "a container") });
  expect(changes.at(-1)?.targets?.remove).toEqual(["t1/tcp/3000"]);
});

test("the relay drains while the node is drained or leaves", () => {
  const { routing, members, changes } = setup();
  const setDrained = (isDrained: boolean) =>
    routing.update(
      members.apply({
        complete: false,
        changed: [{ ...relayed("n1", "n1"), isDrained }],
        removed: [],
      }),
    );
  const steps = [
    () => setDrained(true),
    () => setDrained(false),
    () => routing.setLeaving(true),
    () => setDrained(false),
  ];
  const states = steps.map((step) => {
    step();
    return changes.at(-1)?.isDraining;
  });
  expect(states).toEqual([true, false, true, true]);
});

test("a port that the relay cannot open is a condition until it can", () => {
  const { relay, conditions } = setup();
  relay.problems = [{ listenerId: "ipv6/tcp/8080", code: "EADDRINUSE", message: "taken" }];
  relay.notify();
  expect(conditions()).toEqual([{ kind: "port", subject: "8080/tcp", message: "taken" }]);
  relay.problems = [];
  relay.notify();
  expect(conditions()).toEqual([]);
});

test("a full relay is a condition until it has room", () => {
  const { relay, conditions } = setup();
  relay.isFull = true;
  relay.notify();
  expect(conditions()).toMatchObject([{ kind: "host", subject: "relay" }]);
  relay.isFull = false;
  relay.notify();
  expect(conditions()).toEqual([]);
});

test("on a machine with several nodes, a port that is in use is no condition", () => {
  const problems = [
    { listenerId: "ipv6/tcp/8080", code: "EADDRINUSE", message: "taken" },
    { listenerId: "ipv6/tcp/80", code: "EACCES", message: "needs root" },
  ];
  const conditions = new PortConditions({ problems, portOf: () => undefined }, true);
  expect(conditions.list()).toEqual([{ kind: "port", subject: "80/tcp", message: "needs root" }]);
});

test("the ports of a relay that does not start are conditions until it runs", async () => {
  const { relay, conditions } = setup(new Error("no space"));
  const message = "cannot open port 8080/tcp: no space";
  await expect.poll(conditions).toEqual([{ kind: "port", subject: "8080/tcp", message }]);
  relay.port = 8080;
  relay.notify();
  expect(conditions()).toEqual([]);
});

test("a task with a check is not ready while its address is unknown, also with keys of a later release", async () => {
  const keys = Object.entries({ host: "shop.test", port: "80", check: "/up", later: "1" });
  const labels = Object.fromEntries(keys.map(([key, value]) => [`waggle.route.${key}`, value]));
  const task = { id: "t2", service: { name: "web", labels } } as Task;
  expect(await setup().routing.whyNotReady(task)).toContain("waits for the task's address");
});
