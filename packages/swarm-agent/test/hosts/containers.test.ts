import { randomUUID } from "node:crypto";
import { stat } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { defaultTaskSpec } from "@waggle/swarm-state";
import type { ContainerSpec } from "@waggle/swarm-state";
import { createHosts, loadTestImage, startRegistry } from "@waggle/test-hosts";
import type { Host, Hosts } from "@waggle/test-hosts";
import { EngineClient } from "../../src/docker/engine/client.ts";
import { StoredImages } from "../../src/docker/images/stored-images.ts";
import type { TaskNetwork } from "../../src/docker/index.ts";
import { endAbandonedContainers } from "../../src/docker/abandoned.ts";
import { STORED_IMAGE_KEEP_MS } from "../../src/docker/limits.ts";
import type { Controller } from "../../src/index.ts";
import { AS_DOCKER_CP, archiveOf, contentsOfArchive, run } from "../support/access.ts";
import { setup, untilState } from "../support/agent.ts";
import { createManualClock } from "../support/clock.ts";
import { contentsOf, front, networksOf } from "../support/docker.ts";
import { testFolder } from "../support/folder.ts";
import { isAlive, logTexts, never, untilLine } from "../support/processes.ts";
import { openExecutor, openTask, startTask } from "../support/real-engine.ts";
import { assignedStatus, id, testTask } from "../support/tasks.ts";

const step = { signal: never };

// Engines are slow on a machine that is busy.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

