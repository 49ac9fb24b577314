// @module-tag docker
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { BEE, QUEEN } from "./support/swarm.ts";
import { type Engine, line, linesOf, openEngine } from "./support/engine.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
  engine.swarm.run();
});

afterEach(() => engine.close());

interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const versions = ["newest", "1.41"] as const;

describe.each(versions)("the docker command line, API %s", (api) => {
  const run = async (...args: readonly string[]): Promise<Outcome> => {
    // Nothing of the user's own settings.
    const env = {
      PATH: process.env["PATH"],
      DOCKER_CONFIG: dirname(engine.socketPath),
      ...(api === "newest" ? {} : { DOCKER_API_VERSION: api }),
    };
    const all = ["-H", `unix://${engine.socketPath}`, ...args];
    try {
      return { code: 0, ...(await promisify(execFile)("docker", all, { env, timeout: 45_000 })) };
    } catch (error) {
      const { code, stdout, stderr } = error as Outcome;
      return { code, stdout, stderr };
    }
  };
  /** Docker's words, of a command that succeeds. */
  const docker = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await run(...args);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const create = (...args: readonly string[]): Promise<string> =>
    docker("service", "create", "-d", "--no-resolve-image", "--name", "web", ...args);
  /** Until the planners and agents have done what was asked. */
  const untilRunning = (expected: string): Promise<void> =>
    expect.poll(() => docker("service", "ls", "--format", "{{.Replicas}}")).toBe(`${expected}\n`);

  test("version and info", async () => {
    const version = await docker("version");
    expect(version).toMatch(/Server:.*\n Engine:\n {2}Version: +0\.1\.0\n/);
    expect(version).toMatch(/API version: +1\.50 \(minimum version 1\.24\)/);
    expect(version).toMatch(/Built: +Sun Nov 22 12:00:00 2026/);
    const info = await docker("info");
    expect(info).toMatch(/Swarm: active\n +NodeID: queen0+\n +Is Manager: true/);
    expect(info).toMatch(/Managers: 1\n +Nodes: 2\n/);
    expect(info).toContain("Node Address: 10.0.0.1");
    expect(info).toContain("Total Memory: 2GiB");
  });

  test("nodes", async () => {
    const list = await docker("node", "ls");
    expect(list).toMatch(new RegExp(`${BEE} +bee +Ready +Active +1\\.0\\.0`));
    expect(list).toMatch(new RegExp(`${QUEEN} \\* +queen +Ready +Active +Leader +1\\.0\\.0`));
    expect(await docker("node", "inspect", "self", "--format", "{{.ID}}")).toBe(`${QUEEN}\n`);
    expect(await docker("node", "inspect", "--pretty", "bee")).toContain(
      "Hostname:              \tbee",
    );
    await docker("node", "update", "--availability", "drain", "--label-add", "a=b", "bee");
    const bee = engine.swarm.store.view().get("node", BEE)!;
    expect(bee.spec).toMatchObject({ availability: "drain", labels: { zone: "a", a: "b" } });
    const refused = await run("node", "demote", "queen");
    expect(refused.stderr).toContain("attempting to demote the last manager of the swarm");
  });

  test("creates, shows and removes a service", async () => {
    const id = (await create("--replicas", "2", "process", "sleep", "100")).trim();
    expect(id).toMatch(/^[0-9a-z]{25}$/);
    await untilRunning("2/2");
    const rows = await docker("service", "ps", "web");
    expect(rows).toMatch(/web\.1 +process:latest +(bee|queen) +Running +Running/);
    expect(rows).toMatch(/web\.2 /);
    expect(await docker("service", "inspect", "--pretty", "web")).toMatch(/Parallelism:\t1\n/);
    const [inspected] = JSON.parse(await docker("service", "inspect", "web")) as [
      { Spec: { TaskTemplate: { RestartPolicy: object } } },
    ];
    expect(inspected.Spec.TaskTemplate.RestartPolicy).toEqual({
      Condition: "any",
      Delay: 5_000_000_000,
      MaxAttempts: 0,
    });
    expect(await docker("service", "scale", "-d", "web=3")).toContain("web scaled to 3");
    await untilRunning("3/3");
    expect(await docker("service", "rm", "web")).toBe("web\n");
    expect(await docker("service", "ls", "-q")).toBe("");
  });

  test("an update replaces tasks, and scaling does not", async () => {
    await create(
      "--update-parallelism",
      "0",
      "--update-monitor",
      "100ms",
      "process",
      "sleep",
      "100",
    );
    await untilRunning("1/1");
    const before = (await engine.swarm.control.listTasks()).map((task) => task.id);
    await docker("service", "scale", "-d", "web=2");
    await untilRunning("2/2");
    expect((await engine.swarm.control.listTasks()).map((task) => task.id)).toContain(before[0]);
    await docker("service", "update", "-d", "--env-add", "A=1", "web");
    const images = (): Promise<string> =>
      docker("service", "ps", "web", "-f", "desired-state=running", "-q");
    await expect.poll(images).not.toContain(before[0]!.slice(0, 12));
    // It waits: when it is back, what runs is what the spec before wants.
    await docker("service", "rollback", "--detach=false", "web");
    const running = (await engine.swarm.control.listTasks()).filter(
      (task) => task.desiredState === "running",
    );
    expect(running.map((task) => task.spec.container.env)).toEqual([[], []]);
    const [view] = await engine.swarm.control.listServices();
    expect(view!.service.spec.task.container.env).toEqual([]);
    expect(view!.service.previousSpec?.task.container.env).toEqual(["A=1"]);
  });

  test("a rollback without a previous spec is refused", async () => {
    const id = (await create("process", "sleep", "100")).trim();
    const { code, stderr } = await run("service", "rollback", "-d", "web");
    expect(code).toBe(1);
    expect(stderr).toContain(
      `rpc error: code = FailedPrecondition desc = service ${id} does not have a previous spec`,
    );
  });

  test("`service create` waits until the service has converged", async () => {
    const said = await docker(
      ...["service", "create", "--detach=false", "--no-resolve-image", "--name", "web"],
      ...["--update-monitor", "100ms", "--replicas", "2", "process", "sleep", "100"],
    );
    expect(said).toContain("Service");
    expect(said).toContain("converged");
  });

  test("each log line names its task", async () => {
    await create("process", "sleep", "100");
    await untilRunning("1/1");
    engine.readLogs = () => linesOf([line("buzz"), line("zzub", "stderr")]);
    const { stdout, stderr } = await run("service", "logs", "web");
    expect(stdout).toMatch(/^web\.1\.[0-9a-z]{12}@(bee|queen) +\| buzz\n$/);
    expect(stderr).toMatch(/^web\.1\.[0-9a-z]{12}@(bee|queen) +\| zzub\n$/);
    engine.readLogs = () => {
      throw new Error("node bee is not available");
    };
    const failed = await run("service", "logs", "web");
    expect(failed.code).toBe(1);
    expect(failed.stderr).toContain("warning: incomplete log stream");
  });

  test("unsupported features are refused with a reason", async () => {
    const network = await run("network", "create", "-d", "overlay", "--opt", "a=b", "front");
    expect(network.stderr).toContain("the network option a is not supported");
    expect((await run("inspect", "nothing")).stderr).toMatch(/[Nn]o such object: nothing/);
    expect((await run("swarm", "update", "--max-snapshots=2")).stderr).toContain(
      "KeepOldSnapshots",
    );
  });

  const tags = api === "newest" ? ["docker-27"] : [];
  test("every option of a container reaches the swarm, and is shown again", { tags }, async () => {
    await docker("network", "create", "-d", "overlay", "front");
    const secret = (await docker("secret", "create", "key", import.meta.filename)).trim();
    const config = (await docker("config", "create", "conf", import.meta.filename)).trim();
    const newer = api === "newest" ? ["--oom-score-adj", "5", "--health-start-interval", "1s"] : [];
    await create(
      ...["--entrypoint", "/entry", "--env", "A=1", "--workdir", "/srv", "--user", "1000:100"],
      ...["--group", "audio", "--hostname", "h", "--init", "--stop-signal", "SIGINT", "--tty"],
      ...["--stop-grace-period", "3s", "--read-only", "--container-label", "c=d", "--label", "a=b"],
      ...["--mount", "type=volume,source=data,target=/data,volume-label=a=b,volume-nocopy"],
      ...["--mount", "type=bind,source=/srv,target=/srv,readonly,bind-propagation=rslave"],
      ...["--mount", "type=tmpfs,target=/tmp,tmpfs-size=1m,tmpfs-mode=1777"],
      ...["--health-cmd", "true", "--health-interval", "5s", "--health-retries", "2", ...newer],
      ...[
        "--host",
        "db:192.0.2.1",
        "--dns",
        "192.0.2.53",
        "--dns-search",
        "x",
        "--dns-option",
        "y",
      ],
      ...["--secret", "key", "--config", "source=conf,target=/etc/c,mode=0400,uid=7"],
      ...["--sysctl", "net.core.somaxconn=7", "--cap-add", "NET_ADMIN", "--cap-drop", "ALL"],
      ...[
        "--ulimit",
        "nofile=5:6",
        "--limit-pids",
        "9",
        "--limit-cpu",
        ".5",
        "--limit-memory",
        "9m",
      ],
      ...["--reserve-cpu", ".1", "--reserve-memory", "8m", "--log-driver", "none"],
      ...["--network", "name=front,alias=site", "--publish", "published=8080,target=80"],
      ...[
        "--publish",
        "published=53,target=53,protocol=udp,mode=host",
        "--constraint",
        "node.id==x",
      ],
      ...["--placement-pref", "spread=node.labels.zone", "--replicas-max-per-node", "2"],
      ...["nginx", "arg"],
    );
    const [view] = await engine.swarm.control.listServices();
    const { container, ...task } = view!.service.spec.task;
    const file = { uid: "0", gid: "0", mode: 0o444 };
    expect(container).toEqual({
      image: "nginx:latest",
      labels: { c: "d" },
      command: ["/entry"],
      args: ["arg"],
      hostname: "h",
      env: ["A=1"],
      dir: "/srv",
      user: "1000:100",
      groups: ["audio"],
      init: true,
      stopSignal: "SIGINT",
      stopGracePeriodMs: 3_000,
      tty: true,
      readOnly: true,
      mounts: [
        {
          type: "volume",
          source: "data",
          target: "/data",
          readOnly: false,
          volume: { noCopy: true, labels: { a: "b" } },
        },
        {
          type: "bind",
          source: "/srv",
          target: "/srv",
          readOnly: true,
          bind: { propagation: "rslave" },
        },
        {
          type: "tmpfs",
          source: "",
          target: "/tmp",
          readOnly: false,
          tmpfs: { sizeBytes: 1_048_576, mode: 0o1777 },
        },
      ],
      healthCheck: {
        test: ["CMD-SHELL", "true"],
        intervalMs: 5_000,
        timeoutMs: 0,
        startPeriodMs: 0,
        startIntervalMs: api === "newest" ? 1_000 : 0,
        retries: 2,
      },
      hosts: ["192.0.2.1 db"],
      dns: { servers: ["192.0.2.53"], search: ["x"], options: ["y"] },
      secrets: [{ id: secret, name: "key", file: { ...file, name: "key" } }],
      configs: [
        { id: config, name: "conf", file: { name: "/etc/c", uid: "7", gid: "0", mode: 0o400 } },
      ],
      sysctls: { "net.core.somaxconn": "7" },
      capabilityAdd: ["CAP_NET_ADMIN"],
      capabilityDrop: ["ALL"],
      ulimits: [{ name: "nofile", soft: 5, hard: 6 }],
      ...(api === "newest" ? { oomScoreAdjust: 5 } : {}),
    });
    expect(task).toMatchObject({
      limits: { nanoCpus: 5e8, memoryBytes: 9_437_184, pids: 9 },
      reservations: { nanoCpus: 1e8, memoryBytes: 8_388_608 },
      logDriver: { name: "none" },
      networks: [{ aliases: ["site"] }],
    });
    expect(await docker("service", "ls", "--format", "{{.Ports}}")).toBe("*:8080->80/tcp\n");
    // Reads everything and posts it again.
    await docker("service", "scale", "-d", "web=2");
    const [after] = await engine.swarm.control.listServices();
    expect(after!.service.spec.task).toEqual(view!.service.spec.task);
    expect(await docker("service", "inspect", "--pretty", "web")).toMatch(/Networks: front/);
    const added = await run(
      "service",
      "update",
      "-d",
      "--network-rm",
      "front",
      "--dns-rm",
      "x",
      "web",
    );
    expect(added.stderr).toBe("");
    expect(
      (await engine.swarm.control.listServices())[0]!.service.spec.task.networks,
    ).toBeUndefined();
  });

  test("credentials for a registry are kept, and never shown", async () => {
    const host = "registry.example:5000";
    const auth = Buffer.from("me:secret").toString("base64");
    const path = join(dirname(engine.socketPath), "config.json");
    await writeFile(path, JSON.stringify({ auths: { [host]: { auth } } }));
    const image = `${host}/web:1`;
    await create("--with-registry-auth", image);
    const kept = async (): Promise<unknown> => {
      const [view] = await engine.swarm.control.listServices();
      const { registryAuth = "" } = view!.service.spec.task.container;
      return JSON.parse(Buffer.from(registryAuth, "base64url").toString());
    };
    expect(await kept()).toMatchObject({ username: "me", password: "secret" });
    await docker("service", "update", "-d", "--env-add", "A=1", "web");
    expect(await kept()).toMatchObject({ username: "me", password: "secret" });
    expect(await docker("service", "inspect", "web")).not.toMatch(/auth/i);
  });

  test("the swarm commands work", async () => {
    expect(await docker("swarm", "join-token", "-q", "worker")).toBe("SWMTKN-1-a-w\n");
    const before = (await engine.swarm.control.getCluster()).joinSecrets;
    await docker("swarm", "join-token", "--rotate", "-q", "worker");
    const after = (await engine.swarm.control.getCluster()).joinSecrets;
    expect(after.worker).not.toBe(before.worker);
    expect(after.manager).toBe(before.manager);
    await docker("swarm", "update", "--task-history-limit", "2");
    expect((await engine.swarm.control.getCluster()).spec.taskHistoryLimit).toBe(2);
    expect(await docker("swarm", "init")).toContain(`current node (${QUEEN}) is now a manager`);
    expect(engine.asked).toMatchObject([{ init: { listenAddress: "0.0.0.0:2377" } }]);
  });
});
