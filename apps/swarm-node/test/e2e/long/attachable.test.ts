import { HostSwarm, lines, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = ["engines", "curl", "nft"];

const IMAGE = "waggle-test:1";

/** Arguments for a container that answers HTTP requests with this text. */
const server = (text: string): string[] => [
  ...["--stop-signal", "SIGKILL", IMAGE, "sh", "-c"],
  `echo ${text} >/tmp/index.html; exec httpd -f -h /tmp`,
];

describe("containers of `docker run` in the swarm's networks", { tags }, () => {
  let swarm: HostSwarm;
  let manager: Machine;
  let worker: Machine;
  /** The container of the service `web`, on the manager. */
  let task = "";

  const docker = async ({ host, node }: Machine, ...args: string[]): Promise<string> =>
    (await host.docker(args, { env: { DOCKER_HOST: `unix://${node.socketPath}` } })).trim();
  const until = (what: string, isTrue: () => Promise<boolean>): Promise<true> =>
    waitUntil(what, async () => ((await isTrue()) ? true : undefined), { timeoutMs: 90_000 });
  const get = (machine: Machine, container: string, host: string): Promise<string> =>
    docker(machine, "exec", container, "timeout", "5", "wget", "-qO-", `http://${host}/`);
  const untilAnswer = (from: [Machine, string], host: string, text: string): Promise<true> =>
    until(`${text} from ${host}`, async () => (await get(...from, host)) === text);
  /** The swarm's networks in the machine's Engine. */
  const engineNetworks = async ({ host }: Machine): Promise<string[]> =>
    lines(await host.docker(["network", "ls", "-q", "--filter", "name=waggle"]));
  /** The attached containers of all nodes. */
  const attached = async (network: string): Promise<string[]> => {
    const format = '{{range (index .Services "").Tasks}}{{println .Name}}{{end}}';
    return lines(await docker(manager, "network", "inspect", "-v", "-f", format, network)).sort();
  };
  const untilAttached = (network: string, names: readonly string[]): Promise<true> =>
    until(`[${names.join()}] in ${network}`, async () => {
      return (await attached(network)).join() === names.join();
    });

  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 1, workers: 1 });
    [manager, worker] = swarm.machines as [Machine, Machine];
    await Promise.all([swarm.start(), loadTestImage(swarm.hosts.all)]);
    const create = (...args: string[]) =>
      docker(manager, "network", "create", "-d", "overlay", ...args);
    await create("--attachable", "--subnet", "10.20.0.0/24", "--ip-range", "10.20.0.0/25", "front");
    await create("--attachable", "--internal", "back");
    await create("closed");
    await docker(
      manager,
      ...["service", "create", "-d", "--no-resolve-image", "--name", "web", "--network", "front"],
      ...["--network", "name=back,alias=inner", "--constraint", "node.role==manager"],
      ...["--hostname", "web-{{.Task.Slot}}", "--dns-option", "ndots:2"],
      ...server("web"),
    );
    await until("the task", async () => (task = await docker(manager, "ps", "-q")) !== "");
  });

  afterAll(() => swarm.close());

  test("on a worker: chosen address, names in both directions, also after a restart", async () => {
    await docker(
      worker,
      ...["run", "-d", "--name", "db", "--network", "front", "--ip", "10.20.0.200"],
      ...["--network-alias", "store", ...server("db")],
    );
    for (const name of ["web", "web-1", task, "tasks.web.front"]) {
      await untilAnswer([worker, "db"], name, "web");
    }
    expect(await docker(manager, "exec", task, "cat", "/etc/resolv.conf")).toContain("ndots:2");
    for (const name of ["db", "store", "10.20.0.200"]) {
      await untilAnswer([manager, task], name, "db");
    }
    const format = "{{range .Containers}}{{.Name}} {{.IPv4Address}}{{end}}";
    expect(await docker(worker, "network", "inspect", "-f", format, "front")).toBe(
      "db 10.20.0.200/24",
    );
    const address = "{{.HostConfig.NetworkMode}} {{.NetworkSettings.Networks.front.IPAddress}}";
    expect(await docker(worker, "inspect", "-f", address, "db")).toBe("front 10.20.0.200");
    const listed = ["ps", "--filter", "network=front", "--format", "{{.Names}} {{.Networks}}"];
    expect(await docker(worker, ...listed)).toBe("db front");
    await expect(get(worker, "db", "inner")).rejects.toThrow();

    await docker(worker, "restart", "db");
    await untilAnswer([manager, task], "store", "db");
  });

  test("refuses other networks, used addresses and further addresses", async () => {
    const create = (...args: string[]) => docker(worker, "create", "--network", ...args, IMAGE);
    await expect(create("closed")).rejects.toThrow(/network closed not manually attachable/);
    await expect(create("front", "--ip", "10.20.0.200")).rejects.toThrow(/is in use/);
    await expect(create("front", "--ip6", "2001:db8::7")).rejects.toThrow(/only the IPv4 address/);
    // The Engine refuses this one, after it got an address.
    await expect(create("front", "--name", "db")).rejects.toThrow(/already in use/);
    expect(await attached("front")).toEqual(["db"]);
  });

  test("connects a running container, and disconnects it", async () => {
    await docker(worker, "run", "-d", "--name", "late", ...server("late"));
    await docker(worker, "network", "connect", "--alias", "guest", "back", "late");
    await docker(worker, "network", "connect", "back", "db");
    await untilAnswer([worker, "late"], "inner", "web");
    await untilAnswer([worker, "db"], "inner", "web");
    await untilAnswer([manager, task], "guest", "late");

    await docker(worker, "network", "disconnect", "back", "db");
    expect(await attached("back")).toEqual(["late"]);
  });

  test("refuses to connect the container of a task", async () => {
    await docker(manager, "network", "create", "-d", "overlay", "--attachable", "more");
    await expect(docker(manager, "network", "connect", "more", task)).rejects.toThrow(
      "docker service update --network-add more web",
    );
    await docker(manager, "network", "rm", "more");
  });

  test("a refused connect leaves nothing, and a stopped container survives a prune", async () => {
    await docker(
      manager,
      "network",
      "create",
      "-d",
      "overlay",
      "--attachable",
      "--subnet",
      "10.30.0.0/24",
      "side",
    );
    await docker(worker, "run", "-d", "--name", "box", "--cap-add", "NET_ADMIN", ...server("box"));
    const connect = (...args: string[]) =>
      docker(worker, "network", "connect", ...args, "side", "box");
    await expect(connect("--ip6", "2001:db8::7")).rejects.toThrow(/only the IPv4 address/);
    await docker(worker, "exec", "box", "ip", "route", "add", "10.30.0.0/24", "dev", "eth0");
    await expect(connect()).rejects.toThrow(/conflicts with existing route/);
    expect(await attached("side")).toEqual([]);
    await docker(manager, "network", "rm", "side");
    await docker(worker, "restart", "box");

    await docker(manager, "network", "create", "-d", "overlay", "--attachable", "side");
    await connect();
    await docker(worker, "stop", "box");
    expect(await worker.host.docker(["network", "prune", "-f"])).toContain("waggle-");
    await docker(worker, "start", "box");
    await untilAnswer([worker, "box"], "box", "box");
    await docker(worker, "rm", "-f", "box");
    await until(
      "the removal",
      async () => (await docker(manager, "network", "rm", "side")) === "side",
    );
  });

  test("a connected container keeps the names of a network of its Engine", async () => {
    await docker(worker, "network", "create", "local");
    // Nothing answers at this DNS server.
    const dns = ["--dns", manager.host.address];
    await docker(worker, "run", "-d", "--name", "both", ...dns, ...server("both"));
    await docker(worker, "network", "connect", "front", "both");
    await docker(worker, "network", "connect", "--alias", "nearby", "local", "both");
    await untilAnswer([worker, "both"], "nearby", "both");
    await untilAnswer([worker, "both"], "web", "web");
    await docker(worker, "rm", "-f", "both");
    await untilAttached("front", ["db"]);
  });

  test("a name counts before the start of the id of an Engine's network", async () => {
    const name = (await docker(manager, "network", "inspect", "-f", "{{.Id}}", "none")).slice(0, 8);
    await docker(manager, "network", "create", "-d", "overlay", "--attachable", name);
    await docker(manager, "create", "--name", "hex", "--network", name, IMAGE, "true");
    expect(await attached(name)).toEqual(["hex"]);
    await docker(manager, "network", "disconnect", name, "hex");
    expect(await attached(name)).toEqual([]);
    await docker(manager, "rm", "hex");
  });

  test("on a manager: frees the address after --rm; an internal network has no way out", async () => {
    const script = `until timeout 5 wget -qO- http://inner/; do :; done; timeout 5 wget -qO- http://${worker.host.address}:2377/ 2>&1; true`;
    const output = await docker(
      manager,
      "run",
      "--rm",
      "--network",
      "back",
      IMAGE,
      "sh",
      "-c",
      script,
    );
    expect(lines(output)).toEqual(["web", expect.stringMatching(/refused|unreachable/)]);
    await untilAttached("back", ["late"]);
  });

  test("with a label, containers on both nodes see the client's address", async () => {
    const script = `mkdir /tmp/cgi-bin; printf '#!/bin/sh\\necho; echo $SLOT $REMOTE_ADDR' >/tmp/cgi-bin/who; chmod +x /tmp/cgi-bin/who; exec httpd -f -p 0.0.0.0:80 -h /tmp`;
    await docker(
      manager,
      ...["service", "create", "-d", "--no-resolve-image", "--name", "who", "--network", "closed"],
      ...["--label", "waggle.client-address=keep", "-p", "8080:80", "-e", "SLOT={{.Task.Slot}}"],
      ...["--replicas", "2", "--replicas-max-per-node", "1", "--stop-signal", "SIGKILL"],
      ...[IMAGE, "sh", "-c", script],
    );
    const { host } = worker;
    const url = `http://${manager.host.address}:8080/cgi-bin/who`;
    const seen = new Set<string>();
    await until("both tasks", async () => {
      return seen.add((await host.run(["curl", "-sSf", "-m", "5", url])).trim()).size > 1;
    });
    expect([...seen].sort()).toEqual([`1 ${host.address}`, `2 ${host.address}`]);
  });

  test("keeps containers over a restart of the agent, and notices what went meanwhile", async () => {
    const exited = worker.node.exited();
    worker.node.signal("SIGKILL");
    await exited;
    const lookUp = ["exec", "db", "nslookup", "-type=a", "store.front."];
    await until("the stand-in", async () =>
      (await worker.host.docker(lookUp)).includes("10.20.0.200"),
    );
    await docker(manager, "service", "rm", "who");
    // As if the agent was killed between the removal of the task's container and that of its
    // networks.
    const who = await worker.host.docker(["ps", "-aq", "--filter", "name=who"]);
    await worker.host.docker(["rm", "-f", "late", ...lines(who)]);
    await worker.host.run(["ip", "link", "set", "eth0", "mtu", "1400"]);
    await worker.node.start();
    await untilAttached("back", []);
    await untilAttached("front", ["db"]);
    await untilAnswer([worker, "db"], "web", "web");
    await until("only the network of db in the worker's Engine", async () => {
      return (await engineNetworks(worker)).length === 1;
    });
  });

  test("running and new containers get the smaller MTU of the restarted node", async () => {
    await docker(manager, "run", "-d", "--name", "new", "--network", "front", ...server("new"));
    for (const [machine, container] of [
      [worker, "db"],
      [manager, task],
      [manager, "new"],
    ] as const) {
      await until(`the MTU of ${container}`, async () => {
        return (await docker(machine, "exec", container, "ip", "link")).includes("mtu 1258");
      });
    }
    await docker(manager, "exec", task, "sh", "-c", "head -c 300000 /dev/zero >/tmp/large");
    const script = "timeout 20 wget -qO- http://web/large | wc -c";
    expect(await docker(worker, "exec", "db", "sh", "-c", script)).toBe("300000");
    await docker(manager, "rm", "-f", "new");
    await untilAttached("front", ["db"]);
  });

  test("keeps the network until the container's node is removed", async () => {
    await docker(manager, "service", "rm", "web");
    await expect(docker(manager, "network", "rm", "front")).rejects.toThrow(
      new RegExp(`in use by container db on node ${worker.host.name}`),
    );
    await docker(manager, "node", "rm", "--force", worker.host.name);
    await docker(manager, "network", "rm", "front", "back");
    await until("no network of the swarm in the worker's Engine", async () => {
      return (await engineNetworks(worker)).length === 0;
    });
  });

  test("a node that leaves removes the containers of its tasks, and their networks", async () => {
    await until(
      "the end of earlier tasks",
      async () => (await engineNetworks(manager)).length === 0,
    );
    await docker(
      manager,
      ...["service", "create", "-d", "--no-resolve-image", "--name", "last", "--network", "closed"],
      ...server("last"),
    );
    await until("the task", async () => (await docker(manager, "ps")).includes("last"));
    await docker(manager, "swarm", "leave", "--force");
    // Their subnets would conflict with those of the next swarm.
    expect(await engineNetworks(manager)).toEqual([]);
    expect(await manager.host.docker(["ps", "-aq"])).toBe("");
  });
});
