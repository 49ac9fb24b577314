import {
  createTestNode,
  type LocalNode,
  startCommand,
  swarmNodeProgram,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

describe("joining across hosts", { tags: ["hosts"] }, () => {
  let hosts: Hosts;
  let manager: LocalNode;
  let token: string;
  const nodes: LocalNode[] = [];

  const startNode = async (host: Host, listenAddress: string): Promise<LocalNode> => {
    const node = createTestNode({
      name: `${host.name}-${nodes.length}`,
      directory: host.directory,
      launcher: host.command([]),
      listenAddress,
      engine: "none",
    });
    nodes.push(node);
    await node.start();
    return node;
  };
  const join = (node: LocalNode, fields: object = {}): Promise<unknown> => {
    const RemoteAddrs = [hosts.get("h1").address];
    return node.client.swarm.join({ RemoteAddrs, JoinToken: token, ...fields });
  };

  beforeAll(async () => {
    hosts = await createHosts({ count: 2, engines: false });
    manager = await startNode(hosts.get("h1"), "eth0");
    await manager.client.swarm.init({ Spec: {} });
    token = (await manager.client.swarm.inspect()).JoinTokens.Worker;
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await hosts.close();
  });

  test("a node that listens on loopback is refused, and the error says how to join", async () => {
    const host = hosts.get("h2");
    const local = await startNode(host, "127.0.0.1:2377");
    const advice = `swarm-node run --listen-addr ${host.address}:2377`;
    await expect(join(local)).rejects.toThrow(advice);
    expect((await local.client.info()).Swarm.LocalNodeState).toBe("inactive");
    await local.stop();

    const reachable = await startNode(host, advice.split(" ").at(-1)!);
    await join(reachable);
    const { Swarm: swarm } = await manager.client.info();
    expect(swarm).toMatchObject({ Nodes: 2, NodeAddr: hosts.get("h1").address });
  });

  test("a node with a wrong address is refused", async () => {
    const { address } = hosts.get("h2");
    const node = await startNode(hosts.get("h2"), `${address}:2390`);
    const before = (await manager.client.info()).Swarm.Nodes;
    await expect(join(node, { AdvertiseAddr: `${address}:2391` })).rejects.toThrow(
      `the manager cannot reach this node at ${address}:2391`,
    );
    expect((await manager.client.info()).Swarm.Nodes).toBe(before);
  });

  test("a new swarm encrypts its networks, unless the user turns that off", async () => {
    const { client, socketPath } = await startNode(hosts.get("h2"), "0.0.0.0:2395");
    const [command, ...program] = swarmNodeProgram();
    const line = [...program, `--socket=${socketPath}`, "init", "--advertise-addr=203.0.113.2"];
    expect(await startCommand(command, line).result).toMatchObject({ code: 0, stderr: "" });
    expect((await client.swarm.inspect()).Spec.EncryptNetworks).toBe(true);
    await client.swarm.leave({ force: true });
    const result = await startCommand(command, [...line, "--no-encrypt-networks"]).result;
    expect(result).toMatchObject({ code: 0, stderr: "" });
    expect((await client.swarm.inspect()).Spec.EncryptNetworks).toBe(false);
  });
});
