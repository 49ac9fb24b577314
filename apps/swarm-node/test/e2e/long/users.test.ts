import { once } from "node:events";
import { mkdir, readFile, stat, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import {
  type LocalNode,
  type RunningCommand,
  SLEEPER,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { swarmNode } from "../swarm-node-command.ts";

type CommandOptions = NonNullable<Parameters<typeof startCommand>[2]>;

const FLAGS = ["--engine=none", "--user-addr=0", "--dashboard-addr=0", "--dashboard-https-addr=0"];

let swarm: TestSwarm;
let first: LocalNode;
let folder: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 0, flags: FLAGS, logLevel: "info" });
  first = swarm.managers[0]!;
  folder = join(swarm.directory, "laptop");
  await mkdir(folder);
});
afterAll(() => swarm.stop());

/** Starts a command on the user's machine. */
function start(args: readonly string[], options: CommandOptions = {}): RunningCommand {
  const [command, ...program] = swarmNodeProgram();
  const env = { XDG_CONFIG_HOME: folder, XDG_CACHE_HOME: folder, ...options.env };
  return startCommand(command, [...program, ...args], { cwd: folder, ...options, env });
}

async function run(args: readonly string[], options?: CommandOptions): Promise<string> {
  const { code, stdout, stderr } = await start(args, options).result;
  expect(code, `${args[0]!}: ${stdout}${stderr}`).toBe(0);
  return stdout;
}

const keyFile = (context: string, name: string): string =>
  join(folder, "waggle", "keys", context, name);

async function storedManagers(context: string): Promise<string[]> {
  const json = await readFile(join(folder, "waggle", "contexts.json"), "utf8");
  return (JSON.parse(json) as { contexts: Record<string, string[]> }).contexts[context]!;
}

/** Sends a request as a browser that trusts the authority for users. */
async function browse(link: string, method: string, path: string): Promise<IncomingMessage> {
  const [origin, token] = link.trim().split("/#token=") as [string, string];
  const ca = await readFile(keyFile("ci", "ca.pem"));
  const headers = { Authorization: `Bearer ${token}` };
  const sent = request(origin + path, { ca, method, headers, agent: false }).end();
  return ((await once(sent, "response")) as [IncomingMessage])[0];
}

test("an invitation makes one context, with a key that only its user can read", async () => {
  expect((await first.client.users.whoAmI()).Managers).toEqual([]);
  const invitation = await swarmNode(first, "user", "add", "ci", "--role=deploy", "--stack=shop");
  expect(await run(["context", "add", "ci", "-"], { input: invitation })).toContain(
    "You are ci (role deploy: shop).",
  );
  expect(await storedManagers("ci")).toHaveLength(3);
  expect((await stat(keyFile("ci", "key.pem"))).mode & 0o777).toBe(0o600);
  const again = await start(["context", "add", "other", invitation.trim()]).result;
  expect(again).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("already used") as string,
  });
});

test("a context in a variable needs no files, and has the user's role", async () => {
  const exported = await run(["context", "export", "ci"]);
  const env = { WAGGLE_CREDENTIALS: exported, XDG_CONFIG_HOME: join(folder, "empty") };
  expect(await run(["whoami"], { env })).toBe("ci (role deploy: shop)\n");
  expect((await start(["user", "ls"], { env }).result).stderr).toContain("has the role deploy");
  expect(await start(["join-token", "worker"], { env }).result).toMatchObject({
    code: 1,
    stdout: "",
  });
});

test("the docker command line uses the context", { tags: ["docker"] }, async () => {
  const script = `${await run(["context", "docker", "ci"])} docker --context ci node ls --quiet`;
  const env = { DOCKER_CONFIG: join(folder, "docker"), DOCKER_HOST: "" };
  const { stdout, stderr } = await startCommand("sh", ["-ec", script], { env }).result;
  expect(stdout, stderr).toContain(await swarm.nodeIdOf(first));
});

test("an administrator deploys a folder, and runs a command with input", async () => {
  const { Invitation } = await first.client.users.create({ Name: "ada", Role: "admin" });
  await run(["context", "add", "ada"], { env: { WAGGLE_INVITATION: Invitation } });
  await mkdir(join(folder, "app"));
  await writeFile(join(folder, "app", "hello.txt"), "uploaded\n");
  const web = { image: "process", build: "app", command: SLEEPER, environment: { KEY: "secret" } };
  await writeFile(
    join(folder, "compose.yaml"),
    JSON.stringify({ name: "blog", services: { web } }),
  );
  await run(["deploy", "--yes"]);
  const output = await run(["exec", "-i", "blog_web.1", "cat", "hello.txt", "-"], {
    input: "typed",
  });
  expect(output).toBe("uploaded\ntyped");
});

