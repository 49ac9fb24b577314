import { clusterOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { refused } from "../../support/control.ts";
import { service, stack, StagedStack } from "./staged-stack.ts";

const web = (version: string) => stack([service("web", version)]);
const from = (digit: string) => ({
  source: { commit: digit.repeat(40), isClean: true, message: `commit ${digit}` },
});
const messagesOf = async ({ swarm }: StagedStack) =>
  (await swarm.api.listDeployments("shop")).map(({ source }) => source?.message);

test("a rollback has the source of the revision that it restores", async () => {
  const run = await StagedStack.start();
  await run.deploy(web("1"), from("a"));
  await run.deploy(web("crash"), from("b"));
  await run.deploy(web("2"), from("c"));
  await run.deploy(undefined, { rollbackTo: 1, ...from("d") });
  expect(await messagesOf(run)).toEqual(["a", "b", "a", "c", "a"].map((it) => `commit ${it}`));
});

test("another commit without a change makes no revision", async () => {
  const run = await StagedStack.start();
  await run.deploy(web("1"), from("a"));
  await run.deploy(web("1"), from("b"));
  expect(await messagesOf(run)).toEqual(["commit a"]);
});

test("a malformed commit and a long message are refused", async () => {
  const run = await StagedStack.start();
  expect(await refused(run.submit(web("1"), { source: { commit: "main" } }))).toContain(
    "the full id of a Git commit",
  );
  expect(await refused(run.submit(web("1"), { source: { message: "a".repeat(513) } }))).toContain(
    "at most 512 characters",
  );
});

test.each([
  [20, undefined],
  [21, 5_000],
])("at state version %i, the date of a commit is stored as %s", async (stateVersion, stored) => {
  const run = await StagedStack.start();
  await run.swarm.store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion }));
  await run.deploy(web("1"), { source: { ...from("a").source, committedAtMs: 5_000 } });
  expect([run.latest?.state, run.latest?.source?.committedAtMs]).toEqual(["deployed", stored]);
});
