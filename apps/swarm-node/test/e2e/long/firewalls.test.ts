import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = [
  "hosts",
  "sshd",
  "sudo",
  "nft",
  "iptables",
  "conntrack",
  "curl",
  "wg",
  "wireguard-go",
  "ufw",
  "firewalld",
  "dbus-daemon",
];

const PROJECT = `name: shop
services:
  web:
    image: process
    command: [node, -e, "http.createServer((_, r) => r.end(os.hostname())).listen(80)"]
    ports: ["8080:80"]
    x-routes: { host: shop.test, port: 80 }
    deploy: { mode: global }
`;

const START_UFW = "ufw logging off; ufw allow 22/tcp; ufw --force enable";
const START_FIREWALLD = `mkdir -p /run/dbus; dbus-daemon --system --fork
setsid firewalld --nofork >/dev/null 2>&1 &`;

describe("machines whose firewalls allow only ssh", { tags, timeout: 600_000 }, () => {
  let laptop: Laptop;
  let before: string[];
  const on = (name: string, script: string) => laptop.hosts.get(name).run(["sh", "-ec", script]);
  const run = (line: string) =>
    laptop.shell(`swarm-node ${line} 2>&1`, {
      names: { "shop.test": "10.88.0.1" },
      timeoutMs: 300_000,
    });
  const rules = () =>
    Promise.all([
      on("h1", "ufw show added"),
      on("h2", "firewall-cmd --list-all-zones; firewall-cmd --permanent --list-all-zones"),
    ]);

  beforeAll(async () => {
    laptop = await createLaptop({ servers: 2, engines: false });
    await writeFile(join(laptop.host.directory, "compose.yaml"), PROJECT);
    await on("h2", START_FIREWALLD);
    await on("h1", START_UFW);
    await on("h2", "until firewall-cmd --state; do sleep 0.2; done");
    // Packets of h1 pass only this zone, and those of the laptop pass the default one.
    await on("h2", "firewall-cmd --zone=internal --add-source=10.88.0.0/31");
    before = await rules();
  });
  afterAll(() => laptop.close());

  test("keep their rules without consent, and `deploy` and `doctor` name the closed port", async () => {
    expect(await run("machine add deploy@h1 --encrypt")).toMatch(
      /ufw allow 80,443\/tcp.*--open-ports/s,
    );
    expect(await rules()).toEqual(before);
    const deployed = await run("deploy --yes");
    expect(deployed).toContain("shop_web is published at https://shop.test");
    expect(deployed).toMatch(
      /^Warning: port 443 of h1 .*machine add ssh:..deploy@h1 --open-ports/m,
    );
    expect(await run("doctor").catch(String)).toMatch(/^WARNING +this machine -> h1: port 443 /m);
  });

  test("serve a route through their tunnels, and keep the nodes' port closed to others", async () => {
    expect(await run("machine add root@h2 --open-ports")).not.toContain("blocked");
    for (const address of ["10.88.0.1", "10.88.0.2"]) {
      const ask = `curl -sk -m 5 --connect-to ::${address}: https://shop.test/`;
      for (const task of ["h1", "h2"]) {
        await expect.poll(() => laptop.shell(ask).catch(String)).toBe(task);
      }
      const connect = `curl -s -m 1 -w %{num_connects} ${address}:2377 || true`;
      expect(await laptop.shell(connect)).toBe("0");
    }
    expect(await run("deploy --yes")).toContain("shop_web answers at https://shop.test");
    expect(await run("doctor network")).not.toMatch(/WARNING|FAULT/);
    expect(await run("machine add root@h2")).not.toMatch(/ufw|firewall/);
  });

  test("get advice from `doctor` for a zone that takes the packets of nodes and tasks", async () => {
    const home = "firewall-cmd --zone=home";
    await on(
      "h2",
      `${home} --add-port=2377/tcp --add-port=2377/udp; ${home} --add-source=10.0.0.0/8`,
    );
    const found = await run("doctor network").catch(String);
    await on(
      "h2",
      `${home} --remove-source=10.0.0.0/8; ${home} --remove-port=2377/tcp --remove-port=2377/udp`,
    );
    expect(found).toMatch(/h1 -> h2: UDP port 4788 .* Fix: on h2: firewall-cmd --zone=home /);
    expect(found).toMatch(/WARNING +h2: the zone home .* contains addresses of tasks/);
  });

  test("let in a manager with a new address, although they have no quorum without it", async () => {
    await on("h2", "ip -4 address flush dev eth0; ip address add 10.88.0.22/24 dev eth0");
    await expect.poll(() => on("h2", "cat /var/lib/waggle/address.json")).toContain("10.88.0.22");
    await run("context rm default ssh://root@h2");
    await run("context add default ssh://root@10.88.0.22");
    expect(await run("doctor").catch(String)).toMatch(
      /moved to 10.88.0.22:2377, but the swarm still has it at 10.88.0.2:2377.*--open-ports/,
    );
    const added = await run("machine add root@10.88.0.22 --open-ports");
    expect(added).toContain("Removed the rules for 10.88.0.2 from ufw");
    expect(added).toContain("h2 is a manager of the swarm, at 10.88.0.22");
  });

  test("lose the rules of each machine that is removed", async () => {
    await run("machine rm h2");
    const [first, second] = await rules();
    expect(first).toContain("80,443/tcp");
    expect(first).not.toContain("10.88.0.2");
    expect(second).toBe(before[1]);
    await run("machine rm h1 --force");
    expect(await rules()).toEqual(before);
  });
});

test(
  "machines that are added at the same time lose no rule",
  { tags, timeout: 600_000 },
  async () => {
    await using laptop = await createLaptop({ servers: 3, engines: false });
    const hosts = ["h1", "h2", "h3"].map((name) => laptop.hosts.get(name));
    await Promise.all(hosts.map((host) => host.run(["sh", "-ec", START_UFW])));
    const add = (line: string) =>
      laptop.shell(`swarm-node machine add --open-ports ${line} 2>&1`, { timeoutMs: 300_000 });
    await add("root@h1");
    const outputs = await Promise.all([add("root@h2 --role worker"), add("root@h3 --role worker")]);
    // A lost rule would be added again.
    expect(outputs.join().match(/Added .* root@h1/g)).toHaveLength(2);
    for (const host of hosts) {
      expect((await host.run(["ufw", "show", "added"])).match(/allow from/g)).toHaveLength(4);
    }
  },
);
