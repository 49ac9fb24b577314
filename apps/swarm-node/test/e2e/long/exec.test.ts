// @module-tag docker
import { randomBytes } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type CommandResult,
  createDocker,
  type Docker,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  NODE_USER,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const [, ...PROGRAM] = swarmNodeProgram();

let swarm: TestSwarm;
let docker: Docker;
let socketPath: string;
/** Of the only task, which runs on the worker. */
let taskId: string;

const withInput = (input: string): Docker =>
  createDocker({ directory: swarm.directory, socketPath, input });

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  ({ socketPath } = swarm.managers[0]!);
  docker = withInput("");
  await withInput("hunter2").run("secret", "create", "key", "-");
  const serviceId = await docker.run(
    ...["service", "create", "--detach", "--name", "web", "--constraint", "node.role==worker"],
    ...["--user", NODE_USER, "--secret", "key", "--env", "A=task", "process", "sleep", "1000"],
  );
  taskId = (await swarm.running(serviceId.trim(), 1))[0]!.ID;
});

afterAll(() => swarm.stop());

test("docker exec reaches a task on another node by each of its names", async () => {
  const script =
    'echo "$WAGGLE_TASK_ID $A $B $PWD"; cat "$WAGGLE_SECRETS_DIR/key"; cat >&2; exit 7';
  for (const name of ["web.1", taskId, taskId.slice(0, 12), `web.1.${taskId}`]) {
    const options = ["-i", "-e", "B=exec", "-w", "/"];
    expect(await withInput("input").result("exec", ...options, name, "sh", "-c", script)).toEqual({
      code: 7,
      stdout: `${taskId} task exec /\nhunter2`,
      stderr: "input",
    });
  }
  const format = "{{.ID}} {{.Slot}} {{.Status.State}} [{{.Status.Err}}]";
  expect(await docker.run("inspect", "-f", format, taskId)).toBe(`${taskId} 1 running []\n`);
});

test("large streams arrive whole, and a command need not read its input", async () => {
  const input = randomBytes(6_000_000).toString("hex");
  expect((await withInput(input).run("exec", "-i", "web.1", "cat")) === input).toBe(true);
  expect(await withInput(input).run("exec", "-i", "web.1", "head", "-c", "4")).toBe(
    input.slice(0, 4),
  );
});

test("errors name their cause", async () => {
  const failure = (code: number, text: string): object => ({
    code,
    stderr: expect.stringContaining(text) as string,
  });
  expect(await docker.result("exec", "web.2", "true")).toMatchObject(
    failure(1, "No such container: web.2"),
  );
  expect(await docker.result("exec", "web.1", "nosuch")).toMatchObject(
    failure(126, '"nosuch": executable file not found'),
  );
  expect(await docker.result("exec", "-d", "web.1", "nosuch")).toMatchObject(
    failure(1, "executable file not found"),
  );
  expect(await docker.result("cp", "web.1:/nosuch", "-")).toMatchObject(
    failure(1, "Could not find the file /nosuch"),
  );
});

test("a detached command runs on", async () => {
  const file = join(swarm.directory, "detached");
  await docker.run(
    "exec",
    "-d",
    "web.1",
    "sh",
    "-c",
    `until [ -e ${file} ]; do sleep 0.05; done; echo done >${file}`,
  );
  await writeFile(file, "");
  await expect.poll(() => readFile(file, "utf8")).toBe("done\n");
});

/**
 * Runs a client in a terminal. Its command changes the size of that terminal, and waits until its
 * own has followed.
 */
function inTerminal(command: string, target = "web.1"): Promise<CommandResult> {
  const inner = [
    'until [ "$(stty size)" = "30 100" ]; do sleep 0.05; done',
    // Again and again, because the client may not watch its terminal yet.
    'until [ "$(stty size | cut -d" " -f1)" = 40 ]; do stty -F $OUTER rows 40 cols $((100 + (n += 1))); sleep 0.2; done',
    "echo resized; exit 5",
  ].join("; ");
  const line = `stty rows 30 cols 100; exec ${command} -t -e OUTER=$(tty) ${target} sh -c '${inner}'`;
  const env = {
    ...{
      DOCKER_HOST: `unix://${socketPath}`,
      DOCKER_CONFIG: join(swarm.directory, "docker-config"),
    },
    ...{ WAGGLE_SOCKET: socketPath, SHELL: "/bin/sh" },
  };
  return startCommand("script", ["-qec", line, "/dev/null"], { env }).result;
}