test("the dashboard has the rights of the link's user, until the user loses one", async () => {
  const link = await run(["--context=ci", "dashboard"]);
  const { ID } = await first.client.services.inspect("blog_web");
  /** Follows the live stream until it has the state and the recent events. */
  const watch = async () => {
    const live = await browse(link, "GET", "/live");
    let messages = "";
    live.on("data", (chunk) => (messages += String(chunk))).on("error", () => undefined);
    await expect.poll(() => messages).toContain('"changes"');
    return { live, messages };
  };
  const own = await watch();
  expect(own.messages).toContain('"caller":{"name":"ci","role":"deploy","stacks":["shop"]}');
  expect((await browse(link, "GET", `/api/services/${ID}`)).statusCode).toBe(404);
  const pages = ["/risks", `/history/${ID}`, `/storage/${ID}`, "/api/swarm/status"];
  const seen = await Promise.all(pages.map(async (path) => text(await browse(link, "GET", path))));
  expect(own.messages + seen.join()).not.toMatch(new RegExp(`blog|${ID}`));

  await run(["user", "update", "ci", "--role=read", "--stack=blog"]);
  await expect.poll(() => own.live.destroyed).toBe(true);
  const service = await text(await browse(link, "GET", `/api/services/${ID}`));
  expect(service).toContain("blog_web");
  expect(service).not.toContain("KEY=secret");
  expect((await browse(link, "GET", `/api/services/${ID}/logs?stdout=1`)).statusCode).toBe(403);
  const { messages } = await watch();
  expect(messages).toContain("blog_web");
  expect(messages).not.toContain("setInterval");
});

/** The manager that a context uses now. */
async function managerOf(context: string): Promise<LocalNode> {
  const self = await run([`--context=${context}`, "node", "inspect", "self"]);
  for (const node of swarm.managers) if (self.includes(await swarm.nodeIdOf(node))) return node;
  throw new Error(self);
}

/** Resolves when a command of the user runs in a task. */
async function startSession(context: string): Promise<RunningCommand> {
  const script = "echo started; exec sleep 600";
  const session = start([`--context=${context}`, "exec", "blog_web.1", "sh", "-c", script]);
  await expect.poll(() => session.output() + session.errors()).toBe("started\n");
  return session;
}

test("a removal at another manager ends a session of the user, and the link", async () => {
  await first.client.users.update("ci", { Role: "admin" });
  const [session, link] = await Promise.all([
    startSession("ci"),
    run(["--context=ci", "dashboard"]),
  ]);
  const used = await managerOf("ci");
  await swarm.managers.find((node) => node !== used)!.client.users.remove("ci");
  expect((await session.result).code).not.toBe(0);
  expect((await start(["--context=ci", "node", "ls"]).result).stderr).toContain("was removed");
  expect((await browse(link, "GET", "/live")).statusCode).toBe(401);
});

test("a user gets the variables of a removed stack only with --inherit", async () => {
  await swarmNode(first, "env", "set", "-p", "earlier", "KEY=hunter2");
  const label = "--label=com.docker.stack.namespace=earlier";
  await swarmNode(
    first,
    "service",
    "create",
    "--name=earlier_web",
    label,
    "--replicas=0",
    "--detach",
    "process",
    "true",
  );
  await swarmNode(first, "stack", "rm", "earlier", "--yes");
  const add = "user add ann --role deploy --stack earlier --context ada".split(" ");
  expect((await start(add).result).stderr).toMatch(/--inherit.*env rm --all -p earlier/);
  await run([...add, "--inherit"]);
});

test("a context works after a rotation of the root, and when its manager has died", async () => {
  await swarmNode(first, "ca", "rotate");
  const [used, [address]] = [await managerOf("ada"), await storedManagers("ada")];
  await swarm.kill(used);
  await swarm.leader();
  expect(await managerOf("ada")).not.toBe(used);
  expect((await storedManagers("ada"))[0]).not.toBe(address);
  expect(await run(["doctor"])).toContain(`WARNING  ${address!}: its port is closed`);
});

test("a context works after a restore on another machine with the address of a manager", async () => {
  const file = [join(folder, "backup"), `--key-file=${join(folder, "backup.key")}`];
  await run(["backup", ...file]);
  const address = (await storedManagers("ada")).at(-1)!.replace("tls://", "");
  for (const node of swarm.managers) if (node.pid !== undefined) await swarm.kill(node);
  const restored = await swarm.startNode("restored", ...FLAGS, `--user-addr=${address}`);
  await swarmNode(restored, "restore", ...file, "--without-nodes");
  await expect.poll(async () => (await start(["whoami"]).result).stdout).toBe("ada (role admin)\n");
});
