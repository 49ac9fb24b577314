import { mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  createDocker,
  createTestNode,
  type Docker,
  formSwarm,
  lines,
  type LocalNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { type Capture, createHosts, type Host, type Hosts, startCapture } from "@waggle/test-hosts";

const tags = ["hosts", "curl", "docker", "nft", "tcpdump", "wg", "wireguard-go"];

const WAIT = { pollMs: 200 };

/** Answers `/TEXT` with the text, and `/NAME/TEXT` with the answer of the service of that name. */
const SERVER = `
  require("node:http").createServer(async ({ url }, response) => {
    const [, first, second] = url.split("/");
    try {
      response.end(second ? await (await fetch("http://" + first + ":3000/" + second)).text() : first);
    } catch (error) {
      response.writeHead(502).end(String(error.cause ?? error));
    }
  }).listen(3000);`;

function service(host: string, networks: readonly string[]): object {
  const deploy = { placement: { constraints: [`node.hostname==${host}`] } };
  return { image: "process", command: [process.execPath, "-e", SERVER], networks, deploy };
}

const STACK = {
  version: "3.8",
  services: {
    web: { ...service("h1", ["open", "safe"]), ports: ["8080:3000"] },
    public: service("h2", ["open"]),
    private: service("h2", ["safe"]),
    nowhere: service("h3", ["safe"]),
  },
  networks: { open: {}, safe: { driver_opts: { encrypted: "" } } },
};

describe("encrypted networks, where h3 has no WireGuard", { tags }, () => {
  let set: Hosts | undefined;
  let hosts: readonly Host[] = [];
  let nodes: readonly LocalNode[] = [];
  let docker: Docker;

  beforeAll(async () => {
    set = await createHosts({ count: 3, engines: false });
    hosts = set.all;
    const withoutWg = join(hosts[2]!.directory, "bin");
    await mkdir(withoutWg);
    await symlink("/bin/false", join(withoutWg, "wg"));
    nodes = hosts.map((host) =>
      createTestNode({
        name: host.name,
        directory: host.directory,
        launcher: host.command(
          host.name === "h3" ? ["env", `PATH=${withoutWg}:${process.env["PATH"]}`] : [],
        ),
        listenAddress: `${host.address}:2377`,
        engine: "none",
      }),
    );
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm(nodes.slice(0, 1), nodes.slice(1), { encrypts: false });
    docker = createDocker({ directory: hosts[0]!.directory, socketPath: nodes[0]!.socketPath });
    await docker.run(..."network create -d overlay --ingress --opt encrypted ingress".split(" "));
    const file = join(hosts[0]!.directory, "stack.yml");
    await writeFile(file, JSON.stringify(STACK));
    await docker.run("stack", "deploy", "-c", file, "app");
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await set?.close();
  });

  /** Asks the published port of h2, whose task is on h1. */
  const ask = (path: string): Promise<string> =>
    hosts[1]!.run(["curl", "-sS", "--fail-with-body", "-m", "5", `http://127.0.0.1:8080/${path}`]);
  const untilAnswered = (path: string): Promise<string> => waitUntil(path, () => ask(path), WAIT);
  /** Sends a text through the plain network until it is on the link. */
  const untilSeen = (capture: Capture, text: string): Promise<void> =>
    expect
      .poll(() => untilAnswered(`public/${text}`).then(() => capture.text().includes(text)))
      .toBe(true);
  const deviceOf = async (host: Host): Promise<string> =>
    /wgle-\w+/.exec(await host.run(["ip", "-brief", "link"]))![0];
  const peersOf = async (host: Host): Promise<string[]> =>
    lines(await host.run(["wg", "show", await deviceOf(host), "peers"]));
  const kill = async (node: LocalNode): Promise<void> => {
    const exited = node.exited();
    node.signal("SIGKILL");
    await exited;
  };

  test("a text is visible on the link only in a plain network", async () => {
    const capture = await startCapture(hosts[0]!, "");
    try {
      expect(await untilAnswered("first-marker")).toBe("first-marker");
      expect(await untilAnswered("private/second-marker")).toBe("second-marker");
      await untilSeen(capture, "third-marker");
      expect(capture.text().match(/(first|second)-marker/g)).toBeNull();
    } finally {
      await capture.stop();
    }
  });

  test("published ports answer at an IPv6 address that a host gets later, through the tunnel", async () => {
    const [host, capture] = [hosts[1]!, await startCapture(hosts[0]!, "")];
    try {
      await host.run(["ip", "addr", "add", "2001:db8::2/64", "dev", "eth0", "nodad"]);
      const curl = ["curl", "-sSf", "-m", "5", "http://[2001:db8::2]:8080/ipv6-marker"];
      expect(await waitUntil("an answer", () => host.run(curl), WAIT)).toBe("ipv6-marker");
      await untilSeen(capture, "last-marker");
      expect(capture.text().includes("ipv6-marker")).toBe(false);
    } finally {
      await capture.stop();
    }
  });

  test("a node without WireGuard gets no such task or network, and the task says why", async () => {
    await expect
      .poll(() => docker.run("service", "ps", "--no-trunc", "app_nowhere"))
      .toContain("no WireGuard, which the encrypted network app_safe needs");
    expect(await hosts[2]!.run(["ip", "-brief", "link"])).not.toContain("wgl");
  });

  test("traffic continues while an agent is killed, and the next one keeps the key", async () => {
    const before = await peersOf(hosts[1]!);
    // It is the only manager. So its tasks are not replaced while it is away.
    await kill(nodes[0]!);
    expect(await ask("without-an-agent")).toBe("without-an-agent");
    await nodes[0]!.start();
    await untilAnswered("private/again");
    expect(await peersOf(hosts[1]!)).toEqual(before);
  });

  test("a host keeps its key over a reboot, and gets its networks again", async () => {
    const host = hosts[1]!;
    const before = await peersOf(hosts[0]!);
    await kill(nodes[1]!);
    // `crash` leaves the host's devices and rules.
    const devices = (await host.run(["ip", "-brief", "link"])).match(/^wgle?-\w+/gm) ?? [];
    for (const device of devices) await host.run(["ip", "link", "del", device]);
    await host.run(["nft", "flush", "ruleset"]);
    await host.crash();
    await host.reconnect();
    await nodes[1]!.start();
    await untilAnswered("private/after-a-reboot");
    expect(await peersOf(hosts[0]!)).toEqual(before);
  });

  test("a removed node is no peer any more, and removes its device", async () => {
    await kill(nodes[1]!);
    try {
      await docker.run("node", "rm", "--force", "h2");
      await expect.poll(() => peersOf(hosts[0]!)).toEqual([]);
    } finally {
      await nodes[1]!.start();
    }
    await expect.poll(() => hosts[1]!.run(["ip", "-brief", "link"])).not.toMatch(/wgl|wp/);
  });
});
