import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type CommandResult,
  type LocalNode,
  type RunningCommand,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeJson, TaskJson } from "@waggle/client";
import { isDataDirectoryLocked } from "@waggle/node/internal/host";
import { z } from "zod";
import { runInProcess as on, tryInProcess } from "../command-in-process.ts";

const [NODE, ...PROGRAM] = swarmNodeProgram();

const REFUSED = 1;
const WRONG_USAGE = 2;
const NO_NODE = 3;

let swarm: TestSwarm;
let manager: LocalNode;
let worker: LocalNode;
/** Has no swarm at the start of every test. */
let newcomer: LocalNode;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  manager = swarm.managers[0]!;
  worker = swarm.workers[0]!;
  newcomer = await swarm.startNode("newcomer");
});

afterAll(() => swarm.stop());

function startCli(args: readonly string[], env: Record<string, string> = {}): RunningCommand {
  const clean = { WAGGLE_SOCKET: undefined, WAGGLE_DATA_DIR: undefined, ...env };
  return startCommand(NODE, [...PROGRAM, ...args], {
    env: clean,
  });
}

function cli(...args: string[]): Promise<CommandResult> {
  return startCli(args).result;
}

/** Runs a command on a node. It must be refused. Returns the reason. */
async function refusedOn(node: LocalNode, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await tryInProcess(node, args);
  expect({ code, stdout }).toEqual({ code: REFUSED, stdout: "" });
  expect(stderr).toMatch(/^swarm-node: \S/);
  return stderr;
}

async function jsonOn<T>(node: LocalNode, schema: z.ZodType<T>, ...args: string[]): Promise<T> {
  return schema.parse(JSON.parse(await on(node, ...args, "--format", "json")));
}

async function stateOf(node: LocalNode): Promise<string> {
  return (await node.client.info()).Swarm.LocalNodeState;
}

describe("usage", () => {
  test("help goes to stdout, errors to stderr", async () => {
    const help = await cli("service", "create", "--help");
    expect(help).toMatchObject({ code: 0, stderr: "" });
    expect(help.stdout).toContain("--replicas <number>");
    // The parser finds one of the errors, the command the other.
    for (const args of [["dance"], ["service", "scale", "web"]]) {
      const { code, stdout, stderr } = await cli("--socket=/nonexistent/docker.sock", ...args);
      expect({ args, code, stdout }).toEqual({ args, code: WRONG_USAGE, stdout: "" });
      expect(stderr, args.join(" ")).toMatch(/^error: \S/);
    }
  });

  test("without a running node, commands fail with exit code 3", async () => {
    const { code, stdout, stderr } = await cli("info", "--data-dir", "/nonexistent");
    expect({ code, stdout }).toEqual({ code: NO_NODE, stdout: "" });
    expect(stderr).toMatch(/no node answers at \/nonexistent\/docker\.sock .*swarm-node run/);
  });

  test("the socket and the data directory can be given in several ways", async () => {
    const id = await swarm.nodeIdOf(manager);
    const { socketPath, dataDirectory } = manager;
    const results = await Promise.all([
      cli("--socket", socketPath, "info"),
      cli("info", `--socket=${socketPath}`),
      cli("--data-dir", dataDirectory, "info"),
      startCli(["info"], { WAGGLE_DATA_DIR: dataDirectory }).result,
      startCli(["info"], { WAGGLE_SOCKET: socketPath, WAGGLE_DATA_DIR: "/nonexistent" }).result,
    ]);
    for (const { code, stdout } of results) {
      expect(code).toBe(0);
      expect(stdout).toContain(`Node:      ${id}\n`);
    }
  });
});

