import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { mkdtemp, readdir, rm, symlink } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createClient } from "@waggle/client";
import {
  type RunningCommand,
  startCommand,
  swarmNodeProgram,
  untilAnswers,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isOnPath } from "../../../src/demo/instructions.ts";

/** Contains the demo's files. Its path also identifies the demo's processes. */
let temporary: string;
let demo: RunningCommand;

beforeEach(async () => {
  temporary = await mkdtemp(join(tmpdir(), "waggle-demo-test-"));
});

function start(launcher: readonly string[] = [], flags: readonly string[] = []): void {
  const command = ["demo", "--directory", temporary, "--port", "0", "--no-overlay"];
  const [file, ...args] = [...launcher, ...swarmNodeProgram(), ...command, ...flags];
  demo = startCommand(file!, args, { env: { TMPDIR: temporary }, timeoutMs: 120_000 });
}

afterEach(async () => {
  demo.process.kill("SIGKILL");
  await demo.result;
  for (const { pid } of processesLeft()) killIfThere(pid);
  await rm(temporary, { recursive: true, force: true });
});

function killIfThere(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has ended in the meantime.
  }
}

interface ProcessLeft {
  readonly pid: number;
  readonly command: string;
}

/**
 * Returns all processes with the demo's directory in their environment, arguments or working
 * directory.
 */
function processesLeft(): ProcessLeft[] {
  const left: ProcessLeft[] = [];
  for (const entry of readdirSync("/proc")) {
    if (!/^\d+$/.test(entry)) continue;
    try {
      const command = readFileSync(`/proc/${entry}/cmdline`, "latin1").replaceAll("\0", " ");
      const environment = readFileSync(`/proc/${entry}/environ`, "latin1");
      const known = command + environment + readlinkSync(`/proc/${entry}/cwd`);
      if (known.includes(temporary)) left.push({ pid: Number(entry), command });
    } catch {
      // It has ended in the meantime.
    }
  }
  return left;
}

async function untilRunning(): Promise<void> {
  await waitUntil(
    "the demo to say how to drive it",
    () => (demo.output().includes("Press Ctrl-C here to stop everything") ? true : undefined),
    { describe: () => Promise.resolve(demo.output()) },
  );
}

async function untilNothingIsLeft(): Promise<void> {
  const left = async (): Promise<unknown[]> => [
    ...processesLeft(),
    ...(await readdir(temporary)).filter((name) => name.startsWith("run-")),
  ];
  await waitUntil(
    "all processes and files of the demo to be gone",
    async () => ((await left()).length === 0 ? true : undefined),
    { describe: async () => JSON.stringify(await left()) },
  );
}

/** The URL of the sample service. */
function url(): string {
  return /^ {4}curl (http:\S+)$/m.exec(demo.output())![1]!;
}

async function answer(): Promise<string> {
  return (await fetch(url(), { headers: { connection: "close" } })).text();
}

/** The replicas answer in turn. */
async function untilAllReplicasAnswer(): Promise<void> {
  const slotOf = async (): Promise<string> =>
    /^Visit \d+\nAnswered by replica (\d)$/m.exec(await answer())?.[1] ?? "";
  await untilAnswers(slotOf, ["1", "2", "3"]);
}

/** The node that has the sample service's port. All others have reported it as taken. */
function nodeWithPort(): Promise<string> {
  const find = async (): Promise<string | undefined> => {
    const run = join(
      temporary,
      (await readdir(temporary)).find((name) => name.startsWith("run-"))!,
    );
    const logs = (await readdir(run)).filter((name) => /^(manager|worker)-\d\.log$/.test(name));
    const quiet = logs.filter(
      (log) =>
        !readFileSync(join(run, log), "utf8").includes(`cannot open port ${new URL(url()).port}/`),
    );
    return quiet.length === 1 ? quiet[0]!.replace(".log", "") : undefined;
  };
  return waitUntil("all nodes to try the port", find);
}

/** Kills the node as users do, with the process id that the demo printed. */
function killNode(name: string): void {
  const pid = new RegExp(`${name} joined the swarm \\(process (\\d+)\\)`).exec(demo.output())![1];
  process.kill(Number(pid), "SIGKILL");
}

