import {
  createDocker,
  createRootlessNode,
  createTestNode,
  formSwarm,
  get,
  NAME_SERVER,
  untilAnswers,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = ["hosts", "docker", "curl", "nft", "setpriv"];

/** Prints who answers at each `PROTOCOL,ADDRESS,PORT`. A datagram has two seconds. */
const ASK = `
  const ask = (protocol, host, port) => new Promise((done) => {
    const socket = protocol === "tcp"
      ? require("node:net").connect(port, host, () => socket.write("GET / HTTP/1.0\\r\\n\\r\\n"))
      : require("node:dgram").createSocket(host.includes(":") ? "udp6" : "udp4");
    let text = "";
    socket.on("error", () => {}).on("data", (data) => (text += data));
    socket.on("close", () => done(text.split("\\n").at(-1))).on("message", (data) => done(String(data)));
    if (protocol === "udp") socket.connect(port, host, () => (socket.send("?"), setTimeout(done, 2000, "")));
  });
  Promise.all(process.argv.slice(1).map((cell) => ask(...cell.split(","))))
    .then((answers) => (console.log(JSON.stringify(answers)), process.exit()));`;

/** All tasks listen on port 3000, which `decoy` publishes. */
const SERVICES = [
  { name: "near", node: "h2", port: 8000, isReady: true },
  { name: "far", node: "h1", port: 8001, isReady: true },
  { name: "unready-near", node: "h2", port: 8002, isReady: false },
  { name: "unready-far", node: "h1", port: 8003, isReady: false },
  { name: "decoy", node: "h2", port: 3000, isReady: true },
];

const ipv6Of = (host: Host): string => `2001:db8::${host.name.slice(1)}`;

/** h1 has overlay networks, h2 runs without root, and h3 is no node. */
describe("who reaches what through relays", { tags }, () => {
  let hosts: Hosts;

  beforeAll(async () => {
    hosts = await createHosts({ count: 3, engines: false });
    for (const host of hosts.all) {
      await host.run(["ip", "addr", "add", `${ipv6Of(host)}/64`, "dev", "eth0", "nodad"]);
    }
    const h1 = hosts.get("h1");
    const manager = createTestNode({
      name: h1.name,
      directory: h1.directory,
      launcher: h1.command([]),
      listenAddress: `${h1.address}:2377`,
      engine: "none",
    });
    const worker = await createRootlessNode(hosts.get("h2"));
    await Promise.all([manager.start(), worker.start()]);
    await formSwarm([manager], [worker]);
    const docker = createDocker({ directory: h1.directory, socketPath: manager.socketPath });
    await docker.run("network", "create", "--driver=overlay", "back");
    for (const { name, node, port, isReady } of SERVICES) {
      await docker.run(
        ...["service", "create", "-d", "--no-resolve-image", `--name=${name}`, "--network=back"],
        ...[`--constraint=node.hostname==${node}`, `-p${port}:3000`, `-p${port}:3000/udp`],
        ...(isReady ? [] : ["--health-cmd=false", "--health-start-period=1h"]),
        ...["process", ...NAME_SERVER],
      );
    }
    for (const name of ["unready-near", "unready-far"]) {
      await waitUntil(`the process of ${name}`, async () => {
        const state = await docker.run("service", "ps", "--format={{.CurrentState}}", name);
        return state.startsWith("Starting") || undefined;
      });
    }
  });

  afterAll(() => hosts.close());

  test.for(["h1", "h2", "h3"])("a program of %s, at each published port", async (name) => {
    const addresses = [hosts.get("h1"), hosts.get("h2")].flatMap((host) => [
      host.address,
      ipv6Of(host),
    ]);
    if (name !== "h3") addresses.push("127.0.0.1");
    const expected = new Map<string, string>();
    for (const address of addresses) {
      for (const protocol of ["tcp", "udp"]) {
        for (const service of SERVICES) {
          expected.set(
            [protocol, address, service.port].join(),
            service.isReady ? `${service.name}.1` : "",
          );
        }
      }
    }

    const unanswered = new Set(expected.keys());
    const wrong: string[] = [];
    const askAgain = async (): Promise<string[]> => {
      const cells = [...expected.keys()];
      const output = await hosts.get(name).run([process.execPath, "-e", ASK, ...cells]);
      for (const [at, answer] of (JSON.parse(output) as string[]).entries()) {
        if (answer === expected.get(cells[at]!)) unanswered.delete(cells[at]!);
        else if (answer !== "") wrong.push(`${cells[at]}: ${answer}`);
      }
      return [...unanswered];
    };
    await expect.poll(askAgain).toEqual([]);
    expect(wrong).toEqual([]);
  });

  test("a process without root, at the local ports that lead to other services", async () => {
    const [h2, h3] = [hosts.get("h2"), hosts.get("h3")];
    // `decoy` was created last, so it has variables for all others.
    const decoy = (path: string): Promise<string> => get(h3, `http://${h2.address}:3000${path}`);
    await untilAnswers(() => decoy("/via/NEAR_ADDRESS"), ["near.1"]);
    await untilAnswers(() => decoy("/via/FAR_ADDRESS"), ["far.1"]);
    for (const name of ["UNREADY_NEAR", "UNREADY_FAR"]) {
      expect(await decoy(`/env/${name}_ADDRESS`)).toMatch(/^127\.0\.0\.1:\d+$/);
      await expect(decoy(`/via/${name}_ADDRESS`)).rejects.toThrow(/502/);
    }
    const port = await decoy("/env/FAR_PORT");
    for (const address of [h2.address, `[${ipv6Of(h2)}]`]) {
      await expect(get(h3, `http://${address}:${port}/`)).rejects.toThrow(/Couldn't connect/);
    }
  });
});
