import { expect, test, vi } from "vitest";
import { listVolumes } from "../../src/features/volumes/views.ts";
import { app, named, StagedData } from "./stacks/staged-data.ts";
import { stack } from "./stacks/staged-stack.ts";

async function start() {
  const { staged } = await StagedData.start();
  await staged.deploy(stack(["one", "two"].map((name) => app(name, "1", [named(name)]))));
  return staged.swarm.store.view();
}

test("a list of volumes does not read all stacks for each volume", async () => {
  const view = await start();
  const list = vi.spyOn(view, "list");
  expect(await listVolumes({}, view)).toHaveLength(2);
  expect(list).not.toHaveBeenCalledWith("stack");
});

test("a list of named volumes looks at the users of no others", async () => {
  const view = await start();
  const listBy = vi.spyOn(view, "listBy");
  expect(await listVolumes({}, view, { names: ["one"] })).toMatchObject([{ services: ["one"] }]);
  expect(listBy.mock.calls.map(([, , key]) => key)).not.toContain("two");
});
