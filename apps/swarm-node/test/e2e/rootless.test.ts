import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import {
  askUdp,
  createDocker,
  createRootlessNode,
  type Docker,
  formSwarm,
  get,
  type LocalNode,
  NAME_SERVER,
  untilAnswers,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = ["hosts", "curl", "docker", "setpriv"];

const ADDRESSES = ["127.0.0.1", "127.0.0.2"];
const EXAMPLE = resolve(import.meta.dirname, "../../../../examples/counter");

/** Answers with the first line that it gets. */
const FIRST_LINE_SERVER = `require("node:net").createServer((socket) => socket.on("error", () => {}).once("data",
  (data) => socket.end("HTTP/1.0 200 OK\\r\\n\\r\\n" + String(data).split("\\r")[0]))).listen(process.env.PORT)`;

describe("two nodes without root on one machine", { tags }, () => {
  let set: Hosts | undefined;
  let host: Host;
  let nodes: readonly LocalNode[] = [];
  let docker: Docker;

  beforeAll(async () => {
    set = await createHosts({ count: 1, engines: false });
    host = set.all[0]!;
    nodes = await Promise.all(
      ADDRESSES.map((address, at) =>
        createRootlessNode(host, {
          name: `n${at + 1}`,
          listenAddress: `${address}:2377`,
          flags: ["--metrics-addr", address],
        }),
      ),
    );
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm([nodes[0]!], [nodes[1]!]);
    docker = createDocker({ directory: host.directory, socketPath: nodes[0]!.socketPath });
    await docker.run("network", "create", "--driver", "overlay", "back");
  });

  afterAll(() => set?.close());

  const create = (name: string, ...options: string[]): Promise<string> =>
    docker.run("service", "create", "-d", "--name", name, ...options, "process", ...NAME_SERVER);

  test("balance a published port over all replicas, also after another program had it", async () => {
    const script =
      'require("node:net").createServer().listen(8100, "127.0.0.2", () => console.log())';
    const [command, ...args] = host.command([process.execPath, "-e", script]);
    const other = spawn(command, args);
    await once(other.stdout, "data");
    await create("web", "--replicas", "3", "-p", "8100:3000", "-p", "8100:3000/udp");
    const replicas = ["web.1", "web.2", "web.3"];
    await untilAnswers(() => get(host, "http://127.0.0.1:8100/"), replicas);
    await expect
      .poll(() => readFile(nodes[1]!.logFile, "utf8"))
      .toContain("cannot open port 8100/tcp on 127.0.0.2");
    const metrics = (address: string): Promise<string> =>
      get(host, `http://${address}:9377/metrics`);
    await expect.poll(() => metrics("127.0.0.2")).toMatch(/^waggle_relay_port_conflicts 1$/m);
    await expect.poll(() => metrics("127.0.0.1")).toMatch(/^waggle_relay_connections_total [1-9]/m);
    other.kill();
    await untilAnswers(() => get(host, "http://127.0.0.2:8100/"), replicas);
    for (const address of ADDRESSES) {
      await untilAnswers(() => askUdp(host, address, 8100), replicas);
    }
    // Nodes on loopback do not open the port to other machines.
    await expect(get(host, `http://${host.address}:8100/`)).rejects.toThrow(/connect/);
  });

  test("connect a process to services that were created before and after it", async () => {
    const on = (node: string): string[] => [
      "--network",
      "back",
      "--constraint",
      `node.hostname==${node}`,
    ];
    // It gets traffic only if its health check knows its real port too.
    const check = [
      '--health-cmd=curl -sf "127.0.0.1:$PORT"',
      "--health-interval=1s",
      "--health-retries=100",
    ];
    await create("early", ...on("n2"), "-e", "PORT=4000", ...check);
    await create("client", ...on("n1"), "-p", "8200:3000", "-e", "LATE_ADDRESS=late:4000");
    await untilAnswers(() => get(host, "http://127.0.0.2:8200/via/EARLY_ADDRESS"), ["early.1"]);
    await expect(get(host, "http://127.0.0.2:8200/via/LATE_ADDRESS")).rejects.toThrow(/502/);
    await create("late", ...on("n2"), "-e", "PORT=4000");
    await untilAnswers(() => get(host, "http://127.0.0.2:8200/via/LATE_ADDRESS"), ["late.1"]);
  });

  test("run the example's stack", async () => {
    const env = { DOCKER_HOST: `unix://${nodes[0]!.socketPath}`, APP_DIR: EXAMPLE, IMAGE: "" };
    await host.docker(["stack", "deploy", "-c", join(EXAMPLE, "stack.yaml"), "visits"], { env });
    for (const address of ADDRESSES) {
      await expect.poll(() => get(host, `http://${address}:8080/`)).toMatch(/^Visit \d+$/m);
    }
  });

  test("send the client's address by the PROXY protocol", async () => {
    await docker.run(
      ...["service", "create", "-d", "--name", "proxied", "--label", "waggle.proxy-protocol=1"],
      ...["-p", "8300:3000", "process", process.execPath, "-e", FIRST_LINE_SERVER],
    );
    for (const address of ADDRESSES) {
      const curl = [
        "curl",
        "-sS",
        "-m",
        "10",
        "--interface",
        "127.0.0.9",
        `http://${address}:8300/`,
      ];
      const ask = async (): Promise<string> =>
        (await host.run(curl)).replace(/ \d+ 8300/, " PORT 8300");
      await untilAnswers(ask, [`PROXY TCP4 127.0.0.9 ${address} PORT 8300`]);
    }
  });

  test("say at creation what cannot work", async () => {
    const { stderr } = await docker.result(
      ...[
        "service",
        "create",
        "-d",
        "--no-resolve-image",
        "--name",
        "db",
        "--network",
        "back",
        "postgres",
      ],
    );
    expect(stderr).toContain(
      "db cannot start yet: containers in networks need a node with overlay",
    );
  });
});
