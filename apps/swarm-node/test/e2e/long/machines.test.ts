import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

describe("machines over a real ssh", { tags: ["hosts", "sshd", "sudo"] }, () => {
  let laptop: Laptop;
  beforeAll(async () => {
    laptop = await createLaptop({ servers: 3, engines: false });
  });
  afterAll(() => laptop.close());

  const run = (line: string, input?: string) => laptop.run(line.split(" "), { input });
  const asGuest = (line: string) =>
    laptop.run(line.split(" "), { env: { WAGGLE_SUDO_PASSWORD: "secret" } });

  test("become a swarm, with sudo and without root", async () => {
    expect(await run("machine add deploy@h1")).toMatch(
      /NOT return after a reboot.*no Docker Engine.*go to the context default.*h1 is a manager/s,
    );
    expect(await run("machine add guest@h2 --role worker")).toContain("h2 is a worker");
    expect(await run("context ls")).toMatch(/^default \* +ssh:\/\/deploy@h1$/m);
  });

  test("serve commands with streams", async () => {
    await run("service create -d --name web --mode global process node -e setInterval(Date,1e6)");
    await expect.poll(() => run("exec -i web.h2 cat", "hello").catch(String)).toBe("hello");
    const dashboard = laptop.start(["dashboard"]);
    await expect.poll(() => dashboard.output()).toContain("#token=");
    const page = "fetch(process.argv[1]).then(({ status }) => console.log(String(status)))";
    const link = dashboard.output().trim();
    expect(await laptop.host.run([process.execPath, "-e", page, link])).toBe("200\n");
    dashboard.process.kill("SIGINT");
    expect(await dashboard.result).toMatchObject({ code: 0 });
  });

  test("get Node, and a node of root after the password of sudo", async () => {
    const h3 = laptop.hosts.get("h3");
    const rule = 'echo "guest ALL=(ALL) ALL" >/etc/sudoers.d/guest; echo guest:secret | chpasswd';
    await h3.run(["sh", "-c", rule]);
    await expect(run("machine add guest@h3")).rejects.toThrow("sudo needs a password");
    // A small program in the place of the Node project's.
    await laptop.shell(`mkdir -p node-v26.1.0-linux-${process.arch}/bin && cd node-v26*
      printf '#!/bin/sh\\nexec ${process.execPath} "$@"\\n' >bin/node; cd ..; tar -czf node.tgz node-v26*`);
    expect(
      await asGuest(
        `machine add guest@h3 --role worker --node-archive ${laptop.host.directory}/node.tgz`,
      ),
    ).toMatch(
      /Sending Node 26.1.0.*in \/usr\/local.*Checking the ports between h3 and h1, h2.*h3 is a worker/s,
    );
    expect(await h3.run(["cat", "/usr/local/bin/swarm-node"])).toContain(
      "exec /usr/local/lib/waggle/bin/node ",
    );
    const doctor = "doctor --context ssh://guest@h3";
    expect(await run(doctor).catch(String)).toContain("some checks need root");
    expect(await asGuest(doctor).catch(String)).toMatch(/^ok +guest@h3 certificate/m);
    expect(await run("machine ls")).toMatch(/^h3 +guest@h3 +worker +ready +10.88.0.3 +\d/m);
  });

  test("are all checked before one is updated", async () => {
    // The leader comes last, and only there this Node does not start.
    await laptop.shell(`mkdir -p node-v26.2.0-linux-${process.arch}/bin && cd node-v26.2*
      printf '#!/bin/sh\\n[ $(hostname) != h1 ] || exit 127\\nexec ${process.execPath} "$@"\\n' >bin/node
      cd ..; tar -czf picky.tgz node-v26.2*`);
    const h3 = laptop.hosts.get("h3");
    const look = () =>
      h3.run(["sh", "-c", "cat /var/lib/waggle/node.pid; ls /usr/local/lib/waggle/bin"]);
    const before = await look();
    await expect(
      asGuest(`machine update --node-archive ${laptop.host.directory}/picky.tgz`),
    ).rejects.toThrow(/no node was changed.\n.*deploy@h1: .*cannot be used there/);
    expect(await look()).toBe(before);
  });

  test("are updated in order, until one fails", async () => {
    const h3 = laptop.hosts.get("h3");
    const pid = () => laptop.hosts.get("h1").run(["cat", "/var/lib/waggle/node.pid"]);
    const before = await pid();
    // The launcher tells which release a machine has.
    for (const server of [laptop.hosts.get("h1"), h3]) {
      await server.run(["sh", "-c", "echo '# earlier' >>/usr/local/bin/swarm-node"]);
    }
    await h3.run(["mv", "/var/lib/waggle/node.pid", "/var/lib/waggle/pid"]);
    await expect(asGuest("machine update")).rejects.toThrow(/stopped at h3.*Not changed: h1/s);
    expect(await pid()).toBe(before);
    await h3.run(["mv", "/var/lib/waggle/pid", "/var/lib/waggle/node.pid"]);
    // A node that joined by hand has no label.
    await run("node update --label-rm waggle.ssh h3");
    await h3.run(["sh", "-c", 'usermod -aG "$(stat -Lc %G /run/waggle/docker.sock)" deploy']);
    expect(await run("machine ls")).toMatch(/^h3 +deploy@h3 /m);
    expect(await asGuest("machine update guest@h3")).toContain("1 of 1: h3");
    await run("autolock on");
    expect(await asGuest("machine update --parallelism 2")).toMatch(
      /1 of 3: h2\n2 of 3: h3\n.*(h[23] runs .*){2}3 of 3: h1.*All machines/s,
    );
    expect(await pid()).not.toBe(before);
    await run("autolock off");
  });

  test("roll back only an update that is held", async () => {
    const shell = (script: string) => laptop.hosts.get("h3").run(["sh", "-c", script]);
    const commandLine = () => shell("cat /proc/$(cat /var/lib/waggle/node.pid)/cmdline");
    await expect(asGuest("machine update --rollback h3")).rejects.toThrow("no update is held");
    await shell(
      'cd /usr/local/lib/waggle/releases && own=$(ls) && cp -r "$own" earlier && sed -i "s/$own/earlier/" /usr/local/bin/swarm-node',
    );
    expect(await asGuest("machine update --hold h3")).toContain("The update is held");
    expect(await commandLine()).toContain("--hold-upgrade");
    expect(await asGuest("machine update --rollback h3")).toContain("Rolled back: h3.");
    expect(await commandLine()).toContain("/releases/earlier/");
    expect(await commandLine()).not.toContain("--hold-upgrade");
  });

  test("follow a promotion, and return after they were reinstalled or removed", async () => {
    await run("node update --role manager h3");
    await expect
      .poll(() => run("node ls").then(() => run("context ls")))
      .toContain("ssh://guest@h3");
    await run("node update --role worker h3");
    await expect.poll(() => run("node ls")).not.toContain("reachable");
    expect(await run("context ls")).not.toContain("h3");
    await run("node rm --force h3");
    expect(await asGuest("machine add guest@h3 --role worker")).toMatch(
      /was removed.*h3 is a worker/s,
    );
    await run("leave --context ssh://guest@h3");
    expect(await asGuest("machine add guest@h3")).toMatch(
      /former node.*Removed it.*2 managers.*h3 is a manager/s,
    );
  });

  test("take a new address, and keep running after a wrong one", async () => {
    await laptop.hosts.get("h1").run(["ip", "address", "add", "10.88.0.101/24", "dev", "eth0"]);
    await expect(run("machine add deploy@h1 --advertise-addr eth9")).rejects.toThrow(
      /eth9.*former options/,
    );
    expect(await run("machine add deploy@h1 --advertise-addr 10.88.0.101")).toContain(
      "at 10.88.0.101",
    );
  });

  test("are removed only if no service needs them, and keep nothing but the user's files", async () => {
    await run("service create -d --name only --constraint node.hostname==h3 process sleep 999");
    await expect.poll(() => run("service ps only")).toMatch(/running +running/i);
    await expect(asGuest("machine rm h3")).rejects.toThrow(
      /services need h3. Nothing was changed.*only/s,
    );
    await expect(run("machine rm unknown")).rejects.toThrow("has no machine unknown");
    await run("service rm only");
    const h3 = laptop.hosts.get("h3");
    await h3.run(["touch", "/var/lib/waggle/swarm.backup"]);
    expect(await asGuest("machine rm h3")).toMatch(/Draining.*Demoting.*has left.*uninstalled/s);
    const found = await h3.run([
      "sh",
      "-c",
      "find /usr/local/bin /usr/local/lib /var/lib/waggle /var/lib/.wag* /run -maxdepth 1 2>&1 | grep -i '^/.*\\(waggle\\|swarm-node\\)'",
    ]);
    expect(found).toBe("/var/lib/waggle\n/var/lib/waggle/swarm.backup\n");
    expect(await run("machine ls")).not.toContain("h3");
    await expect(run("machine rm h1 --force")).rejects.toThrow("h1 is the only manager");
  });

  test("are left as they are by a second run, and by one for another swarm", async () => {
    const pid = () => laptop.hosts.get("h1").run(["cat", "/var/lib/waggle/node.pid"]);
    const before = await pid();
    expect(await run("machine add deploy@h1")).toContain("h1 is a manager");
    await run("leave --context ssh://guest@h2");
    await run("init --context ssh://guest@h2");
    await run("context add second guest@h2");
    await expect(run("machine add deploy@h1")).rejects.toThrow("belongs to another swarm");
    expect(await pid()).toBe(before);
  });
});