describe("a real Engine", { tags: ["registry"] }, () => {
  let hosts: Hosts;
  let host: Host;
  /** By its id, so that no registry is asked for it. */
  let image: string;

  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true, engineFlags: ["--live-restore"] });
    host = hosts.get("h1");
    image = await loadTestImage(host);
  });
  afterAll(() => hosts.close());

  const shell = (script: string): { image: string; command: string[] } => ({
    image,
    command: ["sh", "-c", script],
  });

  test("runs commands in a container and copies its files", async () => {
    const controller = await startTask(await openExecutor(host), {
      container: shell("sleep 1000"),
    });
    const access = await controller.access!(step);
    await access.writeArchive("/tmp", archiveOf([{ name: "new", text: "copied" }]), AS_DOCKER_CP);
    const changes = { env: ["A=b"], dir: "/tmp", user: "1000" };
    expect(
      await run(access, 'echo "$A $(id -u) $(cat new)"; cat >&2; exit 7', changes, "input"),
    ).toEqual({
      stdout: "b 1000 copied\n",
      stderr: "input",
      exitCode: 7,
    });
    const sized = 'until [ "$(stty size 2>&1)" = "30 100" ]; do sleep 0.05; done; echo sized';
    const terminal = { tty: true, size: { rows: 30, columns: 100 } };
    expect((await run(access, sized, terminal)).stdout).toBe("sized\r\n");
    expect((await run(access, "exit 3", { stdout: false, stderr: false })).exitCode).toBe(3);
    expect(await run(access, "", { argv: ["nosuch"] })).toMatchObject({
      exitCode: expect.toBeOneOf([126, 127]) as number,
    });
    expect(await access.stat("/tmp/new")).toMatchObject({ name: "new", size: 6, mode: 0o644 });
    expect(await contentsOfArchive(access.readArchive("/tmp/new"))).toEqual({ new: "copied" });
    await expect(access.stat("/nosuch")).rejects.toMatchObject({ code: "not-found" });
    const misplaced = access.writeArchive("/nosuch", archiveOf([]), AS_DOCKER_CP);
    await expect(misplaced).rejects.toMatchObject({ code: "not-found" });
  });

  test("measures the CPU and memory of a container", async () => {
    const controller = await startTask(await openExecutor(host), {
      container: shell("head -c 30000000 /dev/zero >/dev/shm/kept; while :; do :; done"),
    });
    const usage = () => controller.usage!(step);
    await expect.poll(async () => (await usage())?.cpuMs).toBeGreaterThan(200);
    await expect.poll(async () => (await usage())?.memoryBytes).toBeGreaterThan(30e6);
    // The control groups have the counters, so the Engine is not needed.
    await host.freezeEngine();
    expect(await usage().finally(() => host.thawEngine())).toBeDefined();
    await controller.terminate();
    await expect.poll(usage).toBeUndefined();
  });

  test("applies all settings of the spec to the container", async () => {
    const memoryFolder = `/dev/shm/waggle-test-${randomUUID()}`;
    const executor = await openExecutor(host, { memoryFolder });
    const script = `
      hostname; id -u; id -G; pwd; echo "$GREETING"; ulimit -n; cat /proc/sys/net/core/somaxconn
      cat /run/secrets/password /app.conf; stat -c '%a %u' /run/secrets/password
      touch /file 2>/dev/null || echo read-only; touch /scratch/file && echo scratch
      grep -c 192.0.2.1 /etc/hosts; cat /proc/1/comm; grep CapBnd /proc/self/status; ls -d /data`;
    const secret = { uid: "1000", gid: "0", mode: 0o400 };
    const container = {
      ...shell(script),
      hostname: "{{.Service.Name}}-{{.Task.Slot}}",
      env: ["GREETING=hello {{.Node.Hostname}}"],
      user: "app",
      groups: ["50"],
      dir: "/tmp",
      init: true,
      readOnly: true,
      hosts: ["192.0.2.1 db"],
      sysctls: { "net.core.somaxconn": "777" },
      ulimits: [{ name: "nofile", soft: 1234, hard: 2345 }],
      capabilityDrop: ["ALL"],
      privileges: { noNewPrivileges: true },
      mounts: [
        { type: "tmpfs", source: "", target: "/scratch", readOnly: false, tmpfs: { mode: 0o1777 } },
        { type: "volume", source: "", target: "/data", readOnly: false },
      ],
      secrets: [{ id: id("s"), name: "s", file: { name: "password", ...secret } }],
      configs: [
        { id: id("c"), name: "c", file: { name: "app.conf", uid: "0", gid: "0", mode: 0o444 } },
      ],
    } as const;
    const context = contentsOf({
      [id("s")]: { data: "hidden\n" },
      [id("c")]: { data: "for {{.Service.Name}}\n", templating: "golang" },
    });
    const spec = {
      ...defaultTaskSpec(container),
      limits: { nanoCpus: 5e8, memoryBytes: 64 << 20, pids: 50 },
    };
    const task = await startTask(executor, { container, task: { spec }, context });
    expect(await task.wait(step)).toEqual({ exitCode: 0 });
    await expect(stat(memoryFolder)).rejects.toThrow("ENOENT");
    expect(await logTexts(task)).toEqual(
      [
        ...[
          "web-3",
          "1000",
          "1000 50",
          "/tmp",
          "hello",
          "1234",
          "777",
          "hidden",
          "for web",
          "400 1000",
        ],
        ...["read-only", "scratch", "1", "docker-init", "CapBnd:\t0000000000000000", "/data"],
      ].map((line) => expect.stringContaining(line) as string),
    );
    await task.remove();
    expect(await host.docker(["ps", "-aq"])).toBe("");
    expect(await host.docker(["volume", "ls", "-q"])).toBe("");
    expect(await executor.heldTaskIds!()).toEqual([]);
  });

  test("gives a container devices, privileges, shared memory and a port on one address", async () => {
    const executor = await openExecutor(host);
    const tmpfs = { type: "tmpfs", source: "", readOnly: false } as const;
    const script = `
      stat -c '%t,%T' /dev/nothing; df -k /dev/shm | grep -c ' 131072 '; stat -c '%u %a' /scratch
      grep /scratch /proc/mounts | grep -c noexec; echo end; sleep 1000`;
    const container = {
      ...shell(script),
      devices: [{ source: "/dev/null", target: "/dev/nothing", permissions: "" }],
      mounts: [
        { ...tmpfs, target: "/dev/shm", tmpfs: { sizeBytes: 128 << 20 } },
        { ...tmpfs, target: "/scratch", tmpfs: { mode: 0o750, options: ["exec", "uid=1000"] } },
      ],
    };
    const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
    const hostPorts = [{ ...port, publishedPort: 8080, address: "127.0.0.1" }];
    const task = await startTask(executor, { container, task: { hostPorts } });
    await untilLine(task, "end");
    expect(await logTexts(task)).toEqual(
      ["1,3", "1", "1000 750", "0", "end"].map((line) => `stdout ${line}`),
    );
    expect(await host.docker(["ps", "--format", "{{.Ports}}"])).toBe("127.0.0.1:8080->80/tcp\n");

    // It is only created: it cannot start on a machine that lacks a capability itself.
    const privileged = await openTask(executor, { container: { ...shell(""), privileged: true } });
    await privileged.prepare(step);
    const latest = (await host.docker(["ps", "-lq"])).trim();
    expect(await host.docker(["inspect", "-f", "{{.HostConfig.Privileged}}", latest])).toBe(
      "true\n",
    );
  });

  test("a health check decides when a task runs, and ends it", async () => {
    const executor = await openExecutor(host);
    const script = "trap 'exit 0' TERM; touch /tmp/ok; sleep 100 & wait";
    const healthCheck = {
      ...{ timeoutMs: 0, startPeriodMs: 0, startIntervalMs: 0, intervalMs: 100, retries: 5 },
      test: ["CMD-SHELL", "test -e /tmp/ok || { echo not yet; exit 1; }"],
    };
    const task = await startTask(executor, { container: { ...shell(script), healthCheck } });
    const name = `web.3.${(await executor.heldTaskIds!())[0]!}`;
    expect(await host.docker(["exec", name, "ls", "/tmp"])).toBe("ok\n");
    const waiting = expect(task.wait(step)).rejects.toThrow("unhealthy container: not yet");
    await host.docker(["exec", name, "rm", "/tmp/ok"]);
    await waiting;
    expect(task.status()).toMatchObject({ exitCode: 0 });
  });

  test("a task of a Compose service runs before the Engine's first check, once it listens", async () => {
    const executor = await openExecutor(host);
    const script = "trap 'exit 0' TERM; sleep 1; touch /tmp/open; httpd -p 80; sleep 100 & wait";
    const healthCheck = {
      ...{ timeoutMs: 0, startPeriodMs: 0, startIntervalMs: 0, intervalMs: 3_600_000, retries: 1 },
      // Fails the first time. Before the port is open, it would pass, as the check of a database
      // that prepares its volume.
      test: [
        "CMD-SHELL",
        "test ! -e /tmp/open || test -e /tmp/seen || { touch /tmp/seen; exit 1; }",
      ],
    };
    const service = { name: "web", labels: { "waggle.compose": "true" } };
    const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
    const task = await startTask(executor, {
      container: { ...shell(script), healthCheck },
      task: { service, hostPorts: [{ ...port, publishedPort: 0 }] },
    });
    const { containerId } = task.status()!;
    expect(await host.docker(["exec", containerId, "ls", "/tmp"])).toBe("open\nseen\n");
  });

  test("a task that exceeds its memory limit reports that", async () => {
    const executor = await openExecutor(host);
    // The Engine can miss a lack of memory right after a container's start, or right before its
    // end.
    const container = shell(
      "trap 'tail /dev/zero' USR1; trap 'exit 137' TERM; echo up; sleep 100 & wait; wait",
    );
    const limits = { nanoCpus: 0, memoryBytes: 16 << 20 };
    const spec = { ...defaultTaskSpec(container), limits };
    const task = await startTask(executor, { container, task: { spec } });
    await untilLine(task, "up");
    const { containerId, pid } = task.status()!;
    process.kill(pid, "SIGUSR1");
    const events = ["events", "--since=1", "--until=0s", `--filter=container=${containerId}`];
    await expect.poll(() => host.docker(events)).toContain("container oom");
    process.kill(pid, "SIGTERM");
    expect(await task.wait(step)).toEqual({
      exitCode: 137,
      reason: "out of memory (limit 16 MiB)",
    });
  });

  test("a task that cannot start reports why", async () => {
    const executor = await openExecutor(host);
    const start = async (container: Partial<ContainerSpec>): Promise<unknown> =>
      startTask(executor, { container: { image, ...container } }).catch((error: unknown) => error);
    expect(await start({ command: ["nosuch"] })).toMatchObject({
      code: "start-failed",
      message: expect.stringContaining('"nosuch": executable file not found in $PATH') as string,
    });
    const mount = { type: "bind", source: "/no/such", target: "/x", readOnly: true } as const;
    expect(await start({ mounts: [mount] })).toMatchObject({
      code: "start-failed",
      message: expect.stringContaining("bind source path does not exist: /no/such") as string,
    });
  });

  test("a killed Engine interrupts neither a task nor a follower of its log", async () => {
    const executor = await openExecutor(host);
    // It is silent during the kill, because a killed Engine loses the line that it has just read.
    const script = `trap 'echo 3; echo 4' USR1; trap 'echo bye; exit 5' TERM
      echo 1; echo 2; sleep 100 & wait; wait`;
    const task = await startTask(executor, { container: shell(script) });
    const texts: string[] = [];
    const options = { stdout: true, stderr: true, follow: true, signal: never };
    const followed = (async (): Promise<void> => {
      for await (const { text } of task.logs(options)) texts.push(Buffer.from(text).toString());
    })();
    await expect.poll(() => texts).toEqual(["1", "2"]);
    const { pid } = task.status()!;
    const waiting = task.wait(step);
    await host.killEngine();
    await expect.poll(() => executor.describe!()).toBeUndefined();
    process.kill(pid, "SIGUSR1");
    await host.startEngine();
    await expect.poll(() => texts).toContain("4");
    process.kill(pid, "SIGTERM");
    expect(await waiting).toEqual({ exitCode: 5 });
    await followed;
    expect(texts).toEqual(["1", "2", "3", "4", "bye"]);
  });

  test("without the Engine, the end of a container is noticed, and another one is stopped", async () => {
    const directory = await testFolder();
    const executor = await openExecutor(host, { directory });
    const container = shell("trap 'exit 5' USR2; sleep 100 & wait");
    const [dying, stopped] = await Promise.all([
      startTask(executor, { container }),
      startTask(executor, {
        container: { ...container, stopSignal: "USR2", stopGracePeriodMs: 100_000 },
      }),
    ]);
    const status = { ...assignedStatus, state: "running" as const, container: dying.status() };
    await host.killEngine();
    try {
      // The next agent has never seen the Engine.
      const next = await openTask(await openExecutor(host, { directory }), {
        container,
        task: { status },
      });
      const ends = [dying, next].map((task) => task.wait(step).catch((error: unknown) => error));
      process.kill(dying.status()!.pid, "SIGKILL");
      expect(await Promise.all(ends)).toMatchObject([
        { code: "exit-unknown" },
        { code: "exit-unknown" },
      ]);
      expect(isAlive(stopped.status()!.pid)).toBe(true);
      await stopped.shutdown(step);
      expect(isAlive(stopped.status()!.pid)).toBe(false);
    } finally {
      await host.startEngine();
    }
  });

  test("a volume is made as the spec says, and outlives its task", async () => {
    const executor = await openExecutor(host);
    const driver = { name: "local", options: { type: "tmpfs", device: "tmpfs", o: "size=1m" } };
    const mount = { type: "volume", source: "kept", target: "/kept", readOnly: false } as const;
    const mounts = [{ ...mount, volume: { driver, labels: { of: "{{.Service.Name}}" } } }];
    const task = await startTask(executor, { container: { ...shell("df /kept"), mounts } });
    await task.wait(step);
    expect((await logTexts(task)).at(-1)).toMatch(/^stdout tmpfs +1024 /);
    await task.remove();
    const format = "{{.Options.type}} {{.Labels.of}}";
    expect(await host.docker(["volume", "inspect", "-f", format, "kept"])).toBe("tmpfs web\n");
    await host.docker(["volume", "rm", "kept"]);
  });

  test("an agent adopts the containers of the previous agent", async () => {
    const options = { executors: [await openExecutor(host)] };
    const first = await setup(options);
    const container = shell("trap 'exit 4' TERM; echo up; sleep 100 & wait");
    const taskId = id("adopted");
    (await first.session(0)).accept([testTask({ id: taskId }, container)]);
    await untilState(first.agent, taskId, "running");
    const { containerId, pid } = first.agent.taskStatuses()[0]!.status.container!;
    // Before the trap is set, the signal would be lost.
    await expect.poll(() => host.docker(["logs", containerId])).toBe("up\n");
    await first.agent.stop({ tasks: "leave-running" });
    const second = await setup({ ...options, directory: first.directory });
    process.kill(pid, "SIGTERM");
    await untilState(second.agent, taskId, "failed");
    const { container: status, error } = second.agent.taskStatuses()[0]!.status;
    expect(status).toMatchObject({ containerId, exitCode: 4 });
    expect(error).toBe("task: non-zero exit (4)");
    (await second.session(0)).accept();
    await expect.poll(() => host.docker(["ps", "-aq"])).toBe("");
  });

  test("a task joins several networks, which are removed with it", async () => {
    const bridge = async (name: string): Promise<string> => {
      await host.run(["ip", "link", "add", name, "type", "bridge"]);
      await host.run(["ip", "link", "set", name, "up"]);
      return name;
    };
    const network = (networkId: string, third: number): Omit<TaskNetwork, "bridge"> => ({
      networkId: id(networkId),
      subnet: `10.20.${third}.0/24`,
      gateway: `10.20.${third}.251`,
      engineRange: `10.20.${third}.240/29`,
      mtu: 1400,
      internal: networkId === "inner",
      address: `10.20.${third}.11`,
      dnsServers: [`10.20.${third}.251`],
    });
    const networks = networksOf(
      { ...network("inner", 1), bridge: await bridge("wgl-1") },
      { ...network("outer", 2), bridge: await bridge("wgl-2") },
    );
    const executor = await openExecutor(host, { networks });
    const container = shell("ip -o addr; ip link; ip route");
    const addresses = [{ networkId: id("inner"), address: "10.20.1.11" }];
    const task = await startTask(executor, { container, task: { addresses } });
    expect(await task.wait(step)).toEqual({ exitCode: 0 });
    const output = (await logTexts(task)).join("\n");
    for (const part of [
      ...["10.20.1.11/24", "10.20.2.11/24", "02:42:0a:14:01:0b", "02:42:0a:14:02:0b"],
      ...["mtu 1400", "default via 10.20.2.251"],
    ]) {
      expect(output).toContain(part);
    }
    const names = async (): Promise<string> =>
      host.docker(["network", "ls", "--format", "{{.Name}}"]);
    expect(await names()).toContain(`waggle-${id("inner")}`);
    await task.remove();
    expect(await names()).not.toContain("waggle");
    await host.run(["ip", "link", "show", "wgl-1"]);
  });

  test("removes the containers and networks of a node whose records are gone, and no others", async () => {
    const nodeId = id("gone");
    await host.run(["ip", "link", "add", front.bridge, "up", "type", "bridge"]);
    const container = shell("trap exit TERM; sleep 1000 & wait");
    const addresses = [{ networkId: front.networkId, address: front.address }];
    const executor = await openExecutor(host, { nodeId, networks: networksOf(front) });
    await startTask(executor, { container, task: { nodeId, addresses } });
    await startTask(await openExecutor(host), { container });
    const network = `--network=waggle-${front.networkId}`;
    await host.docker(["run", "--detach", "--name=plain", network, image, "sleep", "1000"]);
    await endAbandonedContainers({ nodeId, socketPath: host.engineSocket });
    const format = '--format={{.Label "com.docker.swarm.node.id"}} {{.State}}';
    const left = await host.docker(["ps", "--all", format]);
    await host.docker(["rm", "--force", "plain"]);
    expect(left).not.toContain(nodeId);
    expect(left).toContain(`${id("node1")} running`);
    expect(left).toMatch(/^ ?running$/m);
    expect(await host.docker(["network", "ls"])).not.toContain("waggle");
  });

  test("an image comes from a private registry with the credentials of its service", async () => {
    const credentials = { username: "ada", password: "secret" };
    await using registry = await startRegistry(host, credentials);
    const reference = `${registry.address}/team/web:1`;
    await host.docker(["tag", image, reference]);
    await host.docker(["login", "-u", "ada", "--password-stdin", registry.address], {
      input: "secret",
    });
    await host.docker(["push", reference]);
    await host.docker(["rmi", reference]);
    const auth = (password: string): string =>
      Buffer.from(JSON.stringify({ ...credentials, password })).toString("base64");
    const executor = await openExecutor(host);
    const open = (registryAuth: string): Promise<Controller> =>
      openTask(executor, {
        container: { ...shell("echo pulled"), image: reference, registryAuth },
      });
    await expect((await open(auth("wrong"))).prepare(step)).rejects.toMatchObject({
      code: "image-unavailable",
      message: expect.stringMatching(/^pulling .* failed: .*(unauthorized|basic auth)/i) as string,
    });
    const task = await open(auth("secret"));
    await task.prepare(step);
    await task.start(step);
    await task.wait(step);
    expect(await logTexts(task)).toEqual(["stdout pulled"]);
  });

  const composeTask = { service: { name: "old", labels: { "waggle.compose": "true" } } };

  test("a Compose service gets a limit for its log", async () => {
    const task = await openTask(await openExecutor(host), {
      container: shell("true"),
      task: composeTask,
    });
    await task.prepare(step);
    const container = (await host.docker(["ps", "--latest", "--quiet"])).trim();
    expect(await host.docker(["inspect", container])).toContain('"max-size": "10m"');
    await task.remove();
  });

  test("the image of a Compose service is removed when it is old", async () => {
    await using registry = await startRegistry(host);
    const tag = `${registry.address}/old:1`;
    await host.docker(["build", "--quiet", "--tag", tag, "-"], {
      input: "FROM waggle-test:1\nENV OLD=1",
    });
    const [digest] = /sha256:\w+/.exec(await host.docker(["push", tag]))!;
    await host.docker(["rmi", tag]);
    const listImages = () => host.docker(["images", "--digests", "--format={{.ID}} {{.Tag}}"]);
    const before = await listImages();
    const task = await openTask(await openExecutor(host), {
      container: { ...shell("true"), image: `${tag}@${digest}` },
      task: composeTask,
    });
    await task.prepare(step);
    await task.remove();
    const clock = createManualClock(Date.now());
    const images = new StoredImages({
      engine: new EngineClient(host.engineSocket, clock),
      clock,
    });
    await images.removeUnused();
    expect(await listImages()).not.toBe(before);
    await clock.advance(STORED_IMAGE_KEEP_MS);
    await images.removeUnused();
    expect(await listImages()).toBe(before);
  });
});

test(
  "without live-restore, tasks end with their Engine, and fail whatever their exit code",
  { tags: ["engines"] },
  async () => {
    await using hosts = await createHosts({ count: 1, engines: true });
    const host = hosts.get("h1");
    const image = await loadTestImage(host);
    const executor = await openExecutor(host);
    const command = ["sh", "-c", "trap 'exit 0' TERM; sleep 100 & wait"];
    const task = await startTask(executor, { container: { image, command } });
    const waiting = expect(task.wait(step)).rejects.toMatchObject({ code: "interrupted" });
    await host.stopEngine();
    await waiting;
  },
);
