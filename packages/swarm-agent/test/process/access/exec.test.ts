import { existsSync } from "node:fs";
import { readFile, realpath } from "node:fs/promises";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import type { ContainerSpec } from "@waggle/swarm-state";
import { resultOf, run, shellCommand } from "../../support/access.ts";
import { testFolder } from "../../support/folder.ts";
import { isAlive, never, startTask, testExecutor } from "../../support/processes.ts";
import { testTask } from "../../support/tasks.ts";

const sleeper = { command: ["sleep", "1000"] };
const isLinux = process.platform === "linux";

async function open(container: Partial<ContainerSpec> = {}, signal = never) {
  const executor = await testExecutor();
  const controller = await startTask(executor, { ...sleeper, ...container });
  return { executor, controller, access: await controller.access!({ signal }) };
}

test("a command has the task's environment and folder, its own streams, and an exit code", async () => {
  const dir = await realpath(await testFolder());
  const { access } = await open({ dir, env: ["A={{.Service.Name}}", "B=task", "C=task"] });
  const script =
    'echo "$A $B ${C-unset} {{.Task.ID}}"; pwd; tr a-z A-Z </dev/stdin >/dev/stderr; exit 7';
  expect(await run(access, script, { env: ["B={{.Node.ID}}", "C"] }, "input")).toEqual({
    stdout: `web {{.Node.ID}} unset {{.Task.ID}}\n${dir}\n`,
    stderr: "INPUT",
    exitCode: 7,
  });
  expect(await run(access, "pwd; kill -9 $$", { dir: "/" })).toMatchObject({
    stdout: "/\n",
    exitCode: 137,
  });
});

test.each([
  [{ argv: ["nosuch"] }, "invalid-argument", 'exec: "nosuch": executable file not found in $PATH'],
  [
    { dir: "/nosuch" },
    "invalid-argument",
    'chdir to cwd ("/nosuch") failed: no such file or directory',
  ],
  [{ user: "nosuch" }, "invalid-argument", 'this node has no user "nosuch"'],
  [{ argv: ["echo", "\0"] }, "invalid-argument", "a command cannot contain a zero byte"],
  [
    { privileged: true },
    "unimplemented",
    "--privileged is not supported for a process: use --user root",
  ],
])("refuses %o", async (changes, code, message) => {
  const { access } = await open();
  await expect(run(access, "true", changes)).rejects.toMatchObject({ code, message });
});

test("a command waits while its output is not read, and loses none of it", async () => {
  const { access } = await open();
  const done = join(await testFolder(), "done");
  const command = shellCommand(`head -c 8000000 /dev/zero; touch ${done}`);
  const exec = await access.exec(command, Readable.from([]));
  let bytes = 0;
  for await (const { data } of exec.output) {
    if (bytes < 4_000_000) expect(existsSync(done)).toBe(false);
    bytes += data.length;
  }
  expect([bytes, await exec.exitCode()]).toEqual([8_000_000, 0]);
});

test("output that is read after the command has ended is complete", async () => {
  const { access } = await open();
  const exec = await access.exec(shellCommand("echo a; echo b >&2"), Readable.from([]));
  await exec.exitCode();
  expect(await resultOf(exec)).toEqual({ stdout: "a\n", stderr: "b\n", exitCode: 0 });
});

test("commands end with the task, also those of an earlier agent and what they left behind", async () => {
  const { executor, controller, access } = await open();
  const file = join(await testFolder(), "pid");
  const detached = shellCommand(`echo $$ >${file}; exec env -i sleep 1000`, {
    stdout: false,
    stderr: false,
  });
  await access.exec(detached, Readable.from([]));
  await expect.poll(() => readFile(file, "utf8")).toMatch(/\n$/);
  const pids = [Number(await readFile(file, "utf8"))];
  // It keeps the streams open, which must not delay the result forever.
  if (isLinux) pids.push(Number((await run(access, "sleep 1000 & echo $!")).stdout));
  await controller.release();
  expect(pids.every(isAlive)).toBe(true);
  const next = await executor.controller(testTask({}, sleeper));
  onTestFinished(() => next.release());
  await next.shutdown({ signal: never });
  await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  await expect(run(access, "true")).rejects.toMatchObject({ code: "not-running" });
});

describe.skipIf(!isLinux)("a terminal", { tags: ["script"] }, () => {
  test("has a size that can change, and passes Ctrl-C on", async () => {
    const { access } = await open({ env: ["SHELL=/bin/false"] });
    const input = new PassThrough();
    const script = 'echo "$TERM $SHELL it\'s $(stty size)"; read line; stty size; exec cat';
    const size = { rows: 30, columns: 100 };
    const exec = await access.exec(shellCommand(script, { tty: true, stdin: true, size }), input);
    const result = await resultOf(exec, async (stdout) => {
      if (stdout.endsWith("30 100\r\n")) {
        await exec.resize({ rows: 40, columns: 120 });
        input.write("typed\n");
      }
      if (stdout.endsWith("40 120\r\n")) input.write("\x03");
    });
    expect(result.stdout).toMatch(/^xterm \/bin\/false it's 30 100\r\ntyped\r\n40 120\r\n/);
    expect(result.exitCode).toBe(130);
  });

  test("is hung up when the client disconnects", async () => {
    const client = new AbortController();
    const { access } = await open({}, client.signal);
    const command = shellCommand("echo $$; exec sleep 1000", { tty: true });
    const exec = await access.exec(command, Readable.from([]));
    let pid = 0;
    const result = resultOf(exec, (stdout) => {
      pid = Number(stdout);
      if (stdout.endsWith("\n")) client.abort();
    });
    await expect(result).rejects.toThrow("aborted");
    await expect.poll(() => isAlive(pid)).toBe(false);
  });
});