describe("node", () => {
  test("ls, inspect, ps and update", async () => {
    const managerId = await swarm.nodeIdOf(manager);
    const workerId = await swarm.nodeIdOf(worker);
    const table = await on(manager, "node", "ls");
    expect(table).toMatch(/^ID\s+HOSTNAME\s+STATUS\s+AVAILABILITY\s+MANAGER\s+ADDRESS\s+VERSION\n/);
    expect(table).toMatch(new RegExp(`^${workerId} .* \\d+\\.\\d+\\.\\d+$`, "m"));
    expect(table).toMatch(new RegExp(`${managerId} \\*\\s+.*ready\\s+active\\s+leader`));
    expect(table).toMatch(new RegExp(`${workerId}\\s+.*ready\\s+active\\s`));
    const nodes = await jsonOn(manager, z.array(z.custom<NodeJson>()), "node", "ls");
    expect(nodes.map((node) => node.ID).sort()).toEqual([managerId, workerId].sort());
    const [self] = z
      .array(z.custom<NodeJson>())
      .parse(JSON.parse(await on(manager, "node", "inspect", "self")));
    expect(self!.ID).toBe(managerId);
    expect(await on(manager, "node", "ps")).toMatch(/^ID\s+NAME/);

    await on(manager, "node", "update", workerId, "--label-add", "zone=a", "--label-add", "x=y=z");
    await on(manager, "node", "update", workerId, "--label-rm", "zone", "--availability", "pause");
    const [changed] = z
      .array(z.custom<NodeJson>())
      .parse(JSON.parse(await on(manager, "node", "inspect", workerId)));
    expect(changed!.Spec).toMatchObject({ Labels: { x: "y=z" }, Availability: "pause" });
    await on(manager, "node", "update", workerId, "--label-rm", "x", "--availability", "active");
  });

  test("impossible changes are refused with a reason", async () => {
    const workerId = await swarm.nodeIdOf(worker);
    const unknown = await cli("--socket", manager.socketPath, "node", "inspect", "nobody");
    expect(unknown).toMatchObject({ code: REFUSED, stdout: "" });
    expect(unknown.stderr).toMatch(/^swarm-node: \S/);
    expect(unknown.stderr).toContain("nobody not found");
    expect(await refusedOn(manager, "node", "rm", workerId)).toMatch(/is not down/);
    expect(await refusedOn(worker, "node", "ls")).toMatch(/not a swarm manager/);
    expect(await refusedOn(newcomer, "node", "ls")).toMatch(/not a swarm manager/);
  });
});

/** Prints the number of its replica, then nothing. */
const TALKER = [
  process.execPath,
  "-e",
  `console.log("hello from " + process.env.WAGGLE_TASK_SLOT);
   console.error("a complaint");
   setInterval(() => {}, 1e6);`,
] as const;

