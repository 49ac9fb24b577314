import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { NetworkBridge } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe("hosts with a Docker Engine, whose firewall is closed", { tags: ["engines"] }, () => {
  let lab: Lab;
  let client: RemoteProcess;

  beforeAll(async () => {
    lab = await createLab(2, { engines: true });
    await loadTestImage(lab.hosts);
    // On the second host, the Engine does not know the network.
    const tasks = await startWeb(lab);
    await tasks[1]!.kill();
    client = lab.startClient(2);
    const { bridge, subnet, gateway, mtu, dnsServers } = (await lab.agents[1]!.call(
      "bridgeOf",
      "1",
    )) as NetworkBridge;
    const host = lab.hosts[0]!;
    // Engine 28 chooses random MAC addresses. Engine 20.10 does not have the option for one
    // network.
    const major = parseInt(await host.docker(["version", "--format", "{{.Server.Version}}"]));
    await host.docker([
      ...["network", "create", "--driver", "bridge", "--subnet", subnet, "--gateway", gateway],
      ...["--opt", `com.docker.network.bridge.name=${bridge}`],
      ...["--opt", `com.docker.network.driver.mtu=${mtu}`, "front"],
    ]);
    await host.docker([
      ...[
        "run",
        "--detach",
        "--stop-signal",
        "KILL",
        "--name",
        "web.1.task",
        "--network",
        "front",
        "--ip",
        "10.20.1.11",
      ],
      ...(major >= 28 ? ["--mac-address", "02:42:0a:14:01:0b"] : []),
      ...dnsServers.flatMap((server) => ["--dns", server]),
      ...[
        "waggle-test:1",
        "sh",
        "-c",
        "mkdir -p /srv/site; echo container >/srv/site/index.html; exec httpd -f -p 80 -h /srv/site",
      ],
    ]);
    await lab.agents[1]!.call("containerStarted", "1");
    await untilListening();
  });

  afterAll(() => lab.close());

  const inContainer = (command: string): Promise<string> =>
    lab.hosts[0]!.docker(["exec", "web.1.task", "sh", "-c", command]);
  /** The Engine reports a container as started before its server listens. */
  const untilListening = (): Promise<unknown> =>
    inContainer("until wget -qO- http://127.0.0.1/; do sleep 0.1; done");

  test("a container is reached through the published port of both hosts", async () => {
    // The process answers with its name to whatever is said, and the container in HTTP.
    for (const { address } of lab.hosts) {
      const answers = (await client.call("askAll", 2, "tcp", address, 8080)) as string[];
      expect(answers.map((answer) => answer.slice(0, 5)).sort()).toEqual(["HTTP/", "web.2"]);
    }
  });

  test("a container calls its own service by name, and gets itself and others", async () => {
    const ask = "for i in 1 2; do printf 'hello\n\n' | nc -w 20 web 80 | head -c 5; echo; done";
    expect((await inContainer(ask)).trim().split("\n").sort()).toEqual(["HTTP/", "web.2"]);
  });

  test("the Engine's additions to the bridge are accepted, and its rules are not changed", async () => {
    const rules = (): Promise<string> => lab.hosts[0]!.run(["iptables", "-S"]);
    const before = await rules();
    expect(before).toContain("-P FORWARD DROP");
    expect(before).toContain("-A DOCKER-USER -j WAGGLE");
    await lab.agents[1]!.call("takeMessages");
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
    expect(await rules()).toBe(before);
  });

  test("a bridge that the Engine creates for a removed network loses its route", async () => {
    const host = lab.hosts[0]!;
    const { bridge } = (await lab.agents[1]!.call("bridgeOf", "1")) as NetworkBridge;
    const option = `com.docker.network.bridge.name=${bridge}9`;
    await host.docker(["network", "create", "--subnet", "10.20.9.0/24", "--opt", option, "old"]);
    const routes = () => lab.agents[1]!.call("runTimers").then(() => host.run(["ip", "route"]));
    await expect.poll(routes).not.toContain("10.20.9.0/24");
    await host.docker(["network", "rm", "old"]);
  });

  test("after a restart of the Engine the network goes on", async () => {
    await lab.hosts[0]!.stopEngine();
    await lab.hosts[0]!.startEngine();
    await lab.agents[1]!.call("compare");
    await lab.hosts[0]!.docker(["start", "web.1.task"]);
    await lab.agents[1]!.call("containerStarted", "1");
    await untilListening();
    expect(await client.call("askAll", 4, "tcp", "10.20.1.5", 80)).toHaveLength(4);
    await lab.agents[1]!.call("close", false);
    expect(await lab.hosts[0]!.run(["iptables", "-S"])).not.toContain("WAGGLE");
    expect(await lab.hosts[0]!.run(["sysctl", "-n", "net.ipv4.ip_forward"])).toBe("1\n");
  });
});
