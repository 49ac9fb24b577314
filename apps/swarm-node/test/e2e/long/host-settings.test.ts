import {
  createDocker,
  createTestNode,
  type Docker,
  lines,
  type LocalNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = ["hosts", "curl", "docker", "nft"];

const LARGE = 300_000;

/**
 * Answers with its slot and the client's address, by TCP and UDP. `/large` is a long answer,
 * `/get/URL` the length of another server's answer, and `/udp/HOST` that of the answer to a
 * datagram as large as the first MTU allows. `/kept/URL` also says whether it used the connection
 * of the last such request.
 */
const SERVER = `
  const { createSocket } = require("node:dgram");
  const slot = process.env.WAGGLE_TASK_SLOT;
  const udp = createSocket("udp4", (data, { port, address }) =>
    udp.send(data.length > 1 ? data : slot + " " + address, port, address)).bind(3000);
  const echo = (host) => new Promise((resolve) => {
    const socket = createSocket("udp4", (data) => { resolve(data.length); socket.close(); });
    socket.on("error", resolve).send(Buffer.alloc(1400), 3000, host);
  });
  const http = require("node:http");
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
  const getKept = (url) => new Promise((resolve) => {
    const request = http.get(url, { agent }, async (got) =>
      resolve(Buffer.concat(await got.toArray()).length + " " + request.reusedSocket));
  });
  http.createServer({ keepAliveTimeout: 600000 }, async ({ url, socket }, response) => {
    if (url === "/large") return response.end("x".repeat(${LARGE}));
    if (url.startsWith("/kept/")) return response.end(await getKept("http://" + url.slice(6)));
    if (url.startsWith("/udp/")) return response.end(String(await echo(url.slice(5))));
    if (!url.startsWith("/get/")) return response.end(slot + " " + socket.remoteAddress);
    const answer = fetch("http://" + url.slice(5)).then((got) => got.text());
    response.end(await answer.then(({ length }) => String(length), (error) => String(error.cause?.code)));
  }).listen(3000, "0.0.0.0");`;

/** Sends datagrams from new ports until two different answers have come, and prints them. */
const UDP_CLIENT = `
  const seen = new Set();
  const timer = setInterval(() => {
    const socket = require("node:dgram").createSocket("udp4", (data) => {
      if (seen.add(String(data)).size < 2) return;
      console.log([...seen].sort().join("\\n"));
      process.exit();
    });
    socket.send("?", 8080, process.argv[1]);
  }, 100);
  setTimeout(() => process.exit(1), 20000);`;

describe("networks that adapt to their hosts", { tags }, () => {
  let set: Hosts | undefined;
  let first: Host, second: Host, small: Host;
  let nodes: readonly LocalNode[] = [];
  let docker: Docker;

  const dockerOn = (at: number): Docker =>
    createDocker({ directory: set!.all[at]!.directory, socketPath: nodes[at]!.socketPath });
  const join = async (at: number): Promise<void> => {
    const token = (await docker.run("swarm", "join-token", "-q", "worker")).trim();
    await dockerOn(at).run("swarm", "join", "--token", token, `${first.address}:2377`);
  };
  const until = (what: string, isTrue: () => Promise<boolean>): Promise<true> =>
    waitUntil(what, async () => ((await isTrue()) ? true : undefined));
  const get = (from: Host, url: string): Promise<string> =>
    from.run(["curl", "-sS", "-m", "5", url]);
  const untilAnswer = (from: Host, url: string, answer: string | number): Promise<true> =>
    until(`${answer} from ${url}`, async () => (await get(from, url)) === String(answer));
  const createNetwork = (...args: string[]) =>
    docker.run("network", "create", "-d", "overlay", ...args);
  const createService = (...options: string[]): Promise<string> =>
    docker.run(
      "service",
      "create",
      "--detach",
      ...options,
      "process",
      process.execPath,
      "-e",
      SERVER,
    );
  const on = ({ name }: Host): string[] => ["--constraint", `node.hostname==${name}`];

  beforeAll(async () => {
    set = await createHosts({ count: 3, engines: false });
    [first, second, small] = set.all as [Host, Host, Host];
    await small.run(["ip", "link", "set", "eth0", "mtu", "1300"]);
    await first.run(["ip", "addr", "add", "10.60.0.9/25", "dev", "eth0"]);
    await second.run(["ip", "route", "add", "10.60.1.0/24", "via", first.address]);
    nodes = set.all.map((host) =>
      createTestNode({
        name: host.name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: `${host.address}:2377`,
        engine: "none",
      }),
    );
    await Promise.all(nodes.map((node) => node.start()));
    docker = dockerOn(0);
    await docker.run(
      ...["swarm", "init", "--data-path-port", "7789", "--default-addr-pool", "10.60.0.0/16"],
      ...["--default-addr-pool-mask-length", "25"],
    );
    await join(1);
    await until("two ready nodes", async () => {
      return (await docker.run("node", "ls", "--format", "{{.Status}}")).trim() === "Ready\nReady";
    });
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await set?.close();
  });

  test("subnets come from the pool, and avoid those of the hosts", async () => {
    await expect(createNetwork("--subnet", "10.60.0.0/20", "wrong")).rejects.toThrow(
      `overlaps the subnet 10.60.0.0/25 on interface eth0 of node ${first.name}`,
    );
    await createNetwork("front");
    await createNetwork("--internal", "back");
    await createService(
      "--name",
      "web",
      "--network",
      "front",
      "--network",
      "back",
      "-p",
      "80:3000",
      ...on(first),
    );
    const format = "{{(index .IPAM.Config 0).Subnet}}";
    const subnets = await docker.run(
      "network",
      "inspect",
      "-f",
      format,
      "front",
      "back",
      "ingress",
    );
    expect(lines(subnets)).toEqual(["10.60.0.128/25", "10.60.2.0/25", "10.60.16.0/20"]);
  });

  test("tasks talk through the chosen port, and only within their networks", async () => {
    await createService("--name", "db", "--network", "back", ...on(second));
    const web = `http://${second.address}/get`;
    await untilAnswer(second, `${web}/db:3000/large`, LARGE);
    expect(await second.run(["ip", "-d", "link", "show", "type", "vxlan"])).toMatch(/dstport 7789/);

    // `web` has a way out through its other networks. `db` has none, and does not reach `front`.
    await untilAnswer(second, `${web}/${second.address}:80/large`, LARGE);
    const format = "{{range .Endpoint.VirtualIPs}}{{println .Addr}}{{end}}";
    const addresses = lines(await docker.run("service", "inspect", "-f", format, "web"));
    const inFront = addresses.find((each) => each.startsWith("10.60.0."))!.replace("/25", "");
    for (const target of [`${first.address}:80`, `${inFront}:3000`]) {
      await untilAnswer(second, `${web}/db:3000/get/${target}/`, "ENETUNREACH".length);
    }
  });

  test("with a label, tasks on all nodes see the client's address", async () => {
    await createService(
      ...["--name", "direct", "--label", "waggle.client-address=keep", "--network", "front"],
      ...[
        "--replicas",
        "2",
        "--replicas-max-per-node",
        "1",
        "-p",
        "8080:3000",
        "-p",
        "8080:3000/udp",
      ],
    );
    const expected = [`1 ${small.address}`, `2 ${small.address}`];
    for (const { address } of [first, second]) {
      const seen = new Set<string>();
      await until(
        "both tasks",
        async () => seen.add(await get(small, `http://${address}:8080/`)).size > 1,
      );
      expect([...seen].sort()).toEqual(expected);
      expect(lines(await small.run([process.execPath, "-e", UDP_CLIENT, address]))).toEqual(
        expected,
      );
    }
    // Twice each, for both tasks: clients on a node, and in a network.
    for (const url of [
      "127.0.0.1:8080",
      "127.0.0.1/get/direct:3000",
      `${second.address}:8080`,
    ].flatMap((each) => [each, each])) {
      expect(await get(first, `http://${url}/`)).toMatch(/^\d/);
    }
    expect(await get(small, `http://${first.address}/`)).toMatch(/^1 10\.60\.(1[6-9]|2\d|3[01])\./);
  });

  test("running tasks follow the smallest MTU when a node joins and leaves", async () => {
    const [pid = ""] = lines(
      await docker.run(
        "inspect",
        "-f",
        "{{.Status.ContainerStatus.PID}}",
        ...lines(await docker.run("service", "ps", "-q", "web")),
      ),
    );
    const untilMtus = (mtus: string): Promise<true> =>
      until(`MTUs ${mtus}`, async () => {
        const links = await first.run([
          "nsenter",
          "-n",
          "-t",
          pid,
          "ip",
          "-o",
          "link",
          "show",
          "type",
          "veth",
        ]);
        return (
          Array.from(links.matchAll(/mtu (\d+)/g), ([, mtu]) => mtu)
            .sort()
            .join() === mtus
        );
      });
    await untilMtus("1370,1370,1370");
    const kept = `http://${first.address}/kept/db:3000/large`;
    expect(await get(second, kept)).toBe(`${LARGE} false`);
    await join(2);
    await createService("--name", "far", "--network", "back", ...on(small));
    // The new node is not in `front`.
    await untilMtus("1162,1162,1370");
    const web = `http://${small.address}`;
    await untilAnswer(small, `${web}/get/far:3000/get/web:3000/large`, String(LARGE).length);
    await untilAnswer(small, `${web}/get/far:3000/large`, LARGE);
    await untilAnswer(small, `${web}/udp/far`, 1400);
    await untilAnswer(second, kept, `${LARGE} true`);

    await docker.run("service", "rm", "far");
    await untilMtus("1162,1370,1370");
    await untilAnswer(small, `${web}/udp/db`, 1400);
  });
});