describe("service", () => {
  let web: string;

  test("create waits until the tasks run", async () => {
    const created = await startCli(
      ["service", "create", "--name=web", "--replicas=2", "--env=A=1", "process", ...TALKER],
      { WAGGLE_SOCKET: manager.socketPath },
    ).result;
    expect(created).toMatchObject({ code: 0 });
    expect(created.stdout).toMatch(/^[0-9a-z]{25}\n$/);
    expect(created.stderr).toMatch(/2 of 2 tasks running\nservice converged\n$/);
    web = created.stdout.trim();
    const again = await refusedOn(manager, "service", "create", "--name=web", "process", "true");
    expect(again).toMatch(/name conflicts/);
  });

  test("ls, ps and inspect", async () => {
    expect(await on(manager, "service", "ls")).toMatch(/ web\s+replicated\s+2\/2\s+process/);
    const [listed] = await jsonOn(manager, z.array(z.unknown()), "service", "ls");
    expect(listed).toMatchObject({ ID: web, Spec: { Name: "web" } });
    expect(await on(manager, "service", "ps", "web")).toMatch(
      /web\.1\s.*\srunning\s+running \d+ seconds? ago\n[^]*web\.2\s/,
    );
    const tasks = await jsonOn(manager, z.array(z.custom<TaskJson>()), "service", "ps", "web");
    expect(tasks.map((task) => task.Status.State)).toEqual(["running", "running"]);
    expect(await on(manager, "service", "inspect", web.slice(0, 8))).toContain(`"ID": "${web}"`);
    expect(await refusedOn(manager, "service", "inspect", "bew")).toContain("bew not found");
  });

  test("logs: all lines, the last lines, and new lines", async () => {
    const logs = await waitUntil("what both tasks say at their start", async () => {
      const all = await tryInProcess(manager, ["service", "logs", "web"]);
      return all.stdout.split("\n").length > 2 && all.stderr.split("\n").length > 2
        ? all
        : undefined;
    });
    expect(logs.stdout).toMatch(/^web\.1\.\w{12}@\S+ \| hello from 1$/m);
    expect(logs.stdout).toMatch(/^web\.2\.\w{12}@\S+ \| hello from 2$/m);
    expect(logs.stderr).toMatch(/^(web\.\S+ \| a complaint\n){2}$/);
    // The last lines can be of either stream.
    const tail = ["service", "logs", "--tail=2", "--timestamps", "web"];
    const { code, stdout, stderr } = await cli("--socket", manager.socketPath, ...tail);
    const timed = (stdout + stderr).trim().split("\n");
    expect({ code, lines: timed.length }).toEqual({ code: 0, lines: 2 });
    for (const line of timed) expect(line).toMatch(/^\d{4}-\d\d-\d\dT[\d:.]+Z web\.\S+ \| /);

    const follow = startCli(["service", "logs", "-f", "web"], {
      WAGGLE_SOCKET: manager.socketPath,
    });
    await waitUntil("the lines that were there", () =>
      follow.output().split("\n").length > 2 ? true : undefined,
    );
    await on(manager, "service", "scale", "-d", "web=3");
    await waitUntil("the line of the new task", () =>
      follow.output().includes("hello from 3") ? true : undefined,
    );
    follow.process.kill("SIGINT");
    expect(await follow.result).toMatchObject({ code: 0 });
    expect(await refusedOn(manager, "service", "logs", "bew")).toContain("bew");
  });

  test("update: new labels restart no tasks, a new environment replaces them", async () => {
    await on(manager, "service", "scale", "-d", "web=3");
    const before = await swarm.running(web, 3);
    await on(manager, "service", "update", "-d", "--label", "team=blue", "--replicas=2", "web");
    const relabelled = await swarm.running(web, 2);
    for (const { ID: id } of relabelled) expect(before.some((task) => task.ID === id)).toBe(true);
    await on(manager, "service", "update", "-d", "--env", "B=2", "--env", "A=3", "web");
    await waitUntil("both tasks to be replaced", async () => {
      const tasks = await swarm.running(web, 2);
      const old = tasks.some(({ ID: id }) => relabelled.some((task) => task.ID === id));
      return old ? undefined : true;
    });
    const renewed = await swarm.service(web);
    expect(renewed.Spec.Labels).toEqual({ team: "blue" });
    expect(renewed.Spec.TaskTemplate.ContainerSpec.Env).toEqual(["A=3", "B=2"]);
  });

  test("Ctrl-C stops waiting, and does not change the service", async () => {
    const waiting = startCli(
      [
        "service",
        "create",
        "--name=nowhere",
        "--constraint=node.labels.moon==full",
        "process",
        "x",
      ],
      { WAGGLE_SOCKET: manager.socketPath },
    );
    await waitUntil("its progress", () => (waiting.errors() === "" ? undefined : true));
    waiting.process.kill("SIGINT");
    const ended = await waiting.result;
    expect(ended.code).toBe(0);
    expect(ended.stderr).toMatch(/0 of 1 tasks running[^]*stopped waiting/);
    expect(await on(manager, "service", "ls")).toMatch(/ nowhere\s+replicated\s+0\/1\s/);
  });

  test("rm removes services, and fails for unknown ones", async () => {
    expect(await on(manager, "service", "rm", "web", "nowhere")).toBe("web\nnowhere\n");
    expect(await jsonOn(manager, z.array(z.unknown()), "service", "ls")).toEqual([]);
    expect(await refusedOn(manager, "service", "rm", "web")).toContain("web not found");
  });
});

test("service rebalance shows the moves, and makes them", async () => {
  await on(manager, "node", "update", "--availability=drain", worker.name);
  const id = await swarm.createService("uneven", 2);
  await swarm.running(id, 2);
  await on(manager, "node", "update", "--availability=active", worker.name);
  expect(await on(manager, "service", "rebalance", "--dry-run")).toMatch(
    /^TASK +FROM +TO +REASON\nuneven\.\d +manager-1 +worker-1 +manager-1 has 2 tasks of the service.*\n$/,
  );
  await on(manager, "service", "rebalance", "uneven");
  expect(await on(manager, "service", "rebalance")).toMatch(/No task would be better placed/);
  await on(manager, "service", "rm", "uneven");
});