test(
  "a machine that is added before the lost manager is removed takes its place",
  { tags: ["hosts", "sshd"] },
  async () => {
    const laptop = await createLaptop({ servers: 4, engines: false });
    onTestFinished(() => laptop.close());
    const run = (line: string) => laptop.run(line.split(" "));
    for (const name of ["h1", "h2", "h3"]) await run(`machine add root@${name}`);
    await laptop.hosts.get("h2").crash();
    await expect.poll(() => run("node ls")).toMatch(/ h2 +down /);
    expect(await run("machine add root@h4")).toMatch(/machine rm h2 --force.*h4 is a worker/s);
    // A manager has no context.
    await laptop.hosts
      .get("h1")
      .run(["/usr/local/bin/swarm-node", "machine", "rm", "h2", "--force"]);
    const nodes = await run("node ls");
    expect(nodes).not.toContain(" h2 ");
    expect(nodes.match(/ ready +active +(leader|reachable) /g)).toHaveLength(3);
  },
);

test(
  "two machines behind 1:1 NAT become a swarm that encrypts",
  { tags: ["hosts", "sshd", "iptables", "wg", "wireguard-go"] },
  async () => {
    const laptop = await createLaptop({ servers: 2, engines: false });
    onTestFinished(() => laptop.close());
    // The laptop is the router of both clouds.
    await laptop.shell(`sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0
    iptables -I FORWARD -m conntrack ! --ctstate DNAT -j DROP
    for n in 1 2; do
      ip address add 172.31.$n.1/24 dev eth0
      ip route add 203.0.113.$n dev eth0
      iptables -t nat -I PREROUTING -d 203.0.113.$n -j DNAT --to 172.31.$n.2
      iptables -t nat -I OUTPUT -d 203.0.113.$n -j DNAT --to 172.31.$n.2
      iptables -t nat -I POSTROUTING -s 172.31.$n.2 -j SNAT --to 203.0.113.$n
    done`);
    for (const [index, server] of laptop.servers.entries()) {
      const net = `172.31.${index + 1}`;
      const move = `ip -4 address flush dev eth0; ip address add ${net}.2/24 dev eth0; ip route replace default via ${net}.1`;
      await server.run(["sh", "-c", move]);
    }
    const add = (host: string) => laptop.run(["machine", "add", `root@${host}`]);
    expect(await add("203.0.113.1")).toMatch(/encrypts the traffic.*at 203.0.113.1/s);
    await laptop.shell("iptables -I FORWARD -p udp --dport 4788 -j DROP");
    await expect(add("203.0.113.2")).rejects.toThrow(/network does not work.*UDP port 4788/s);
    await laptop.shell("iptables -D FORWARD -p udp --dport 4788 -j DROP");
    expect(await add("203.0.113.2")).toContain("h2 is a manager of the swarm, at 203.0.113.2.");
  },
);
