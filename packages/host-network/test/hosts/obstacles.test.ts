import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb, web } from "../support/web.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe(
  "a host that refuses parts of a change",
  { tags: ["hosts", "nft", "ss", "conntrack"] },
  () => {
    let lab: Lab;
    let agent: RemoteProcess;
    let task: RemoteProcess;
    const run = (command: string): Promise<string> => lab.hosts[0]!.run(command.split(" "));

    beforeAll(async () => {
      lab = await createLab(1);
      task = (await startWeb(lab))[1]!;
      agent = lab.agents[1]!;
    });

    afterAll(() => lab.close());

    test("a half-closed connection is remembered for an hour", async () => {
      await task.call("halfClose", await task.call("open", "tcp", "10.20.1.5", 80));
      const flows = await run("conntrack -L -p tcp --orig-dst 10.20.1.5 --state CLOSE_WAIT");
      expect(Number(/(\d+) CLOSE_WAIT/.exec(flows)?.[1])).toBeGreaterThan(3_000);
    });

    test("only the network whose tunnel cannot be created waits, until it can", async () => {
      await run("ip link add foreign type vxlan id 4098 dstport 4789 nolearning");
      const addresses = [{ networkId: "1", virtualIp: "10.20.1.7", names: [] }];
      const change = {
        networks: { put: [lab.networkOn(1, 2), lab.networkOn(1, 3)] },
        services: { put: [{ ...web, addresses }] },
      };
      await expect(agent.call("apply", change)).rejects.toThrow("incomplete");
      expect(await agent.call("obstacles")).toEqual([
        {
          kind: "network",
          id: "2",
          message: expect.stringContaining("link add wglx-4098") as string,
        },
      ]);
      expect(await task.call("whoAnswers", "tcp", "10.20.1.7", 80)).toBe("web.1");
      await run("ip link del foreign");
      expect(await agent.call("runTimers")).toBe(true);
      expect(await agent.call("obstacles")).toEqual([]);
    });

    test("a program that fails is an obstacle of the whole host", async () => {
      await agent.call("breakProgram", "nft");
      await expect(agent.call("compare")).rejects.toThrow("incomplete");
      expect(await agent.call("obstacles")).toEqual([
        { kind: "host", message: "nft: it is broken" },
      ]);
      await agent.call("breakProgram");
      expect(await agent.call("runTimers")).toBe(true);
      expect(await agent.call("obstacles")).toEqual([]);
    });

    test("a missing iptables is reported if the host's firewall needs it", async () => {
      await agent.call("breakProgram", "iptables");
      await agent.call("compare");
      expect(await agent.call("obstacles")).toEqual([]);
      await run("iptables -P FORWARD DROP");
      await agent.call("compare");
      expect(await agent.call("obstacles")).toMatchObject([{ kind: "program", id: "iptables" }]);
      await run("iptables -P FORWARD ACCEPT");
      await agent.call("breakProgram", "conntrack");
      await agent.call("compare");
      expect(await agent.call("obstacles")).toMatchObject([{ kind: "program", id: "conntrack" }]);
      await agent.call("breakProgram");
      await agent.call("compare");
      expect(await agent.call("obstacles")).toEqual([]);
    });

    test("a program that restarts gets its address of a published port back", async () => {
      const ports = [{ protocol: "tcp", publishedPort: 53, targetPort: 80, networkId: "1" }];
      for (let start = 0; start < 2; start += 1) {
        const resolver = lab.startClient(1);
        await resolver.call("serve", 53, "127.0.0.53");
        await agent.call("apply", { services: { put: [{ ...web, ports }] } });
        await agent.call("runTimers");
        expect(await resolver.call("whoAnswers", "tcp", "127.0.0.53", 53)).toBe("another program");
        expect(await resolver.call("whoAnswers", "tcp", "10.88.0.1", 53)).toBe("web.1");
        expect(await agent.call("problems")).toEqual([]);
        await resolver.kill();
        await agent.call("runTimers");
      }
    });

    test("a new port in a bridge is set up without a call, as after a restart of a container", async () => {
      await run("ip link add restarted mtu 1450 master wgl-4097 type veth peer name inside");
      await run("ip link set restarted up");
      await run("ip link set inside up");
      const port = async (): Promise<string> => {
        await agent.call("runTimers");
        return run("ip -d link show restarted");
      };
      await expect.poll(port, { timeout: 60_000 }).toContain("hairpin on");
    });

    test("a member that starts with another MTU gets that of its network", async () => {
      await run(
        `ip link add late mtu 1500 master wgl-4097 type veth peer name own netns ${task.pid}`,
      );
      await agent.call("containerStarted", "1");
      expect(await lab.runInside(1, task, ["ip", "link", "show", "own"])).toContain("mtu 1450");
    });

    test("a firewall of the other variant of iptables is opened too", async () => {
      await run("iptables-legacy -P FORWARD DROP");
      await agent.call("compare");
      expect(await run("iptables-legacy -S FORWARD")).toContain("-j WAGGLE");
      await agent.call("close", false);
      expect(await run("iptables-legacy -S")).not.toContain("WAGGLE");
    });
  },
);
