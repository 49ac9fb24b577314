import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join as path } from "node:path";
import { type Client, createClient } from "@waggle/client";
import { startNode } from "@waggle/node";
import { describe, expect, it, vi } from "vitest";
import { HOST } from "../../../packages/node/test/support/test-authority.ts";

interface TestNode {
  readonly client: Client;
  stop(options: { readonly stopTasks: boolean }): Promise<void>;
}

/** For nodes that restart. On 127.0.0.1, another test could take their port meanwhile. */
const KEPT_PORT = `${HOST}:0`;
const INIT = { ListenAddr: "0.0.0.0:2377", Spec: {} };

type OnFinished = (end: () => Promise<void>) => void;

/** Creates a directory for the nodes of one test. Both are removed after the test. */
async function setup(onTestFinished: OnFinished) {
  const directory = await mkdtemp(path(tmpdir(), "waggle-node-"));
  const running: TestNode[] = [];
  onTestFinished(async () => {
    await Promise.all(running.map((node) => node.stop({ stopTasks: true })));
    await rm(directory, { recursive: true, force: true });
  });
  const start = async (name: string, listenAddress = "127.0.0.1:0"): Promise<TestNode> => {
    const socketPath = path(directory, name, "docker.sock");
    const node = await startNode({
      hostname: name,
      dataDirectory: path(directory, name),
      socketPath,
      listenAddress,
      engineSocket: undefined,
    });
    const client = createClient({ socketPath });
    const started: TestNode = {
      client,
      stop: (options) => {
        client.close();
        return node.stop(options);
      },
    };
    running.push(started);
    return started;
  };
  return { directory, start };
}