describe("membership", () => {
  const address = async (): Promise<string> =>
    (await manager.client.info()).Swarm.RemoteManagers![0]!.Addr;

  test("join as a worker, leave, and node rm", async () => {
    const shown = await on(manager, "join-token", "worker");
    const line = /swarm-node (join --token \S+ \S+)\n/.exec(shown)!;
    const joined = await on(newcomer, ...line[1]!.split(" "));
    const id = /^This node \((\w+)\) joined the swarm as a worker\.\n$/.exec(joined)![1]!;
    expect(await refusedOn(newcomer, ...line[1]!.split(" "))).toMatch(/already part of a swarm/);
    expect(await on(newcomer, "info")).toMatch(/State:\s+active\nNode:\s+\w+\nRole:\s+worker\n/);
    expect(await on(newcomer, "leave")).toBe("Node left the swarm.\n");
    expect(await refusedOn(newcomer, "leave")).toMatch(/not part of a swarm/);
    await waitUntil("the node that left to be removable", async () => {
      const { code } = await tryInProcess(manager, ["node", "rm", id]);
      return code === 0 ? true : undefined;
    });
    expect(await on(manager, "node", "ls")).not.toContain(id);
  });

  test("invalid tokens are refused", async () => {
    const where = await address();
    const join = (token: string): Promise<string> =>
      refusedOn(newcomer, "join", "--token", token, where);
    const old = (await on(manager, "join-token", "worker", "-q")).trim();
    const asManager = (await on(manager, "join-token", "manager", "-q")).trim();
    const rotated = (await on(manager, "join-token", "worker", "-q", "--rotate")).trim();
    expect(rotated).not.toBe(old);
    expect((await on(manager, "join-token", "manager", "-q")).trim()).toBe(asManager);
    expect(await join(old)).toMatch(/invalid join token: \S+ did not accept it/);
    expect(await join("WGTKN-1-nonsense")).toMatch(/token/);
    expect(await join("SWMTKN-1-of-another-orchestrator")).toMatch(/token/);
    const nobody = ["join", "--token", rotated, "127.0.0.1:1"];
    expect(await refusedOn(newcomer, ...nobody)).toMatch(/no manager answers at 127\.0\.0\.1:1/);
    const nowhere = ["join", "--token", rotated, "not an address"];
    expect(await refusedOn(newcomer, ...nowhere)).toMatch(
      /invalid address of a manager "not an address"/,
    );
    expect(await stateOf(newcomer)).toBe("inactive");
    expect(await on(newcomer, "info")).toBe("State:     inactive\n");
  });

  test("init with options; the only node leaves with --force", async () => {
    const made = await jsonOn(
      newcomer,
      z.object({
        nodeId: z.string(),
        address: z.string(),
        tokens: z.object({ worker: z.string(), manager: z.string() }),
      }),
      ...["init", "--availability", "drain"],
    );
    const token = await jsonOn(
      newcomer,
      z.object({ role: z.literal("worker"), token: z.string(), managers: z.array(z.string()) }),
      ...["join-token", "worker"],
    );
    expect(token).toEqual({
      role: "worker",
      token: made.tokens.worker,
      managers: [made.address],
    });
    const [self] = await jsonOn(newcomer, z.array(z.custom<NodeJson>()), "node", "ls");
    expect(self).toMatchObject({ ID: made.nodeId, Spec: { Availability: "drain" } });
    expect(await refusedOn(newcomer, "init")).toMatch(/already part of a swarm/);
    expect(await refusedOn(newcomer, "leave")).toMatch(/erases all current state.*--force/);
    // A token of another swarm is not valid in this one.
    const other = ["join", "--token", made.tokens.worker, await address()];
    await on(newcomer, "leave", "--force");
    expect(await refusedOn(newcomer, ...other)).toMatch(/invalid join token/);
  });
});

