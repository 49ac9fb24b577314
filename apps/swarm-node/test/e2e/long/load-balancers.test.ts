import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import {
  createTestNode,
  formSwarm,
  type LocalNode,
  swarmNodeProgram,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts, type Pebble, startPebble } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { runInProcess } from "../command-in-process.ts";

const PAGE = join(import.meta.dirname, "../../../../../docs/LOAD-BALANCERS.md");
const HEALTH = "/.well-known/waggle/health";
const SHOP = "shop.example.com";
const FORGED = ["-HX-Forwarded-For: 198.51.100.1", "-HX-Forwarded-Proto: https"];
const WAIT = { timeout: 60_000, interval: 300 };
const tags = ["hosts", "nft", "conntrack", "iptables", "pebble", "haproxy", "keepalived"];

/** Answers with what it knows of the client, and echoes after an upgrade. */
const SERVER = `http.createServer(({ headers }, response) => response.end(headers["x-forwarded-for"] + " " + headers["x-forwarded-proto"]))
  .on("upgrade", (_, socket) => {
    socket.on("error", () => {}).write("HTTP/1.1 101 OK\\r\\nConnection: upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n");
    socket.pipe(socket);
  })
  .listen(process.env.PORT)`;

describe("the page on load balancers", { tags }, () => {
  let set: Hosts | undefined;
  let [h1, h2, balancer, client] = [] as unknown as [Host, Host, Host, Host];
  let nodes: [LocalNode, LocalNode];
  let pebble: Pebble | undefined;
  let haproxy: ChildProcess | undefined;
  let floating: string;

  const file = (name: string): string => join(client.directory, name);
  const run = (line: string): Promise<string> => runInProcess(nodes[0], ...line.trim().split(" "));
  const curl = (address: string, ...words: string[]): Promise<string> =>
    client.run(["curl", "-sSm10", "--noproxy", "*", "--connect-to", `::${address}:`, ...words]);
  const healthOf = ({ address }: Host) => curl(address, `http://${address}${HEALTH}`);
  const nodeOn = (host: Host, program = swarmNodeProgram()): LocalNode =>
    createTestNode({
      name: host.name,
      directory: host.directory,
      launcher: host.command([]),
      listenAddress: `${host.address}:2377`,
      engine: "none",
      keepsTasks: true,
      program,
    });

  function startOn(host: Host, ...argv: string[]): ChildProcess {
    const [program, ...args] = host.command(argv);
    return spawn(program, args, { stdio: "ignore" });
  }

  /** The first block of this kind below a heading, with the addresses and files of this test. */
  async function blockOf(heading: string, kind: string): Promise<string> {
    const section = (await readFile(PAGE, "utf8")).split(`\n## ${heading}\n`)[1]!;
    const here = { 2: balancer.address, 10: floating, 11: h1.address, 12: h2.address };
    return section
      .split(`\`\`\`${kind}\n`)[1]!
      .split("```")[0]!
      .replaceAll(/192\.168\.1\.(\d+)/g, (_, last: keyof typeof here) => here[last])
      .replace("/etc/haproxy/shop.pem", file("both.pem"));
  }

  async function follow(heading: string): Promise<void> {
    await run((await blockOf(heading, "sh")).replace("swarm-node ", ""));
    if (haproxy?.kill() === true) await once(haproxy, "exit");
    await writeFile(file("haproxy.cfg"), await blockOf(heading, "haproxy"));
    await balancer.run(["haproxy", "-c", "-f", file("haproxy.cfg")]);
    haproxy = startOn(balancer, "haproxy", "-db", "-f", file("haproxy.cfg"));
  }

  /** Sends requests to these hosts all the time. The result checks that none has failed. */
  async function startLoad(...hosts: Host[]): Promise<() => Promise<void>> {
    const script = join(import.meta.dirname, "../route-client.mjs");
    const addresses = hosts.map(({ address }) => address);
    const [program, ...args] = client.command([
      process.execPath,
      script,
      file("root.pem"),
      "443",
      ...addresses,
    ]);
    const load = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void load.kill());
    const reports = createInterface({ input: load.stdout })[Symbol.asyncIterator]();
    const expectNoFailure = async (): Promise<void> => {
      load.stdin.write("\n");
      expect((await reports.next()).value).toBe("[]");
    };
    await expectNoFailure();
    return expectNoFailure;
  }

  beforeAll(async () => {
    set = await createHosts({ count: 4, engines: false, ownFiles: ["h1"] });
    [h1, h2, balancer, client] = set.all as [Host, Host, Host, Host];
    floating = h1.address.replace(/\d+$/, "200");
    pebble = await startPebble({ host: client });
    await pebble.setAddresses(SHOP, [balancer.address]);
    const input = `nameserver ${client.address}\n`;
    await h1.run(["sh", "-c", "rm -f /etc/resolv.conf && cat > /etc/resolv.conf"], { input });
    nodes = [nodeOn(h1), nodeOn(h2)];
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm([nodes[0]], [nodes[1]]);

    const request =
      "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test -addext subjectAltName=DNS:*.example.com -keyout -";
    await writeFile(file("both.pem"), await client.run(request.split(" ")));
    await run(`secret create own ${file("both.pem")}`);
    const hosts = [SHOP, "web.test", "chat.test", "*.example.com"];
    const labels = [
      ...hosts.flatMap((host, at) => [`${at}.host=${host}`, `${at}.port=3000`]),
      "3.certificate=own",
      "3.key=own",
    ];
    const options = [
      ...labels.map((label) => `--label=waggle.route.${label}`),
      "--constraint=node.hostname==h1",
    ];
    await runInProcess(
      nodes[0],
      "service",
      "create",
      "--name=web",
      ...options,
      "process",
      process.execPath,
      "-e",
      SERVER,
    );
    await writeFile(file("root.pem"), await run("certificate root"));
  });

  afterAll(async () => {
    await pebble?.stop();
    await set?.close();
  });

  test("with TLS passed through, the swarm gets its certificate, and tasks see the client", async () => {
    await follow("Pass TLS through");
    expect(await run("route proxies show")).toMatch(/ 10\.\S+\nPROXY protocol: +required\n/);
    const wildcard = ["--cacert", file("both.pem"), ...FORGED, "https://ann.example.com"];
    await expect
      .poll(() => curl(balancer.address, ...wildcard), WAIT)
      .toBe(`${client.address} https`);
    const { directoryUrl, serverRootFile, issuingRootFile } = pebble!;
    await run(
      `certificate authority set ${directoryUrl} --ca-file ${serverRootFile} --accept-terms`,
    );
    const words = ["--cacert", issuingRootFile, ...FORGED, "-L", `http://${SHOP}`];
    for (const { address } of [balancer, balancer, h2]) {
      await expect.poll(() => curl(address, ...words), WAIT).toBe(`${client.address} https`);
    }
  });

  test("a node with another program of Node replaces its relay, and loses no request", async () => {
    const expectNoFailure = await startLoad(balancer, h2);
    const [, ...args] = swarmNodeProgram();
    await copyFile(process.execPath, file("node"));
    await nodes[1].stop();
    expect(await healthOf(h2)).toBe("ok\n");
    nodes[1] = nodeOn(h2, [file("node"), ...args]);
    await nodes[1].start();
    await expect.poll(() => readFile(nodes[1].logFile, "utf8"), WAIT).toContain("relay replaced");
    await expectNoFailure();
    expect(await readFile(nodes[1].logFile, "utf8")).not.toContain("may be refused");
    expect(await h2.run(["nft", "list", "tables"])).not.toContain("pause");
  });

  test("with TLS ended in front, tasks see the client, and certificates are renewed", async () => {
    await follow("End TLS");
    const words = ["--cacert", file("both.pem"), ...FORGED, "-L", `http://${SHOP}`];
    for (const version of ["--http1.1", "--http2"]) {
      await expect
        .poll(() => curl(balancer.address, version, ...words), WAIT)
        .toBe(`${client.address} https`);
    }
    expect(await run(`certificate renew ${SHOP}`)).toContain("Renewed.");
  });

  test("the floating address leaves a node that is drained, and one that is cut off", async () => {
    await writeFile(file("keepalived.conf"), await blockOf("Use a floating address", "keepalived"));
    const holds = async (host: Host) => (await host.run(["ip", "address"])).includes(floating);
    const expectAt = async (host: Host): Promise<void> => {
      await expect.poll(() => holds(host), WAIT).toBe(true);
      const words = ["--cacert", file("root.pem"), "https://web.test"];
      await expect.poll(() => curl(floating, ...words), WAIT).toBe(`${client.address} https`);
    };
    for (const host of [h1, h2]) {
      const pids = ["p", "r"].map((flag) => `-${flag}${join(host.directory, `${flag}.pid`)}`);
      startOn(host, "keepalived", "--dont-fork", "--vrrp", "-f", file("keepalived.conf"), ...pids);
    }
    // The only task is on h1, so all faults are on h2.
    const moveToH2 = async (): Promise<void> => {
      await run("node update --label-add waggle.serve-routes=false h1");
      await expectAt(h2);
      await run("node update --label-rm waggle.serve-routes h1");
    };
    await moveToH2();
    await run("node update --availability drain h2");
    await expectAt(h1);
    expect([await holds(h2), await healthOf(h2)]).toEqual([false, "draining\n"]);
    await run("node update --availability active h2");
    await moveToH2();
    await h2.cutOff();
    await expectAt(h1);
    await h2.reconnect();
  });

  test("a node that leaves fails its check first, and the load balancer loses no request", async () => {
    const ask = () => curl(balancer.address, "-f", "--cacert", file("both.pem"), `https://${SHOP}`);
    await expect.poll(() => curl(h2.address, "-fk", "https://web.test"), WAIT).toContain("https");
    const left = nodes[1].client.swarm.leave();
    const seen = new Set<string>();
    while (!seen.has("closed")) {
      expect(await ask()).toBe(`${client.address} https`);
      seen.add(await healthOf(h2).catch(() => "closed"));
    }
    await left;
    expect([...seen].slice(-2)).toEqual(["draining\n", "closed"]);
  });
});
