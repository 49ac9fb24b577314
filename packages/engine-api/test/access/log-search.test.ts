import type { LogSearch, Node, NodeLogs } from "@waggle/swarm-state";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { line, linesOf } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf } from "../support/swarm.ts";
import { CALLERS, inStack, openUsers, type Users } from "./users.ts";

const searches: LogSearch[] = [];
const origin = { taskId: idOf("gone"), serviceId: idOf("web"), service: "shop_web" };
let users: Users;
let serviceId: string;

/** The node `bee` does not answer. */
function ofNode({ id }: Node): Promise<NodeLogs> {
  if (id === BEE) return Promise.reject(new Error("it does not answer"));
  return Promise.resolve({
    async *search(search) {
      searches.push(search);
      yield await Promise.resolve({ origin, lines: [{ ...line("kept"), timestampMs: 1 }] });
    },
    prune: () => Promise.resolve(7),
  });
}

beforeAll(async () => {
  users = await openUsers({ logs: { taskLogs: () => linesOf([line("present")]), ofNode } });
  const { control, store } = users.engine.swarm;
  const spec = serviceSpec("shop_web", { labels: inStack("shop") });
  serviceId = (await control.createService({ spec })).id;
  await addTasks(
    store,
    taskDraft("task", serviceId, { service: { name: spec.name, labels: spec.labels } }),
  );
});

afterAll(() => users.close());

async function search(query: string): Promise<unknown[]> {
  const { text } = await users.call("deploy", `GET /swarm/logs?${query}`);
  return text
    .trim()
    .split("\n")
    .map((row): unknown => JSON.parse(row));
}

test("nodes add what the state lacks, and one that does not answer is named", async () => {
  expect(await search("stack=shop")).toMatchObject([
    { node: "bee", missing: "kept", reason: "it does not answer" },
    { text: "kept", taskId: origin.taskId },
    { text: "present" },
  ]);
  expect(searches.at(-1)?.except?.taskIds).toEqual([idOf("task")]);
  expect(await search("stack=shop&grep=kept")).toMatchObject([
    { missing: "tasks" },
    { text: "kept" },
  ]);
});

test("a search by name carries the user's stacks, and the time since which the user has each", async () => {
  const addedStacks = [{ name: "shop", sinceMs: 5 }];
  const meta = { id: idOf("ci"), version: 1, createdAtMs: 1, updatedAtMs: 9 };
  vi.spyOn(users.engine.swarm.control, "listUsers").mockResolvedValue([
    { kind: "user", ...meta, ...CALLERS.deploy, keys: [], addedStacks },
  ]);
  await search("names=blog_removed");
  expect(searches.at(-1)?.rights).toEqual({ stacks: addedStacks, serviceIds: [serviceId] });
  await users.call("other", "GET /swarm/logs?names=shop_web&grep=x");
  expect(searches.at(-1)?.rights).toMatchObject({ stacks: [{ name: "blog" }], serviceIds: [] });
});

test("a search carries the stacks that match a pattern, also one that was removed", async () => {
  await users.call("previews", "GET /swarm/logs?stack=shed");
  expect(searches.at(-1)?.rights?.stacks.map(({ name }) => name)).toEqual(["shop", "shed"]);
});