// Most of the time is spent waiting for elections.
describe.concurrent("a node in this process", () => {
  const infoOf = async ({ client }: TestNode) => (await client.info()).Swarm;

  /** Returns the only running task. Its id and process show whether it is still the same. */
  const runningTask = ({ client }: TestNode) =>
    vi.waitFor(
      async () => {
        const tasks = await client.tasks.list();
        const live = tasks.filter((task) => task.DesiredState === "running");
        expect(live.map((task) => task.Status.State)).toEqual(["running"]);
        return { id: live[0]!.ID, pid: live[0]!.Status.ContainerStatus?.PID ?? 0 };
      },
      { timeout: 30_000, interval: 20 },
    );

  const createSleeper = ({ client }: TestNode, first = "") =>
    client.services.create({
      Name: "sleeper",
      TaskTemplate: {
        ContainerSpec: {
          Image: "process",
          // It may use the test's private folder.
          User: `${process.getuid?.()}:${process.getgid?.()}`,
          Args: [process.execPath, "-e", `${first};setInterval(() => undefined, 1000)`],
        },
      },
    });

  it("creates a swarm, runs a service, and finds its task after a restart", async ({
    onTestFinished,
  }) => {
    const { start } = await setup(onTestFinished);
    const first = await start("one", KEPT_PORT);
    expect(await infoOf(first)).toMatchObject({ LocalNodeState: "inactive" });
    const nodeId = await first.client.swarm.init(INIT);
    await createSleeper(first);
    const before = await runningTask(first);
    await first.stop({ stopTasks: false });
    // The task continues after the node has stopped.
    expect(process.kill(before.pid, 0)).toBe(true);

    const second = await start("one", KEPT_PORT);
    expect(await infoOf(second)).toMatchObject({ LocalNodeState: "active", NodeID: nodeId });
    expect(await runningTask(second)).toEqual(before);
    await second.stop({ stopTasks: true });
    expect(() => process.kill(before.pid, 0)).toThrow();
  });

  it("records a task beside the data directory before it starts", async ({
    expect,
    onTestFinished,
  }) => {
    const { directory, start } = await setup(onTestFinished);
    const node = await start("one");
    await node.client.swarm.init(INIT);
    const [record, copy] = [path(directory, ".one.nodes"), path(directory, "copy")];
    await createSleeper(node, `fs.copyFileSync(...${JSON.stringify([record, copy])})`);
    const { id } = await runningTask(node);
    await expect.poll(() => readFile(copy, "utf8")).toContain(id);
  });

  it("a manager keeps its address after a restart, and refuses another one", async ({
    onTestFinished,
  }) => {
    const { start } = await setup(onTestFinished);
    const node = await start("one", KEPT_PORT);
    await node.client.swarm.init(INIT);
    const { RemoteManagers: managers } = await infoOf(node);
    await node.stop({ stopTasks: true });
    await expect(start("one", "127.0.0.2:2377")).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining("Start it without --listen-addr") as string,
    });
    const again = await start("one", KEPT_PORT);
    expect((await infoOf(again)).RemoteManagers).toEqual(managers);
  });

  it("adds a worker, and deletes all data of the swarm when it leaves", async ({
    onTestFinished,
  }) => {
    const { directory, start } = await setup(onTestFinished);
    const manager = await start("one");
    const worker = await start("two");
    await manager.client.swarm.init(INIT);
    const { JoinTokens: tokens } = await manager.client.swarm.inspect();
    const { RemoteManagers: managers } = await infoOf(manager);
    const join = (token: string) =>
      worker.client.swarm.join({
        ...INIT,
        RemoteAddrs: managers!.map(({ Addr }) => Addr),
        JoinToken: token,
      });
    await expect(join(`${tokens.Worker.slice(0, -1)}!`)).rejects.toMatchObject({ code: "refused" });
    expect(await infoOf(worker)).toMatchObject({ LocalNodeState: "inactive" });
    await join(tokens.Worker);
    expect(await infoOf(worker)).toMatchObject({
      LocalNodeState: "active",
      ControlAvailable: false,
    });
    const identity = path(directory, "two", "identity.json");
    expect((await stat(identity)).mode & 0o777).toBe(0o600);
    await expect(join(tokens.Worker)).rejects.toMatchObject({ code: "refused", status: 503 });

    await worker.client.swarm.leave();
    expect(await infoOf(worker)).toMatchObject({ LocalNodeState: "inactive", NodeID: "" });
    expect(await readdir(path(directory, "two"))).toEqual(["docker.sock"]);
  });

  it("adds a manager, and continues alone after it left with force", async ({ onTestFinished }) => {
    const { directory, start } = await setup(onTestFinished);
    const first = await start("one");
    const second = await start("two");
    await first.client.swarm.init(INIT);
    const { JoinTokens: tokens } = await first.client.swarm.inspect();
    const { RemoteManagers: managers } = await infoOf(first);
    await second.client.swarm.join({
      ...INIT,
      RemoteAddrs: managers!.map(({ Addr }) => Addr),
      JoinToken: tokens.Manager,
    });
    expect(await infoOf(second)).toMatchObject({
      LocalNodeState: "active",
      ControlAvailable: true,
      Managers: 2,
    });
    await second.client.swarm.leave({ force: true });
    expect(await infoOf(second)).toMatchObject({ LocalNodeState: "inactive" });
    expect(await readdir(path(directory, "two"))).toEqual(["docker.sock"]);
    await vi.waitFor(async () => expect((await infoOf(first)).RemoteManagers).toHaveLength(1), {
      timeout: 30_000,
      interval: 20,
    });
    await createSleeper(first);
    await runningTask(first);
  });

  it("can create a swarm after a failed attempt to join", async ({ onTestFinished }) => {
    const { start } = await setup(onTestFinished);
    const node = await start("one");
    await expect(
      node.client.swarm.init({ ...INIT, AdvertiseAddr: "no such:address" }),
    ).rejects.toMatchObject({ code: "refused", status: 400 });
    expect(await infoOf(node)).toMatchObject({ LocalNodeState: "inactive" });
    await node.client.swarm.init(INIT);
    await expect(node.client.swarm.leave()).rejects.toMatchObject({
      message: expect.stringContaining("last manager") as string,
    });
    await node.client.swarm.leave({ force: true });
    await node.client.swarm.init(INIT);
    expect(await infoOf(node)).toMatchObject({ LocalNodeState: "active", ControlAvailable: true });
  });

  it("does not start if another node uses the same files", async ({ onTestFinished }) => {
    const { start } = await setup(onTestFinished);
    await start("one");
    await expect(start("one")).rejects.toMatchObject({ name: "NodeError", code: "unavailable" });
  });
});
