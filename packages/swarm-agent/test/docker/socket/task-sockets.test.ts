import { once } from "node:events";
import { chmod, mkdtemp, readdir, readFile, rm, stat, symlink } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Mount } from "@waggle/swarm-state";
import { createDockerExecutor } from "../../../src/docker/index.ts";
import { SOCKET_PROXY_CHECK_MS } from "../../../src/docker/limits.ts";
import { ensureProxySocket } from "../../../src/docker/socket/socket-proxy.ts";
import type { Controller } from "../../../src/index.ts";
import { LOCAL_IMAGE, setupDocker } from "../../support/docker.ts";
import { never } from "../../support/processes.ts";
import { id, testTask } from "../../support/tasks.ts";

const step = { signal: never };
const bind = (source: string): Mount => ({ type: "bind", source, target: "/s", readOnly: true });
const usual = { mounts: [bind("/var/run/docker.sock")] };

/** Answers when the client has closed its side, as `docker exec -i` needs it. */
async function serve(path: string, name: string): Promise<() => Promise<unknown>> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    let request = "";
    socket.on("data", (data) => (request += String(data))).on("error", () => undefined);
    socket.on("end", () => socket.end(`${name}: ${request}`));
  });
  await once(server.listen(path), "listening");
  onTestFinished(() => void server.close());
  return () => once(server.close(), "close");
}

const ask = (path: string): Promise<string> => text(connect(path).end("hello"));

async function processesFor(api: string): Promise<number[]> {
  const pids = (await readdir("/proc")).map(Number).filter(Boolean);
  const lines = pids.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => ""));
  const titles = await Promise.all(lines);
  return pids.filter((_, index) => titles[index]!.startsWith(`waggle-socket ${api}`));
}

async function setup() {
  const folder = await mkdtemp("/dev/shm/waggle-test-");
  onTestFinished(() => rm(folder, { recursive: true }));
  const api = join(folder, "api");
  const options = { apiSockets: [api], memoryFolder: join(folder, "m") };
  const docker = await setupDocker(options);
  const run = async (...args: Parameters<typeof docker.controller>): Promise<Controller> => {
    const task = await docker.controller(...args);
    await task.prepare(step);
    await task.start(step);
    return task;
  };
  const sources = (): string[] =>
    docker.engine.calls
      .filter(({ name }) => name === "POST /containers/create")
      .flatMap(({ body }) => (body as { HostConfig: { Mounts: [] } }).HostConfig.Mounts)
      .map(({ Source }) => Source);
  const endOf = async (task: Controller): Promise<unknown> => {
    let end: unknown;
    task.wait(step).catch((error: unknown) => (end = error));
    const advance = () => docker.clock.advance(SOCKET_PROXY_CHECK_MS).then(() => end);
    await expect.poll(advance).toBeDefined();
    return end;
  };
  return { ...docker, api, folder, options, run, sources, endOf };
}

describe.runIf(process.platform === "linux")("a container that mounts the Engine's socket", () => {
  test("reaches the node's API in the same file, also after the node's restart", async () => {
    const { api, engine, run, sources } = await setup();
    await chmod(engine.socketPath, 0o664);
    const stop = await serve(api, "first");
    await run(usual);
    const [path] = sources();
    const { ino, mode } = await stat(path!);
    expect(mode & 0o777).toBe(0o664);
    expect(await ask(path!)).toBe("first: hello");
    await stop();
    expect(await ask(path!).catch(() => "")).toBe("");
    await serve(api, "second");
    expect(await ask(path!)).toBe("second: hello");
    expect((await stat(path!)).ino).toBe(ino);
  });

  test("may name it in any way, and shares one process, which ends with the last task", async () => {
    const { api, engine, folder, run, sources } = await setup();
    await serve(api, "node");
    await symlink(engine.socketPath, join(folder, "link"));
    const names = ["/run//docker.sock", engine.socketPath, join(folder, "link"), api];
    const [last, ...others] = await Promise.all(
      names.map((name, index) => run({ mounts: [bind(name)] }, { id: id(`t${index}`) })),
    );
    expect(await Promise.all(sources().map(ask))).toEqual(names.map(() => "node: hello"));
    expect(await processesFor(api)).toHaveLength(1);
    for (const task of others) await task.shutdown(step);
    expect(await ask(sources().find((path) => path.includes(id("t0")))!)).toBe("node: hello");
    await last!.shutdown(step);
    await expect.poll(() => processesFor(api), { timeout: 30_000 }).toEqual([]);
  });

  test("gets the Engine with a label of the container or the service", async () => {
    const { api, engine, run, sources } = await setup();
    const labels = { "waggle.docker-socket": "engine" };
    await run({ ...usual, labels });
    await run(usual, { id: id("b"), service: { name: "b", labels } });
    await run({ mounts: [bind("/srv/docker.sock")] }, { id: id("c") });
    expect(sources()).toEqual([engine.socketPath, engine.socketPath, "/srv/docker.sock"]);
    expect(await processesFor(api)).toEqual([]);
    await expect(
      run({ ...usual, labels: { "waggle.docker-socket": "bare" } }, { id: id("d") }),
    ).rejects.toMatchObject({ code: "spec-unsupported" });
  });

  test("is stopped when the socket's process is killed, and the next task gets a new one", async () => {
    const { api, container, endOf, run, sources } = await setup();
    await serve(api, "node");
    const task = await run(usual);
    process.kill((await processesFor(api))[0]!, "SIGKILL");
    expect(await endOf(task)).toMatchObject({ code: "interrupted" });
    expect(container().status).toBe("exited");
    await run(usual, { id: id("b") });
    expect(await ask(sources()[1]!)).toBe("node: hello");
  });

  test("is stopped when the node's API has moved", async () => {
    const { api, clock, endOf, engine, options, run } = await setup();
    await run(usual);
    const next = createDockerExecutor({
      ...options,
      nodeId: id("node1"),
      socketPath: engine.socketPath,
      apiSockets: [`${api}2`],
      clock,
    });
    onTestFinished(() => next.close!());
    const task = await next.controller(testTask({}, { image: LOCAL_IMAGE, ...usual }));
    onTestFinished(() => task.release());
    expect(await endOf(task)).toMatchObject({ code: "interrupted" });
  });

  test("fails with the reason if the socket cannot be created", async () => {
    const { api, folder } = await setup();
    await expect(ensureProxySocket(join(folder, "no", "s"), api)).rejects.toThrow(
      /could not create the socket .*: listen E/,
    );
  });
});