test.each([
  ["docker", "docker exec"],
  ["swarm-node", `${swarmNodeProgram().join(" ")} exec`],
])(
  "%s gives a command a terminal that follows its own size",
  { tags: ["script"] },
  async (_name, command) => {
    expect(await inTerminal(command)).toMatchObject({
      code: 5,
      stdout: expect.stringContaining("resized") as string,
    });
  },
);

test.skipIf(process.platform !== "linux")(
  "a terminal is hung up when its client is killed",
  async () => {
    const client = docker.start("exec", "-t", "web.1", "sh", "-c", "echo $$; exec sleep 1000");
    await expect.poll(() => client.output()).toMatch(/\n$/);
    client.process.kill("SIGKILL");
    await client.result;
    const stat = `/proc/${client.output().trim()}/stat`;
    await expect.poll(() => readFile(stat, "utf8").catch(() => ") Z")).toContain(") Z");
  },
);

test("swarm-node exec passes streams, options and the exit code on", async () => {
  const args = [
    "exec",
    "--socket",
    socketPath,
    "-i",
    "-e",
    "A=b",
    "web.1",
    "sh",
    "-c",
    'echo "$A"; cat >&2; exit 7',
  ];
  const { result } = startCommand(process.execPath, [...PROGRAM, ...args], { input: "input" });
  expect(await result).toEqual({ code: 7, stdout: "b\n", stderr: "input" });
});

const once = (args: readonly string[], input = "") =>
  startCommand(process.execPath, [...PROGRAM, "once", "--socket", socketPath, ...args], { input })
    .result;

test("swarm-node once runs a process with the settings of its service, and leaves nothing", async () => {
  const input = randomBytes(3_000_000).toString("hex");
  const script = 'echo "$A $B $PWD $(cat "$WAGGLE_SECRETS_DIR/key")" >&2; cat; exit 7';
  const [copy, missing] = await Promise.all([
    once(["--rm", "-T", "-e", "B=once", "-w", "/", "web", "sh", "-c", script], input),
    once(["web", "no-such-program"]),
  ]);
  expect({ ...copy, stdout: copy.stdout === input }).toEqual({
    code: 7,
    stdout: true,
    stderr: "task once / hunter2\n",
  });
  expect(missing).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("executable file not found") as string,
  });
  expect(await docker.run("service", "ls", "--format", "{{.Name}}")).toBe("web\n");
});

test("swarm-node once gives a process a terminal", { tags: ["script"] }, async () => {
  expect(await inTerminal(`${swarmNodeProgram().join(" ")} once`, "web")).toMatchObject({
    code: 5,
    stdout: expect.stringContaining("resized") as string,
  });
});

test("docker cp copies files and folders in both directions", async () => {
  const at = (path: string): string => join(swarm.directory, path);
  const content = randomBytes(3_000_000);
  await mkdir(at("source/deep"), { recursive: true });
  await writeFile(at("source/deep/file"), content);
  await docker.run("cp", at("source"), `web.1:${at("copy")}`);
  await docker.run("cp", `${at("source")}/.`, `web.1:${at("copy/deep")}`);
  await docker.run("cp", `web.1:${at("copy")}`, at("back"));
  await docker.run("cp", `web.1:${at("copy/deep/deep")}/.`, at("back"));
  await docker.run("cp", `${taskId}:${at("copy/deep/file")}`, at("renamed"));
  for (const path of ["back/deep/file", "back/deep/deep/file", "back/file", "renamed"]) {
    expect((await readFile(at(path))).equals(content), path).toBe(true);
  }
  const damaged = await withInput("x".repeat(3_000_000)).result("cp", "-", `web.1:${at("copy")}`);
  expect(damaged).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("Invalid tar header") as string,
  });
});

test("a command is killed when its task ends", async () => {
  const client = docker.start("exec", "web.1", "sh", "-c", "echo running; sleep 1000");
  await expect.poll(() => client.output()).toBe("running\n");
  await docker.run("service", "scale", "--detach", "web=0");
  expect(await client.result).toMatchObject({ code: 137 });
});
