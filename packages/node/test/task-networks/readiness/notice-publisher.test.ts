import { createRandom, createScheduler } from "@waggle/simkit";
import type { NetworkMember, TaskState } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import {
  NOTICE_ENTRIES_ANNOUNCED_MAX,
  NOTICE_PAST_ENTRIES_MAX,
} from "../../../src/task-networks/limits.ts";
import { decodeNotice, hashOfTask } from "../../../src/task-networks/readiness/notice.ts";
import {
  NoticePublisher,
  type OwnTask,
} from "../../../src/task-networks/readiness/notice-publisher.ts";

/** A node whose tasks `t0`, `t1`, … run and are ready. */
function createNode(
  count: number,
  { isAlone = false, scheduler = createScheduler(), seed = 1 } = {},
) {
  const tasks = new Map<string, OwnTask>();
  const members = new Map<string, Pick<NetworkMember, "ready" | "isStarting">>();
  const random = createRandom(seed);
  const notice = new NoticePublisher({
    tasks: () => [...tasks.values()],
    runs: (id) => tasks.get(id)?.status.state === "running",
    memberOf: (id) => members.get(id),
    isAlone: (): boolean => node.isAlone,
    publish: (meta) => {
      node.published.push(meta);
      node.onPublish();
    },
    clock: { awake: () => scheduler.now(), setTimer: (ms, run) => scheduler.schedule(ms, run) },
    random: () => random.next(),
  });
  const node = {
    notice,
    members,
    isAlone,
    published: [] as Uint8Array[],
    onPublish: (): void => undefined,
    set: (id: string, state: TaskState, more: Partial<OwnTask> = {}): void => {
      tasks.set(id, { id, desiredState: "running", status: { state }, ...more });
      notice.changed();
    },
    pass: (ms: number): void => void scheduler.runUntil(scheduler.now() + ms),
    last: () => decodeNotice(node.published.at(-1) ?? new Uint8Array()),
    says: (id: string) => node.last().get(hashOfTask(id)),
  };
  for (let at = 0; at < count; at += 1) {
    node.set(`t${at}`, "running");
    members.set(`t${at}`, { ready: true });
  }
  notice.start({ isResumed: false });
  node.pass(1_000);
  return node;
}

test("a task that fails is published at once, and dropped when it runs again", () => {
  const node = createNode(2);
  node.set("t0", "failed");
  node.pass(1);
  expect([node.says("t0"), node.says("t1")]).toEqual([false, undefined]);
  node.set("t0", "starting");
  node.pass(1_000);
  expect(node.published).toHaveLength(1);
  node.set("t0", "running");
  node.pass(1);
  expect(node.last().size).toBe(0);
});

test("starts, ends that managers ordered, and ends of jobs are not published", () => {
  const node = createNode(2);
  node.members.set("t0", { ready: false }).set("new", { ready: false, isStarting: true });
  node.set("t0", "shutdown", { desiredState: "shutdown" });
  node.set("t1", "complete", { jobIteration: 1 });
  node.set("new", "running");
  node.pass(60_000);
  expect(node.published).toEqual([]);
  node.isAlone = true;
  node.notice.changed();
  node.pass(1);
  expect(["t0", "t1", "new"].map(node.says)).toEqual([undefined, false, true]);
});

test("a task that fails is published although this node has not learned that it was ready", () => {
  const node = createNode(0);
  node.members.set("new", { ready: false, isStarting: true });
  node.set("new", "failed");
  node.pass(1);
  expect(node.says("new")).toBe(false);
});

test("the newest tasks that the state has ended stay in the notice for ten minutes", () => {
  const node = createNode(51);
  for (let at = 0; at <= 50; at += 1) {
    node.set(`t${at}`, "failed");
    node.pass(1_000);
    if (at < 50) node.members.delete(`t${at}`);
  }
  expect(node.published).toHaveLength(51);
  expect(node.last().size).toBe(NOTICE_PAST_ENTRIES_MAX + 1);
  expect([node.says("t0"), node.says("t49")]).toEqual([undefined, false]);
  node.pass(600_000);
  expect([...node.last()]).toEqual([[hashOfTask("t50"), false]]);
  node.members.delete("t50");
  node.notice.changed();
  node.pass(600_000);
  expect(node.last().size).toBe(0);
});

test("a rebooted node without its networks keeps reporting the tasks that should serve", () => {
  const node = createNode(0);
  const addresses = [{ networkId: "n", address: "10.0.0.2" }];
  for (let at = 0; at < 50; at += 1) node.set(`t${at}`, "failed", { addresses });
  node.set("job", "complete", { addresses, jobIteration: 1 });
  node.set("in no network", "failed");
  node.notice.start({ isResumed: true });
  node.pass(3_600_000);
  expect(node.published).toHaveLength(1);
  expect(node.last().size).toBe(50);
});

test("10,000 tasks that fail within two seconds take three notices", () => {
  const node = createNode(10_000, { isAlone: true });
  for (let at = 0; at < 10_000; at += 1) {
    node.set(`t${at}`, "failed");
    if (at % 50 === 0) node.pass(10);
  }
  node.pass(5_000);
  expect(node.published).toHaveLength(3);
  expect(node.last().size).toBe(10_000);
});

test("the largest notice that is announced has at most 512 bytes", () => {
  const node = createNode(NOTICE_ENTRIES_ANNOUNCED_MAX);
  for (const id of node.members.keys()) node.set(id, "failed");
  node.pass(1);
  expect(node.published.map(({ length }) => length)).toEqual([511]);
});

test("crash loops on 150 nodes cause at most 25 notices a second, and no end of a task waits", () => {
  const scheduler = createScheduler();
  const nodes = Array.from({ length: 150 }, (_, seed) =>
    createNode(1, { isAlone: true, scheduler, seed }),
  );
  for (const [at, node] of nodes.entries()) {
    node.onPublish = () => {
      for (const other of nodes) if (other !== node) other.notice.recordSender(String(at));
    };
  }
  for (let second = 0; second < 60; second += 2) {
    for (const node of nodes) node.set("t0", "failed");
    nodes[0]!.pass(100);
    expect(nodes.filter((node) => node.says("t0") !== false)).toEqual([]);
    nodes[0]!.pass(900);
    for (const node of nodes) node.set("t0", "running");
    nodes[0]!.pass(1_000);
  }
  expect(nodes.flatMap(({ published }) => published).length).toBeLessThan(25 * 60);
  nodes[0]!.pass(45_000);
  expect(nodes.filter((node) => node.last().size > 0)).toEqual([]);
});