test("the demo survives the loss of its leader and a worker, and leaves no processes or files", async () => {
  start();
  await untilRunning();
  expect(demo.output()).toMatch(/^Dashboard: http:\/\/127\.0\.0\.1:\d+\/#token=\w{32}$/m);
  await untilAllReplicasAnswer();
  const [, root, route] = /^ {4}curl --cacert (\S+) (https:\/\/localhost:\S+)$/m.exec(
    demo.output(),
  )!;
  const [response] = (await once(
    get(route!, { ca: readFileSync(root!), family: 4, agent: false }),
    "response",
  )) as [IncomingMessage];
  expect(await text(response)).toMatch(/^Visit \d+$/m);
  // At least five nodes, four tasks and the demo itself.
  expect(processesLeft().length).toBeGreaterThanOrEqual(10);

  const socket = join(temporary, "docker.sock");
  const variable = isOnPath("docker") ? "DOCKER_HOST=unix://" : "WAGGLE_SOCKET=";
  expect(demo.output()).toContain(`export ${variable}${socket}\n`);
  const [, leader] = /^node (\S+) .*manager leader/m.exec(demo.output())!;
  const [, worker] = /^node (\S+) .* worker/m.exec(demo.output())!;
  expect(demo.output()).toMatch(/^ {4}kill -9 \d+$/m);
  killNode(leader!);
  killNode(worker!);
  const client = createClient({ socketPath: socket });
  const services = await waitUntil("another manager to answer", () => client.services.list());
  client.close();
  expect(services.map((service) => service.Spec.Name).sort()).toEqual([
    "visits_counter",
    "visits_web",
  ]);

  demo.process.kill("SIGINT");
  const { code, stdout, stderr } = await demo.result;
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(stdout).toMatch(/stopped all nodes and tasks, and deleted their files\n$/);
  expect(processesLeft()).toEqual([]);
  expect(await readdir(temporary)).toEqual([]);
});

test("the tour shows the election, the suspicion, the verdict and the moved task", async () => {
  start([], ["--tour"]);
  const { code, stdout, stderr } = await demo.result;
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const [, worker = ""] = /tour: killing a worker, (\S+)/.exec(stdout)!;
  const events = [
    "raft: manager-\\d won the election for term \\d+",
    `gossip: \\S+ suspects ${worker}`,
    `gossip: \\S+ declared ${worker} dead`,
    `leader: marked ${worker} as down`,
    `task: \\S+ moved from ${worker} to`,
    "tour: passed",
  ];
  for (const event of events) expect(stdout).toMatch(new RegExp(`^\\[ *[\\d.]+ s] ${event}`, "m"));
  expect(stdout).toMatch(/^raft manager-\d: follower, term \d+, applied index \d+$/m);
  expect(stdout).toContain(`\ngossip ${worker}: dead\n`);
  expect(processesLeft()).toEqual([]);
});

test("the demo stops if the npm that started it is killed", async () => {
  // Looks like npm, because it has the same name.
  const npm = join(temporary, "npm");
  await symlink("/bin/sh", npm);
  start([npm, "-c", '"$@"; exit', "npm"]);
  await waitUntil("the first node", () => (demo.output().includes("node") ? true : undefined));
  demo.process.kill("SIGKILL");
  const { stdout, stderr } = await demo.result;
  expect(stderr).toBe("");
  expect(stdout).not.toContain("Press Ctrl-C here to stop everything");
  expect(stdout).toMatch(/stopped all nodes and tasks, and deleted their files\n$/);
  await untilNothingIsLeft();
});

test("the URL survives the node that serves it, and nothing is left if the demo is killed too", async () => {
  start();
  await untilRunning();
  const tasks = (): number[] =>
    processesLeft().flatMap(({ pid, command }) => (command.includes("web.mjs") ? [pid] : []));
  const before = tasks();
  killNode(await nodeWithPort());
  await untilAllReplicasAnswer();
  // Tasks outlive their nodes.
  expect(tasks()).toEqual(expect.arrayContaining(before));
  demo.process.kill("SIGKILL");
  await demo.result;
  await untilNothingIsLeft();
  await expect(answer()).rejects.toThrow();
});
