import { expect, onTestFinished, test } from "vitest";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createProcessTable, READ_START_TIME } from "../../src/process/identity.ts";

const { pid } = process;
const lines = {
  proc: (): string => `${pid} ${readFileSync(`/proc/${pid}/stat`, "utf8").trim()}`,
  ps: (): string =>
    `${pid} ${spawnSync("ps", ["-o", "lstart=", "-p", `${pid}`], { encoding: "utf8" }).stdout.trim()}`,
};

for (const source of ["proc", "ps"] as const) {
  const tags = source === "ps" ? ["ps"] : [];
  test(`a process is its number and its start time: ${source}`, { tags }, async () => {
    const table = createProcessTable(source);
    const own = table.parseIdentity(lines[source]())!;
    expect(own.pid).toBe(pid);
    expect(await table.isAlive(own)).toBe(true);
    expect(await table.isAlive({ ...own, startedAt: `${own.startedAt}1` })).toBe(false);
    expect(await table.isAlive({ pid: 2 ** 30, startedAt: own.startedAt })).toBe(false);
  });
}

test(
  "without /proc, the start time does not depend on the variables of a task",
  { tags: ["ps"] },
  async () => {
    const script = `${READ_START_TIME.replace("/proc/", "/none/")}; echo $$ $waggle_start; read -r _`;
    const env = { TZ: "JST-9", PATH: "/none", LC_ALL: "de_DE.UTF-8", COLUMNS: "10" };
    const shell = spawn("/bin/sh", ["-c", script], { env });
    onTestFinished(() => void shell.stdin.end());
    const table = createProcessTable("ps");
    const line = String((await once(shell.stdout, "data"))[0]).trim();
    expect(await table.isAlive(table.parseIdentity(line)!)).toBe(true);
  },
);

test("a name with spaces and brackets does not shift the fields", () => {
  const rest = Array.from({ length: 30 }, (_, index) => String(index + 4)).join(" ");
  const identity = createProcessTable("proc").parseIdentity(`7 7 (a) b) (c) S ${rest}`);
  expect(identity).toEqual({ pid: 7, startedAt: "22" });
});

test.each(["", "7", "x y", "0 1 (sh) S", "1 1 (init) S 2", "-5 1 (sh) S", "7 7 (sh) S 1 2"])(
  "no identity: %s",
  (line) => {
    expect(createProcessTable("proc").parseIdentity(line)).toBeUndefined();
  },
);
