// Ordinary mistakes with the command line, on a real node in this process. Wrong names have a dash,
// so no id starts with them.
import { writeFile } from "node:fs/promises";
import { beforeAll, expect, it } from "vitest";
import { TIMEOUT_MS, useLocalNode } from "./local-node.ts";

const { cli, pathOf } = useLocalNode();

beforeAll(async () => {
  await cli("service create -d --name=web --replicas=0 --restart-delay=1m30s process sleep 600");
});

it("`self` is this node in every command", async () => {
  expect(await cli("explain node self")).toMatch(/^node one: /);
  expect(await cli("plan drain self")).toContain("Nothing was changed.");
});

it("`update` refuses wrong times, and keeps the time that it is not given", async () => {
  await expect(cli("update")).rejects.toThrow("use --down-after or --restart-wait");
  await expect(cli("update --down-after=0s")).rejects.toThrow("Expected a duration");
  await expect(cli("update --down-after=2h")).rejects.toThrow("must be 1 s to 1 h");
  await cli("update --down-after=10s");
  await cli("node update --label-add waggle.expect-restart=true self");
  expect(await cli("explain node self")).toContain("keeps its tasks for 2 min");
});

it("a wrong name in `scale` changes no service", async () => {
  await expect(cli("service scale -d web=2 web-typo=2")).rejects.toThrow(
    "service web-typo not found",
  );
  expect(await cli("service ls")).toMatch(/ web +replicated +0\/0 /);
});

it("a wrong name in `rm` does not keep the other services", async () => {
  await cli("service create -d --name=old --replicas=0 process true");
  await expect(cli("service rm no-a old no-b")).rejects.toThrow(
    "no-a not found\nservice no-b not found",
  );
  expect(await cli("service ls")).not.toContain(" old ");
});

it("`plan spec` reads the output of `service inspect`", async () => {
  const [file, inspected] = [pathOf("web.json"), await cli("service inspect web")];
  expect(inspected).toContain('"Delay": 90000000000');
  await writeFile(file, inspected);
  expect(await cli(`plan spec ${file} web`)).toContain("No task would start or stop.");
});

it("`exec` says that a service has no task, or that the name is unknown", async () => {
  await expect(cli("exec web true")).rejects.toThrow("web has no running task");
  await expect(cli("exec web-typo true")).rejects.toThrow("Name a service or a running task");
});

it(
  "`service ps` prints a name of a global task that `explain` accepts",
  { timeout: TIMEOUT_MS },
  async () => {
    await cli("service create -d --name=each --mode=global process sleep 600");
    await expect
      .poll(() => cli("service ps each"), { timeout: TIMEOUT_MS })
      .toContain(" each.one ");
    expect(await cli("explain task each.one")).toMatch(/^task each\.one: /);
  },
);
