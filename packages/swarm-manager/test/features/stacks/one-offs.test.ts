import { expect, test } from "vitest";
import {
  after,
  file,
  job,
  restart,
  ROLLED_BACK,
  service,
  stack,
  StagedStack,
  using,
} from "./staged-stack.ts";

const command = { args: [], env: [], user: "", dir: "", stdin: false, tty: false };

test.each([
  ["has failed", "crash", "none"],
  ["has completed", "2", "none"],
  ["was cancelled", "crash", "on-failure"],
] as const)(
  "after a rollback, a command has the restored spec of a job that %s",
  async (_, version, condition) => {
    const run = await StagedStack.start();
    const parts = { task: restart(condition), secrets: using("key") };
    const shop = (migration: string, web: string) =>
      stack(
        [job("migrate", migration, parts), service("web", web, after("migrate", "completed"))],
        { secrets: [file("key", migration)] },
      );
    const once = async () =>
      (await run.swarm.api.createOneOff({ service: "migrate", command })).spec.task.container;
    await run.deploy(shop("1", "1"));
    const good = run.service("migrate")!.spec.task.container;
    expect(await run.deploy(shop(version, "crash"))).toEqual(ROLLED_BACK);
    await run.pass(120_000);
    expect(await once()).toMatchObject({ command: good.command, secrets: good.secrets });
    await run.deploy(shop("3", "3"));
    expect((await once()).command).toEqual(["run", "3"]);
  },
);
