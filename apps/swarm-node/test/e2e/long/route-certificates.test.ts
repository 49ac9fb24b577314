import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm";
import { createTestNode, type LocalNode, processSpec } from "@waggle/local-swarm/testing";
import { createHosts, type Hosts, type Pebble, startPebble } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { METRICS_FLAGS, metricsUrl } from "../monitoring.ts";
import { swarmNode, trySwarmNode } from "../swarm-node-command.ts";

const SHOP = "shop.example.com";
const WRONG = "wrong.example.com";
const SERVER = `require("node:http").createServer((_, answer) => answer.end("hello")).listen(process.env.PORT)`;
const WAIT = { timeout: 30_000 };

// The hosts reach only each other, and their DNS server is Pebble's.
describe("certificates of routes", { tags: ["hosts", "pebble"] }, () => {
  let hosts: Hosts;
  let pebble: Pebble;
  let leader: LocalNode;
  let follower: LocalNode;

  const certificate = async (host: string) =>
    (await follower.client.certificates.list()).find(({ Host }) => Host === host);
  /**
   * The body and the serial number, as a client that trusts only this root gets them from a node.
   */
  const fetchFrom = async (node: string, host: string, rootFile: string): Promise<string> => {
    const to = ["--resolve", `${host}:443:${hosts.get(node).address}`, `https://${host}`];
    const curl = [
      "curl",
      "-sSf",
      "--noproxy",
      "*",
      "--cacert",
      rootFile,
      "-w",
      "\n%{certs}",
      ...to,
    ];
    const output = await hosts.get("h3").run(curl);
    return `${output.split("\n")[0]} ${/Serial Number:(\w+)/.exec(output)?.[1]}`;
  };
  const expectServed = async (host: string, rootFile: string): Promise<void> => {
    const { Serial: serial } = (await certificate(host))!;
    for (const node of ["h1", "h2"]) {
      await expect.poll(() => fetchFrom(node, host, rootFile), WAIT).toBe(`hello ${serial}`);
    }
  };

  beforeAll(async () => {
    hosts = await createHosts({ count: 3, engines: false, ownFiles: ["h1", "h2"] });
    const start = async (name: string): Promise<LocalNode> => {
      const host = hosts.get(name);
      const input = `nameserver ${hosts.get("h3").address}\n`;
      await host.run(["sh", "-c", "rm -f /etc/resolv.conf && cat > /etc/resolv.conf"], { input });
      const node = createTestNode({
        name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: `${host.address}:2377`,
        engine: "none",
        flags: METRICS_FLAGS,
      });
      await node.start();
      return node;
    };
    [leader, follower, pebble] = await Promise.all([
      start("h1"),
      start("h2"),
      startPebble({ host: hosts.get("h3") }),
    ]);
    await pebble.setAddresses(SHOP, [hosts.get("h2").address]);
    await pebble.setAddresses(WRONG, [hosts.get("h3").address]);
    await formSwarm([leader, follower], []);
    const labels = [SHOP, WRONG, "shop.test"].flatMap((host, at) => [
      [`waggle.route.r${at}.host`, host] as const,
      [`waggle.route.r${at}.port`, "3000"] as const,
    ]);
    await leader.client.services.create({
      ...processSpec("web", [process.execPath, "-e", SERVER]),
      Labels: Object.fromEntries(labels),
    });
  });

  afterAll(async () => {
    await pebble.stop();
    await hosts.close();
  });

  test("without an authority, all names have certificates of the swarm's own one", async () => {
    const states = async () =>
      (await follower.client.certificates.list()).map(({ State }) => State);
    await expect.poll(states, WAIT).toEqual(["temporary", "valid", "temporary"]);
    const rootFile = join(hosts.get("h3").directory, "root.pem");
    const root = await swarmNode(follower, "certificate", "root");
    await writeFile(rootFile, root);
    await expectServed("shop.test", rootFile);
    expect(root).not.toBe((await leader.client.swarm.inspect()).TLSInfo.TrustRoot);
  });

  test("the authority is set only with the right root and accepted terms", async () => {
    const set = ["certificate", "authority", "set", pebble.directoryUrl];
    const { certificates } = follower.client;
    await expect(
      certificates.setAuthority({ DirectoryURL: pebble.directoryUrl, AcceptTerms: true }),
    ).rejects.toThrow("--ca-file");
    set.push("--ca-file", pebble.serverRootFile);
    expect(await trySwarmNode(follower, set)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("add --accept-terms") as string,
    });
    await expect(certificates.authority()).rejects.toMatchObject({ status: 404 });
    expect(await swarmNode(follower, ...set, "--accept-terms")).toContain(pebble.directoryUrl);
  });

  test("each node serves the certificate of the authority, and then its renewal", async () => {
    await expect.poll(async () => (await certificate(SHOP))?.Summary, WAIT).toContain("Pebble");
    await expectServed(SHOP, pebble.issuingRootFile);
    const before = await certificate(SHOP);
    expect(await swarmNode(follower, "certificate", "renew", "SHOP.example.com")).toMatch(
      /^Renewed\./,
    );
    expect((await certificate(SHOP))?.Serial).not.toBe(before?.Serial);
    await expectServed(SHOP, pebble.issuingRootFile);
  });

  test("the list, a renewal and the metrics say why a name has none", async () => {
    const reason = `DNS points ${WRONG} to ${hosts.get("h3").address}, which no node advertises, and where port 80 is closed`;
    await follower.client.certificates.renew(WRONG);
    await expect(follower.client.certificates.waitForRenewal(WRONG)).rejects.toThrow(reason);
    expect(await swarmNode(follower, "certificate", "ls")).toContain(reason);
    const scrapes = [leader, follower].map((node) =>
      hosts.get(node.name).run(["curl", "-sSf", "--noproxy", "*", metricsUrl(node)]),
    );
    const metrics = (await Promise.all(scrapes)).join("");
    expect(metrics).toContain(`waggle_route_certificate_problem{host="${WRONG}",cause="dns"} 1`);
    expect(metrics).toContain(
      `waggle_route_certificate_expiry_timestamp_seconds{host="${SHOP}",source="acme"}`,
    );
  });

  test("no answer, event or log has a key", async () => {
    const paths = "swarm info acme certificates routes services tasks secrets services/web/explain";
    const answers = paths.split(" ").map((path) => follower.client.request("GET", `/${path}`));
    const events = swarmNode(follower, "events", "--since=1h", "--until=0s", "--format=json");
    const logs = [leader, follower].map((node) => readFile(node.logFile, "utf8"));
    const text = JSON.stringify(await Promise.all([...answers, events, ...logs]));
    expect(text).toContain("could not get a certificate");
    // The start of a key's PEM, of its content, and of the PEM in base64.
    expect(text).not.toMatch(/PRIVATE KEY|MIGHAgEA|LS0tLS1CRUdJTiBQUklW/);
  });

  test("the rotation of a compromised root replaces the keys of routes too", async () => {
    const root = await follower.client.certificates.root();
    expect(await swarmNode(leader, "ca", "rotate", "--compromised")).toContain("no ACME account");
    await expect.poll(() => follower.client.certificates.root(), WAIT).not.toBe(root);
    const rootFile = join(hosts.get("h3").directory, "root.pem");
    await writeFile(rootFile, await follower.client.certificates.root());
    await expect.poll(() => fetchFrom("h2", "shop.test", rootFile), WAIT).toMatch(/^hello /);
    expect((await certificate(SHOP))?.Summary).toContain("No ACME authority is set");
  });
});
