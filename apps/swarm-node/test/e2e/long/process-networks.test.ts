import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import {
  createDocker,
  createTestNode,
  type Docker,
  formSwarm,
  lines,
  type LocalNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createProcessExecutor } from "@waggle/swarm-agent/process";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { promtool } from "../monitoring.ts";

const tags = ["hosts", "curl", "docker", "nft", "promtool"];

/** Answers with its name, or at `/back` with the answer of the service `back`. */
const SERVER = `
  const { createServer } = require("node:http");
  const name = process.env.WAGGLE_SERVICE_NAME + "." + process.env.WAGGLE_TASK_SLOT;
  createServer(async ({ url }, response) => {
    try {
      response.end(url === "/back" ? await (await fetch("http://back:3000/")).text() : name);
    } catch (error) {
      response.writeHead(502).end(String(error.cause ?? error));
    }
  }).listen(3000);`;

function nodeOn(host: Host, ...flags: string[]): LocalNode {
  return createTestNode({
    name: host.name,
    directory: host.directory,
    launcher: host.command([]),
    listenAddress: `${host.address}:2377`,
    engine: "none",
    flags,
  });
}

describe("processes in networks", { tags }, () => {
  let set: Hosts | undefined;
  let hosts: readonly Host[] = [];
  let nodes: readonly LocalNode[] = [];
  let docker: Docker;

  beforeAll(async () => {
    set = await createHosts({ count: 2, engines: false });
    hosts = set.all;
    nodes = hosts.map((host) => nodeOn(host, "--metrics-addr", "127.0.0.1"));
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm([nodes[0]!], [nodes[1]!]);
    docker = createDocker({
      directory: hosts[0]!.directory,
      socketPath: nodes[0]!.socketPath,
    });
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await set?.close();
  });

  const create = (...options: string[]): Promise<string> =>
    docker.run(
      ...["service", "create", "--detach", "--network", "front", ...options],
      ...["process", process.execPath, "-e", SERVER],
    );

  /** Sends requests to the address of each host until each has returned all expected answers. */
  const untilAnswered = async (path: string, answers: readonly string[]): Promise<void> => {
    for (const host of hosts) {
      const seen = new Set<string>();
      const url = `http://${host.address}:8080${path}`;
      await waitUntil(
        `${answers.join(" and ")} from ${host.name}`,
        async () => {
          seen.add(await host.run(["curl", "-sS", "--fail-with-body", "-m", "5", url]));
          return answers.every((answer) => seen.has(answer)) ? true : undefined;
        },
        { describe: () => Promise.resolve([...seen].join(", ")) },
      );
    }
  };

  const kill = async (node: LocalNode): Promise<void> => {
    const exited = node.exited();
    node.signal("SIGKILL");
    await exited;
  };

  const pids = async (): Promise<string[]> => {
    const ids = lines(await docker.run("service", "ps", "-q", "--no-trunc", "web"));
    return lines(await docker.run("inspect", "-f", "{{.Status.ContainerStatus.PID}}", ...ids));
  };

  /**
   * Returns what tasks have on the hosts: folders, devices and network namespaces. The machine
   * lists the namespaces of all hosts.
   */
  const traces = async (taskIds: readonly string[]): Promise<string[]> => {
    const folders = nodes.map(({ dataDirectory }) => readdir(join(dataDirectory, "processes")));
    const devices = hosts.map((host) => host.run(["ip", "-br", "link", "show", "type", "veth"]));
    const namespaces = lines(await hosts[0]!.run(["ip", "netns", "list"]));
    return [
      ...(await Promise.all(folders)).flat().filter((name) => name !== "users.d"),
      ...(await Promise.all(devices)).flatMap(lines).filter((line) => line.startsWith("wp")),
      ...namespaces.filter((line) => taskIds.some((id) => line.includes(id))),
    ];
  };

  test("answer on the published port of every host, and find other services by name", async () => {
    await docker.run("network", "create", "--driver", "overlay", "front");
    await create("--name", "back");
    await create("--name", "web", "--replicas", "2", "--publish", "8080:3000");
    await untilAnswered("/", ["web.1", "web.2"]);
    await untilAnswered("/back", ["back.1"]);
  });

  test("are reached by a forwarded port, in their own namespace", async () => {
    const forward = await nodes[0]!.client.forwardPort("back.1", 3000);
    const socket = await forward.connect();
    forward.close();
    socket.write("GET / HTTP/1.0\r\n\r\n");
    expect(await text(socket)).toMatch(/\r\nback\.1$/);
  });

  test("have metrics of their ports and traffic", async () => {
    const metrics = await hosts[1]!.run(["curl", "-sS", "http://127.0.0.1:9377/metrics"]);
    await promtool(["check", "metrics"], `${metrics.trimEnd()}\n`);
    expect(metrics).toContain("\nwaggle_ingress_ports 1\n");
    expect(metrics).toMatch(/^waggle_network_sent_bytes_total\{network="ingress"\} [1-9]/m);
  });

  test("continue when the agent is killed, and with the next agent", async () => {
    const before = await pids();
    // It is the only manager. So its tasks are not replaced while it is away.
    await kill(nodes[0]!);
    await nodes[0]!.start();
    await untilAnswered("/", ["web.1", "web.2"]);
    expect(await pids()).toEqual(before);
  });

  test("leave nothing when their services are removed, also after the agent was killed", async () => {
    const taskIds = lines(await docker.run("service", "ps", "-q", "--no-trunc", "web", "back"));
    // Each has a folder, one or two devices, and a namespace.
    expect(await traces(taskIds)).toHaveLength(3 + 5 + 3);
    await kill(nodes[1]!);
    await docker.run("service", "rm", "web", "back");
    await nodes[1]!.start();
    await waitUntil(
      "all traces to be gone",
      async () => ((await traces(taskIds)).length === 0 ? true : undefined),
      { describe: async () => (await traces(taskIds)).join(", ") },
    );
  });

  test("get traffic only when healthy, with their user, folder, limits, mounts and secret", async () => {
    const executor = createProcessExecutor({ directory: hosts[0]!.directory });
    await executor.open!({ onChange: () => undefined });
    const canLimit = executor.describe!()!.processLimits!.includes("pids");
    const { socketPath } = nodes[0]!;
    const withInput = createDocker({
      directory: hosts[0]!.directory,
      socketPath,
      input: "hunter2",
    });
    await withInput.run("secret", "create", "key", "-");
    await docker.run(
      ...[
        "service",
        "create",
        "--detach",
        "--name",
        "web",
        "--replicas",
        "2",
        "--network",
        "front",
      ],
      ...["--publish", "8080:3000", "--user", "1234:2345", "--workdir", "/waggle-data"],
      ...(canLimit ? ["--limit-pids", "100"] : []),
      ...["--secret", "source=key,uid=1234,mode=0400"],
      ...["--mount", "type=tmpfs,target=/waggle-data"],
      // The user may not be able to open the folder of this Node.
      ...["--mount", `type=bind,source=${process.execPath},target=/waggle-bin/node,readonly`],
      ...["--health-cmd", "cat healthy /run/secrets/key", "--health-start-period", "10m"],
      ...["--health-start-interval", "500ms", "process", "/waggle-bin/node", "-e", SERVER],
    );
    // Both replicas listen, and exec is in the network of each.
    for (const name of ["web.1", "web.2"]) {
      const ask = ["exec", name, "curl", "-sS", "http://127.0.0.1:3000/"];
      await expect.poll(() => docker.run(...ask)).toBe(name);
    }
    const states = async (): Promise<string[]> =>
      lines(
        await docker.run("service", "ps", "--format", "{{.Name}} {{.CurrentState}}", "web"),
      ).map((line) => line.split(" ", 2).join(" "));
    expect(await states()).toEqual(["web.1 Starting", "web.2 Starting"]);
    const script =
      "id -u; pwd; cat /run/secrets/key; echo; getent hosts web; cat /proc/self/cgroup";
    const inside = await docker.run("exec", "web.2", "sh", "-c", `${script}; touch healthy`);
    expect(inside).toMatch(/^1234\n\/waggle-data\nhunter2\n[\d.]+ +web\n/);
    expect(/\/waggle\/[0-9a-z]{25}\n/.test(inside)).toBe(canLimit);
    await untilAnswered("/", ["web.2"]);
    for (const host of hosts) {
      const urls = Array.from({ length: 6 }, () => `http://${host.address}:8080/`);
      const answers = await host.run(["curl", "-sS", "-H", "Connection: close", ...urls]);
      expect(answers).toBe("web.2".repeat(6));
    }
    expect(await states()).toEqual(["web.1 Starting", "web.2 Running"]);
    await docker.run("exec", "web.1", "touch", "healthy");
    await untilAnswered("/", ["web.1", "web.2"]);
  });

  test("a restart with --no-overlay removes the node's networks, and ends the tasks in them", async () => {
    const [host, worker] = [hosts[1]!, nodes[1]!];
    await create("--name", "left", "--constraint", `node.hostname==${host.name}`);
    const states = (): Promise<string> =>
      docker.run("service", "ps", "--format", "{{.CurrentState}}", "left");
    await expect.poll(states).toContain("Running");
    const networks = (): Promise<string> => host.run(["sh", "-ec", "ip -br link; nft list tables"]);
    const exited = worker.exited();
    worker.signal("SIGKILL");
    await exited;
    expect(await networks()).toMatch(/wgl-[^]*waggle/);

    const restarted = nodeOn(host, "--no-overlay");
    nodes = [nodes[0]!, restarted];
    await restarted.start();
    await expect.poll(networks).not.toMatch(/wglx?-|waggle/);
    await expect.poll(states).toContain("Shutdown");
  });
});
