import { join, resolve } from "node:path";
import {
  askUdp,
  createDocker,
  createRootlessNode,
  createTestNode,
  type Docker,
  formSwarm,
  get,
  lines,
  type LocalNode,
  NAME_SERVER,
  startCommand,
  untilAnswers,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TRAFFIC_DRAIN_MS } from "../../../../../packages/node/src/task-networks/limits.ts";

const tags = ["engines", "curl", "nft", "setpriv"];

const EXAMPLE = resolve(import.meta.dirname, "../../../../../examples/counter");

/**
 * Sends requests until SIGTERM, each on a new connection. Prints a line at its first answer, and
 * its failures at the end.
 */
const CLIENT = `
  const failures = [];
  let isDone = false;
  process.on("SIGTERM", () => (isDone = true));
  (async () => {
    for (let sent = 0; !isDone && sent < 1e5; sent++) {
      await fetch(process.argv[1], { headers: { connection: "close" } })
        .then((answer) => answer.text(), (error) => failures.push(String(error.cause)));
      if (sent === 0) console.log("started");
      await new Promise((done) => setTimeout(done, 5));
    }
    console.log(JSON.stringify(failures));
  })();`;

/**
 * Opens one connection for each replica, several times over. Prints when all were answered, and
 * each error.
 */
const IDLE_CLIENT = `
  let waiting = 9;
  for (let at = 0; at < 9; at++)
    require("node:net").connect(8000, process.argv[1])
      .once("data", () => --waiting === 0 && console.log("answered"))
      .on("error", ({ code }) => console.log(code))
      .write("POST / HTTP/1.1\\r\\nHost: web\\r\\nContent-Length: 9\\r\\n\\r\\n");`;

/**
 * h1 has overlay networks and an Engine. h2 runs without root. h3 has an Engine, and no overlay
 * networks.
 */
