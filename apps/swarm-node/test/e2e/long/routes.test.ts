import { spawn } from "node:child_process";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import {
  createRootlessNode,
  foldersInMemory,
  formSwarm,
  get,
  type LocalNode,
  untilAnswers,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { runInProcess, tryInProcess } from "../command-in-process.ts";
import { swarmNode, trySwarmNode } from "../swarm-node-command.ts";

const ADDRESSES = ["127.0.0.1", "127.0.0.2"];
const PORTS = ["--http-port=8080", "--https-port=8443"];
/** For the password `secret`. */
const HTPASSWD = "ann:$2b$04$SCrqykRFHtcPmHXhTT9IvOvMM.0JNiCym.ektCGXjtnn2y2JNpLny";

/**
 * Answers with its version and replica, and echoes after an upgrade. The second version is slow to
 * start, and then fails for a while. Its headers show the path that it got.
 */
const SERVER = `const { env } = process;
  let errors = env.VERSION === "two" ? 3 : 0;
  const server = require("node:http").createServer((request, response) =>
    request.resume().on("end", () => response
      .writeHead(errors-- > 0 || request.url.startsWith("/broken") ? 500 : 200,
        { "content-type": "text/plain", "x-url": request.url })
      .end(env.VERSION + "." + env.WAGGLE_TASK_SLOT)));
  setTimeout(() => server.listen(env.PORT), env.VERSION === "two" ? 4000 : 0);
  server.on("upgrade", (_, socket) => {
    socket.on("error", () => {}).write("HTTP/1.1 101 OK\\r\\nConnection: upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n");
    socket.pipe(socket);
  });
  process.on("SIGTERM", () => server.close(() => process.exit(0)));`;

function project(version: string): object {
  const program = { image: "process", command: [process.execPath, "-e", SERVER] };
  const routes = [
    { host: "web.test", check: "/up" },
    { host: "web.test", path: "/staff", password: "staff", max_body: "1k" },
    { host: "www.web.test", redirect: "web.test" },
    { host: `${version}.test`, tls: false },
    { host: "app.test", path: "/api", strip_prefix: true, sticky: "cookie", compress: true },
    { host: "app.test", path: "/poll", sticky: "address", response_headers: { "X-Fixed": "a" } },
    { host: "web.test", path: "/office", allow: ["127.0.0.9"] },
  ];
  return {
    name: "shop",
    services: {
      web: {
        ...program,
        environment: { PORT: 3000, VERSION: version },
        deploy: { replicas: 2, update_config: { parallelism: 0, monitor: "100ms" } },
        "x-routes": routes,
      },
      chat: {
        ...program,
        environment: { PORT: 4000 },
        deploy: {
          placement: { constraints: ["node.hostname==n1"] },
          update_config: { monitor: "100ms" },
        },
        stop_signal: "SIGKILL",
        "x-routes": "chat.test",
      },
    },
    secrets: { staff: { file: "staff" } },
  };
}

describe("routes on nodes without root", { tags: ["hosts", "curl", "setpriv"] }, () => {
  let set: Hosts | undefined;
  let host: Host;
  let nodes: readonly [LocalNode, LocalNode, LocalNode];
  let folder: string;

  beforeAll(async () => {
    set = await createHosts({ count: 1, engines: false });
    host = set.all[0]!;
    const create = (number: number, flags: readonly string[]): Promise<LocalNode> =>
      createRootlessNode(host, {
        name: `n${number}`,
        listenAddress: `127.0.0.${number}:2377`,
        flags: [...flags, `--metrics-addr=127.0.0.${number}`],
        keepsTasks: true,
      });
    nodes = await Promise.all([create(1, PORTS), create(2, PORTS), create(3, [])]);
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm([nodes[0]], nodes.slice(1));
    folder = join(host.directory, "shop");
    await mkdir(folder);
    await writeFile(join(folder, "staff"), HTPASSWD);
  });

  afterAll(() => set?.close());

  const run = (line: string): Promise<string> => runInProcess(nodes[0], ...line.split(" "));
  const isOpen = (address: string, port: number): Promise<boolean> =>
    host.run(["bash", "-c", `: </dev/tcp/${address}/${port}`]).then(
      () => true,
      () => false,
    );
  const curl = (address: string, ...words: string[]): Promise<string> =>
    host.run([
      "curl",
      "-sSm10",
      "--cacert",
      join(folder, "root.pem"),
      "--connect-to",
      `::${address}:`,
      ...words,
    ]);

  const office = (client: string): Promise<string> =>
    curl(
      "127.0.0.2",
      "--interface",
      client,
      "-o/dev/null",
      "-w%{http_code}",
      "https://web.test:8443/office",
    );

  async function deploy(version: string): Promise<string> {
    const file = join(folder, "compose.yaml");
    await writeFile(file, JSON.stringify(project(version)));
    const { code, stdout, stderr } = await trySwarmNode(nodes[0], ["deploy", "--yes", "-f", file]);
    expect(code, stdout + stderr).toBe(0);
    return stdout + stderr;
  }

  test("deploy prints the addresses, and each node answers there", async () => {
    expect(await isOpen("127.0.0.1", 8080)).toBe(false);
    const output = await deploy("one");
    // No DNS server knows these names.
    expect(output).toMatch(/^Warning: .*(web.test has no DNS record|DNS record of web.test)/m);
    expect(output).toContain("shop_web is published at https://web.test:8443\n");
    expect(output).toContain("shop_web is published at http://one.test:8080\n");
    await writeFile(join(folder, "root.pem"), await run("certificate root"));
    const status = ["-o/dev/null", "-w%{http_code} %{redirect_url}"];
    for (const address of ADDRESSES) {
      await untilAnswers(() => curl(address, "https://web.test:8443"), ["one.1", "one.2"]);
      expect(await curl(address, "http://one.test:8080")).toMatch(/^one\./);
      expect(await curl(address, ...status, "http://web.test:8080/a")).toMatch(
        /^30. https:\/\/web.test:8443\/a$/,
      );
      await expect
        .poll(() => curl(address, ...status, "https://www.web.test:8443/a"))
        .toMatch(/^30. https:\/\/web.test:8443\/a$/);
    }
    const staff = (...words: string[]) =>
      curl("127.0.0.2", ...status, ...words, "https://web.test:8443/staff");
    const answers = [
      await staff(),
      await staff("-uann:secret"),
      await staff("-uann:secret", "-d", "a".repeat(2_000)),
    ];
    expect(answers).toEqual(["401 ", "200 ", "413 "]);
    expect(await get(host, "http://127.0.0.2:9377/metrics")).toContain(
      'waggle_route_requests_total{host="web.test",path="/staff",status="4xx"} 2\n',
    );
  });

  test("each node applies the options of a route, and keeps a client on its task", async () => {
    const jar = ["-c", join(folder, "jar"), "-b", join(folder, "jar")];
    const shown = "-w %header{x-url} %header{content-encoding}%header{x-fixed}";
    for (const [path, headers] of Object.entries({ "/api/a": "/a gzip", "/poll": "/poll a" })) {
      const answers = new Set<string>();
      for (const address of [...ADDRESSES, ...ADDRESSES]) {
        const url = `https://app.test:8443${path}`;
        answers.add(
          await curl(address, ...jar, "--interface", "127.0.0.8", "--compressed", shown, url),
        );
      }
      expect([...answers]).toEqual([expect.stringMatching(`^one.[12] ${headers}$`)]);
    }
    expect([await office("127.0.0.9"), await office("127.0.0.8")]).toEqual(["200", "403"]);
  });

  test("explain names a route whose requests mostly fail", async () => {
    await curl("127.0.0.2", "http://one.test:8080/broken[1-20]");
    await expect
      .poll(async () => (await tryInProcess(nodes[0], ["explain", "stack", "shop"])).stdout)
      .toContain("Most requests for one.test/ fail");
  });

  test("a node that may not open port 80 is explained, until its routes are turned off", async () => {
    const explain = async () => (await tryInProcess(nodes[0], ["explain", "stack", "shop"])).stdout;
    await expect.poll(explain).toMatch(/HTTP routes is not open on 1 node \(n3\)[^]*--http-port/);
    expect(await run("route ls")).toMatch(
      /^web.test +\/ +shop_web +port 3000 +2 +swarm's authority +\d{4}-[^]*n3: /m,
    );
    await run("node update --label-add waggle.serve-routes=false n3");
    expect(await swarmNode(nodes[0], "route", "ls")).not.toContain("n3");
  });

  test("an update, a renewal, a restart and a drain lose no request and no WebSocket", async () => {
    const script = join(import.meta.dirname, "../route-client.mjs");
    const [command, ...args] = host.command([
      process.execPath,
      script,
      join(folder, "root.pem"),
      "8443",
      ...ADDRESSES,
    ]);
    const client = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void client.kill());
    const reports = createInterface({ input: client.stdout })[Symbol.asyncIterator]();
    const expectNoFailure = async (step: string): Promise<void> => {
      client.stdin.write("\n");
      expect((await reports.next()).value, step).toBe("[]");
    };
    await expectNoFailure("start");

    await deploy("two");
    await expectNoFailure("update");

    const serial = async () =>
      /^Serial Number:.*/m.exec(await curl("127.0.0.2", "-w%{certs}", "https://web.test:8443"))![0];
    const before = await serial();
    await run("certificate renew web.test");
    await expect.poll(serial).not.toBe(before);
    await expectNoFailure("renewal");

    for (const node of [nodes[1], nodes[0]]) {
      await node.stop();
      await node.start();
    }
    // Both nodes control their relays again when they know a new name.
    await expect
      .poll(() => run("service update -d --label-add waggle.route.4.host=three.test shop_web"))
      .toBeDefined();
    for (const address of ADDRESSES) {
      await expect.poll(() => curl(address, "http://three.test:8080")).toMatch(/^two\./);
    }
    await expectNoFailure("restart");

    for (const name of ["n2", "n3"]) await run(`node update --availability drain ${name}`);
    const { ID: n1 } = await nodes[0].client.nodes.inspect("n1");
    await expect
      .poll(async () =>
        (await nodes[0].client.tasks.list())
          .filter(({ Status }) => Status.State === "running")
          .map(({ NodeID }) => NodeID),
      )
      .toEqual([n1, n1, n1]);
    await expectNoFailure("drain");
  });

  test("without managers, a new relay serves HTTPS, and after a reboot refuses all passwords", async () => {
    const [manager, worker] = nodes;
    const { NodeID: id } = (await worker.client.info()).Swarm;
    const statusOf = (...words: string[]) =>
      curl("127.0.0.2", "-o/dev/null", "-w%{http_code}", ...words);
    const staff = () => statusOf("-uann:secret", "https://web.test:8443/staff");
    const restartWithout = async (folders: readonly string[]): Promise<void> => {
      await worker.stop();
      // A relay ends when its folder is deleted.
      for (const path of [join(worker.dataDirectory, "relay"), ...folders]) {
        await rm(path, { recursive: true });
      }
      await expect.poll(() => isOpen("127.0.0.2", 8443)).toBe(false);
      await worker.start();
      await expect.poll(() => statusOf("https://www.web.test:8443")).toMatch(/^30/);
    };
    // The tasks of a node that is off get no traffic.
    await run("node update --availability active n2");
    await run("service update --replicas 3 shop_web");
    await manager.stop();
    await restartWithout([]);
    expect(await staff()).toBe("200");
    await restartWithout(await foldersInMemory(id));
    expect(await staff()).toBe("401");
    expect([await office("127.0.0.9"), await office("127.0.0.8")]).toEqual(["200", "403"]);
    await manager.start();
    await expect.poll(staff).toBe("200");
  });

  test("the ports close with the last route", async () => {
    await run("service rm shop_web shop_chat");
    for (const address of ADDRESSES) {
      for (const port of [8080, 8443]) await expect.poll(() => isOpen(address, port)).toBe(false);
    }
  });
});