describe("run", () => {
  const untilStarting = (directory: string): Promise<true> =>
    waitUntil("the start", async () => (await isDataDirectoryLocked(directory)) || undefined);

  test("a second node on the same data directory is refused", async () => {
    const same = await cli(
      "run",
      "--data-dir",
      newcomer.dataDirectory,
      "--listen-addr=127.0.0.1:0",
    );
    expect(same).toMatchObject({ code: REFUSED, stdout: "" });
    expect(same.stderr).toMatch(/another node listens on .*docker\.sock/);
    for (const node of [newcomer, worker, manager]) {
      const socket = join(swarm.directory, "second.sock");
      const { code, stdout, stderr } = await cli(
        ...["run", "--data-dir", node.dataDirectory, "--socket", socket],
        ...["--listen-addr=127.0.0.1:0", "--log-level=silent"],
      );
      expect({ code, stdout }).toEqual({ code: REFUSED, stdout: "" });
      expect(stderr).toMatch(/data directory .* is in use by another node/);
      await node.client.info();
    }
  });

  test("an election timeout is used, and refused outside its range", async () => {
    // From WAGGLE_ELECTION_TIMEOUT.
    expect((await manager.client.info()).Swarm.Raft?.ElectionTimeoutMs).toBe(1_500);
    const run = await cli("run", "--data-dir", swarm.directory, "--election-timeout=3s");
    expect(run.stderr).toContain("It must be from 500ms to 2s.");
  });

  test("if the port is in use, the error says what to do", async () => {
    const { RemoteManagers: peers } = (await manager.client.info()).Swarm;
    const directory = join(swarm.directory, "third");
    const run = await cli("run", "--data-dir", directory, "--listen-addr", peers![0]!.Addr);
    expect(run).toMatchObject({ code: REFUSED, stdout: "" });
    expect(run.stderr).toMatch(
      /cannot listen on .*: port \d+ is in use\. Choose another --listen-addr/,
    );
  });

  test("if the socket cannot be created, the node exits", async () => {
    await worker.stop();
    const file = join(worker.dataDirectory, "identity.json");
    const run = await cli(
      ...["run", "--data-dir", worker.dataDirectory, "--socket", join(file, "docker.sock")],
      ...["--log-level=silent"],
    );
    expect(run).toMatchObject({ code: REFUSED, stdout: "" });
    expect(run.stderr).toContain(file);
    await worker.start();
    expect(await stateOf(worker)).toBe("active");
  });

  test("a start that hangs can be stopped", async () => {
    const directory = join(swarm.directory, "hangs");
    await mkdir(directory);
    // Opening this file blocks until another process writes to it.
    await startCommand("mkfifo", [join(directory, "identity.json")]).result;
    const run = startCli(["run", "--data-dir", directory, "--log-level=silent"]);
    await untilStarting(directory);
    run.process.kill("SIGTERM");
    const { stderr } = await run.result;
    expect(run.process.signalCode).toBe("SIGKILL");
    expect(stderr).toMatch(/the start hangs/);
  });

  test("init waits for a node that is starting", async () => {
    const directory = join(swarm.directory, "together");
    const options = ["--data-dir", directory];
    const run = startCli(["run", ...options, "--listen-addr=127.0.0.1:0", "--log-level=silent"]);
    // Before this, a command waits only a second or two.
    await untilStarting(directory);
    const init = await cli("init", ...options);
    run.process.kill("SIGTERM");
    expect(init).toMatchObject({ code: 0 });
    expect(await run.result).toMatchObject({ code: 0 });
  });

  test("a damaged identity file is refused and not changed", async () => {
    await worker.stop();
    const file = join(worker.dataDirectory, "identity.json");
    const sound = await readFile(file, "utf8");
    const damaged = sound.slice(0, sound.length / 2);
    await writeFile(file, damaged);
    await expect(worker.start()).rejects.toThrow(/identity\.json is damaged/);
    expect(await readFile(file, "utf8")).toBe(damaged);
    const run = await cli("run", "--data-dir", worker.dataDirectory);
    expect(run).toMatchObject({ code: REFUSED, stdout: "" });
    expect(run.stderr).toMatch(/Nothing was changed\. Restore the file from a backup/);
    await writeFile(file, sound);
    await worker.start();
    expect(await stateOf(worker)).toBe("active");
  });
});