describe("a swarm with and without overlay networks", { tags }, () => {
  let set: Hosts | undefined;
  let hosts: readonly [Host, Host, Host];
  let nodes: readonly [LocalNode, LocalNode, LocalNode];
  let docker: Docker;

  beforeAll(async () => {
    set = await createHosts({ count: 3, engines: false });
    hosts = [set.get("h1"), set.get("h2"), set.get("h3")];
    const [h1, h2, h3] = hosts;
    const asRoot = (host: Host, ...flags: string[]): LocalNode =>
      createTestNode({
        name: host.name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: `${host.address}:2377`,
        engine: host.engineSocket,
        flags,
      });
    nodes = [
      await createRootlessNode(h2, { keepsTasks: true, flags: ["--http-port=8888"] }),
      asRoot(h1),
      asRoot(h3, "--no-overlay"),
    ];
    await Promise.all([h1.startEngine(), h3.startEngine()]);
    await Promise.all([loadTestImage([h1, h3]), ...nodes.map((node) => node.start())]);
    // The only manager is the node without root. So its tasks are not replaced while it restarts.
    await formSwarm([nodes[0]], [nodes[1], nodes[2]]);
    docker = createDocker({ directory: h2.directory, socketPath: nodes[0].socketPath });
  });

  afterAll(() => set?.close());

  const create = (name: string, ...rest: string[]): Promise<string> =>
    docker.run("service", "create", "-d", "--no-resolve-image", "--name", name, ...rest);
  const on = (host: Host): string[] => ["--constraint", `node.hostname==${host.name}`];
  const from = (host: Host, port: number, path = "/"): Promise<string> =>
    get(hosts[1], `http://${host.address}:${port}${path}`);
  const isInKernel = async (port: number): Promise<boolean> =>
    (await hosts[0].run(["nft", "list", "map", "ip", "waggle", "ports"])).includes(`tcp . ${port}`);

  /** Returns the errors of the requests that a client sends during `act`. */
  async function failuresDuring(url: string, act: () => Promise<unknown>): Promise<unknown> {
    const [command, ...args] = hosts[1].command([process.execPath, "-e", CLIENT, url]);
    const client = startCommand(command, args, { timeoutMs: 150_000 });
    try {
      await expect.poll(() => client.output()).toContain("started");
      await act();
    } finally {
      client.process.kill();
    }
    return JSON.parse(lines((await client.result).stdout).at(-1)!);
  }

  test("every node reaches processes on both kinds of nodes", async () => {
    await create(
      "web",
      "--replicas=3",
      "-p",
      "8000:3000",
      "-p",
      "8000:3000/udp",
      "process",
      ...NAME_SERVER,
    );
    const replicas = ["web.1", "web.2", "web.3"];
    for (const host of hosts) {
      await untilAnswers(() => from(host, 8000), replicas);
      await untilAnswers(() => askUdp(hosts[1], host.address, 8000), replicas);
    }
    expect(await isInKernel(8000)).toBe(false);
    // In its own namespace, a process listens on the target port.
    await untilAnswers(() => from(hosts[1], 8000, "/env/PORT"), ["3000"]);
  });

  test("every node reaches containers on both kinds of nodes", async () => {
    const script = 'echo "$SLOT" > /www/index.html; exec httpd -f -p 80 -h /www';
    await create(
      ...[
        "box",
        "--replicas=2",
        "-p",
        "8100:80",
        "-e",
        "SLOT={{.Task.Slot}}",
        "--stop-signal=KILL",
      ],
      ...["waggle-test:1", "sh", "-c", script],
    );
    for (const host of hosts) await untilAnswers(() => from(host, 8100), ["1", "2"]);
    const where = await docker.run("service", "ps", "box", "--format", "{{.Node}}");
    expect(lines(where).sort()).toEqual(["h1", "h3"]);
  });

  test("every node serves the routes of processes and containers on both kinds of nodes", async () => {
    const route = (name: string, port: number): string[] =>
      [`host=${name}.test`, `port=${port}`, "tls=false"].map(
        (label) => `--label=waggle.route.${label}`,
      );
    const script = 'echo "$SLOT" > /www/index.html; exec httpd -f -p 81 -h /www';
    await create("site", "--replicas=3", ...route("site", 3001), "process", ...NAME_SERVER);
    await create(
      ...["shelf", "--replicas=2", ...route("shelf", 81), "-e", "SLOT={{.Task.Slot}}"],
      ...["--stop-signal=KILL", "waggle-test:1", "sh", "-c", script],
    );
    for (const host of hosts) {
      const url = `http://${host.address}:${host === hosts[1] ? 8888 : 80}/`;
      const ask = (name: string) => () =>
        hosts[1].run(["curl", "-fsSm10", `-HHost: ${name}.test`, url]);
      await untilAnswers(ask("site"), ["site.1", "site.2", "site.3"]);
      await untilAnswers(ask("shelf"), ["1", "2"]);
    }
    await docker.run("service", "rm", "site", "shelf");
  });

  test("the kernel serves a port again when it reaches all tasks", async () => {
    await docker.run("service", "update", "-d", "--constraint-add", "node.hostname==h1", "box");
    await expect.poll(() => isInKernel(8100)).toBe(true);
    for (const host of hosts) await untilAnswers(() => from(host, 8100), ["1", "2"]);
  });

  test("a process without root reaches a container in its network", async () => {
    await docker.run("network", "create", "--driver", "overlay", "back");
    await create(
      "db",
      "--network",
      "back",
      "-e",
      "PORT=80",
      "--stop-signal=KILL",
      "waggle-test:1",
      "sh",
      "-c",
      "echo db > /www/index.html; exec httpd -f -h /www",
    );
    await create(
      "client",
      "--network=back",
      ...on(hosts[1]),
      "-p",
      "8200:3000",
      "process",
      ...NAME_SERVER,
    );
    await untilAnswers(() => from(hosts[2], 8200, "/via/DB_ADDRESS"), ["db"]);
  });

  test("the relay of a node with overlay networks sends the PROXY protocol", async () => {
    const server = `require("node:net").createServer((socket) => socket.on("error", () => {}).once("data",
      (data) => socket.end("HTTP/1.0 200 OK\\r\\n\\r\\n" + data.subarray(16, 20).join(".")))).listen(process.env.PORT)`;
    await create(
      ...["proxied", "--label", "waggle.proxy-protocol=2", ...on(hosts[0]), "-p", "8300:3000"],
      ...["process", process.execPath, "-e", server],
    );
    for (const host of [hosts[0], hosts[2]]) {
      await untilAnswers(() => from(host, 8300), [hosts[1].address]);
    }
  });

  test("the example's stack runs as containers", async () => {
    const [h1] = hosts;
    await loadTestImage(h1, { reference: "node:26-alpine", programs: [process.execPath] });
    await h1.docker(["build", "--quiet", "--tag", "visits:1", EXAMPLE], {
      env: { DOCKER_BUILDKIT: "0" },
    });
    const env = { DOCKER_HOST: `unix://${nodes[0].socketPath}`, IMAGE: "visits:1", APP_DIR: "" };
    const file = join(EXAMPLE, "stack.yaml");
    await h1.docker(["stack", "deploy", "--resolve-image=never", "-c", file, "visits"], { env });
    await expect.poll(() => from(hosts[1], 8080)).toMatch(/^Visit \d+$/m);
  });

  test("no request fails while an agent is killed and restarts, and its tasks keep their ports", async () => {
    const portOfClient = (): Promise<string> => from(hosts[1], 8200, "/env/PORT");
    const before = await portOfClient();
    const failures = await failuresDuring(`http://${hosts[1].address}:8200/`, async () => {
      const exited = nodes[0].exited();
      nodes[0].signal("SIGKILL");
      await exited;
      await nodes[0].start();
      // The new agent controls the relay when it has opened another port.
      await waitUntil("a leader", () => docker.run("node", "ls"));
      await create("later", ...on(hosts[1]), "-p", "8400:1", "process", ...NAME_SERVER);
      await untilAnswers(() => from(hosts[1], 8400), ["later.1"]);
    });
    expect(failures).toEqual([]);
    expect(await portOfClient()).toBe(before);
    await untilAnswers(() => from(hosts[1], 8200, "/via/DB_ADDRESS"), ["db"]);
  });

  test("the tasks of a drained node run on while they are taken out of load balancing", async () => {
    const runningOnH3 = (): Promise<string> =>
      docker.run("node", "ps", "h3", "--format", "{{.CurrentState}}");
    expect(await runningOnH3()).toContain("Running");
    const drainedAtMs = Date.now();
    await docker.run("node", "update", "--availability", "drain", "h3");
    await expect.poll(runningOnH3).not.toContain("Running");
    const tasks = await nodes[0].client.tasks.list();
    const { Swarm: ofH3 } = await nodes[2].client.info();
    const { ID: web } = await nodes[0].client.services.inspect("web");
    const { Status } = tasks.findLast(
      (one) => one.NodeID === ofH3.NodeID && one.ServiceID === web,
    )!;
    // A stall makes this time only longer.
    expect(Date.parse(Status.Timestamp) - drainedAtMs).toBeGreaterThanOrEqual(TRAFFIC_DRAIN_MS);
    await expect.poll(() => from(hosts[1], 8000)).toMatch(/^web\.\d$/);
  });

  test("connections to a lost host are reset, and the other replicas go on", async () => {
    const [h1, h2] = hosts;
    const [command, ...args] = h2.command([process.execPath, "-e", IDLE_CLIENT, h2.address]);
    const client = startCommand(command, args, { timeoutMs: 150_000 });
    try {
      await expect.poll(() => client.output()).toContain("answered");
      await h1.cutOff();
      await expect.poll(() => client.output()).toContain("ECONNRESET");
    } finally {
      client.process.kill();
    }
    expect(await from(h2, 8000)).toMatch(/^web\.\d$/);
  });
});
