import { describe, expect, test } from "vitest";
import { UNUSED_FILE_AGE_MS } from "../../../src/features/stacks/limits.ts";
import { file, service, stack, StagedStack, using } from "./staged-stack.ts";

describe("secrets", () => {
  const spec = (password: string) =>
    stack([service("db", "1", { secrets: using("password") }), service("web")], {
      secrets: [file("password", password)],
    });

  test("restart exactly their users, and come back with a rollback", async () => {
    const run = await StagedStack.start();
    await run.deploy(spec("one"));
    const first = run.service("db")?.spec;
    expect(await run.plan(spec("two"))).toEqual([
      "update secret password",
      "update service db; secret password gets another value; restarts 1",
    ]);
    await run.deploy(spec("two"));
    await run.submit(undefined, { version: 2 });
    expect(await run.deploy(undefined, { version: 2 })).toEqual([
      "1 deployed",
      "2 deployed",
      "3 deployed as 1",
    ]);
    expect(run.created.sort()).toEqual(["db:1", "db:1", "db:1", "web:1"]);
    expect(run.service("db")?.spec).toEqual(first);
  });

  test.each([
    [{ ...file("password", '{{""}}'), templating: "golang" } as const],
    [file("password", "\n")],
  ])("and variables that lose their value do not look rotated", async (blank) => {
    const db = (...env: string[]) => [
      service("db", "1", { secrets: using("password"), container: { env } }),
    ];
    const run = await StagedStack.start();
    await run.deploy(
      stack(db("A=1", "B=1", "C=1", "D=1", "E="), { secrets: [file("password", "one")] }),
    );
    const [, change] = await run.plan(
      stack(db("A=", "B", "D=2=", "E=", "F="), { secrets: [blank] }),
    );
    expect(change?.split("; ").slice(1, -1)).toEqual([
      "variable A becomes empty",
      "variable B loses its value",
      "variable C is removed",
      "variable D gets another value",
      "secret password becomes empty",
      "variable F is added, but empty",
    ]);
  });

  test("go with their revisions, of which ten stay, and the last good one", async () => {
    const run = await StagedStack.start();
    await run.deploy(spec("good"));
    for (let at = 0; at < 12; at++) await run.submit(spec(`attempt ${at}`), { force: true });
    const view = () => run.swarm.store.view();
    expect(view().count("revision")).toBe(11);
    await run.pass(UNUSED_FILE_AGE_MS + 10_000);
    expect([view().count("revision"), view().count("secret")]).toEqual([11, 11]);
  });
});
