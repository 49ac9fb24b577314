import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { buffer, text } from "node:stream/consumers";
import {
  type LocalNode,
  type RunningCommand,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { swarmNode } from "../swarm-node-command.ts";

/** Greets with its task's id, and then echoes. The input `reset` makes it reset the connection. */
const SERVER = `
  require("node:net").createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => {}).write(process.env.WAGGLE_TASK_ID);
    socket.on("data", (data) => String(data) === "reset" && socket.resetAndDestroy()).pipe(socket);
  }).listen(process.env.PORT, process.env.HOST);`;
const ID_BYTES = 25;

let swarm: TestSwarm;
let manager: LocalNode;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1, flags: ["--engine=none", "--user-addr=0"] });
  manager = swarm.managers[0]!;
  await swarmNode(manager, "network", "create", "back");
  await swarmNode(
    manager,
    ...["service", "create", "--name=echo", "--network=back", "--env=PORT=3000"],
    ...["--constraint=node.role==worker", "process", process.execPath, "-e", SERVER],
  );
  const listens = () => manager.client.forwardPort("echo.1", 3000).catch(() => undefined);
  await waitUntil("the server listens", listens);
});
afterAll(() => swarm.stop());

function start(...args: string[]): RunningCommand {
  const [program, ...rest] = swarmNodeProgram();
  const isLocal = !args.some((arg) => arg.startsWith("--context") || arg === "context");
  const env = {
    XDG_CONFIG_HOME: swarm.directory,
    WAGGLE_SOCKET: isLocal ? manager.socketPath : undefined,
  };
  const command = startCommand(program, [...rest, ...args], { env, cwd: swarm.directory });
  onTestFinished(() => void command.process.kill());
  return command;
}

/** Starts the command. `dial` resolves when the task has greeted. */
async function forward(...options: string[]) {
  const command = start("port-forward", "echo", ":3000", ...options);
  await expect.poll(() => command.errors()).toContain("Ctrl-C");
  const port = Number(
    /^Forwarding 127.0.0.1:(\d+) to port 3000 of echo/.exec(command.output())![1],
  );
  const dial = async (): Promise<{ socket: Socket; taskId: string }> => {
    const socket = connect({ host: "127.0.0.1", port, allowHalfOpen: true });
    await once(socket, "readable");
    return { socket, taskId: String(socket.read(ID_BYTES)) };
  };
  return { command, dial };
}

const RESET = { code: "ECONNRESET" };

test("parallel connections reach a process on a worker, until Ctrl-C", async () => {
  const { command, dial } = await forward();
  const sent = Array.from({ length: 40 }, (_, at) => randomBytes(at === 0 ? 8_000_000 : 100_000));
  const connections = await Promise.all(sent.map(dial));
  const echoes = connections.map(({ socket }, at) => buffer(socket.end(sent[at]!)));
  expect((await Promise.all(echoes)).filter((data, at) => !data.equals(sent[at]!))).toEqual([]);
  expect(command.errors()).toBe("Press Ctrl-C to stop.\n");

  const { socket } = await dial();
  socket.write("reset");
  await expect(text(socket)).rejects.toMatchObject(RESET);

  const open = text((await dial()).socket);
  command.process.kill("SIGINT");
  await expect(open).rejects.toMatchObject(RESET);
  expect((await command.result).code).toBe(0);
});

test("mistakes are refused at the start, as is a port of another program on the node", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void other.close());
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const cases = [
    [["echo", `:${port}`], `the task does not listen on TCP port ${port}.`],
    [["echo", ":3000", `${port}:3000`], `port ${port} of this machine is in use. Choose another`],
    [["nosuch", ":3000"], "no running task has the name nosuch. Name a service"],
    [["echo", "--index=2", ":3000"], "echo has no running task with the number 2"],
    [["echo", "1:70000"], "Write PORT, LOCAL:PORT or :PORT"],
  ] as const;
  for (const [args, message] of cases) {
    const { code, stdout, stderr } = await start("port-forward", ...args).result;
    expect(stderr).toContain(message);
    expect([code === 0, stdout]).toEqual([false, ""]);
  }
});

test("new connections find a replaced task, also after a restart of the manager", async () => {
  const { command, dial } = await forward();
  const first = await dial();
  first.socket.on("error", () => undefined);
  await swarmNode(manager, "service", "scale", "echo=0");
  await expect.poll(() => first.socket.resume().readable).toBe(false);
  const waiting = dial();
  await expect.poll(() => command.errors()).toContain("Waiting for port 3000: ");
  await swarmNode(manager, "service", "scale", "echo=1");
  const second = await waiting;
  expect(second.taskId).not.toBe(first.taskId);

  const lost = expect(text(second.socket)).rejects.toMatchObject(RESET);
  await Promise.all([lost, swarm.kill(manager)]);
  await manager.start();
  expect(await text((await dial()).socket.end("again"))).toBe("again");
});

test("the removal of a user ends the connections and the command", async () => {
  const { Invitation } = await manager.client.users.create({ Name: "ada", Role: "admin" });
  expect((await start("context", "add", "ada", Invitation).result).code).toBe(0);
  const { command, dial } = await forward("--context=ada");
  const lost = expect(text((await dial()).socket)).rejects.toMatchObject(RESET);
  await manager.client.users.create({ Name: "bob", Role: "read" });
  await Promise.all([lost, manager.client.users.remove("ada")]);
  await expect(dial()).rejects.toMatchObject(RESET);
  expect(await command.result).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("was removed") as string,
  });
});
