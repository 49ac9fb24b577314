import { startCapture } from "@waggle/test-hosts";
import type { Capture } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { EncryptionStage, HostCapabilities, Member, NetworkState } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";

const tags = ["hosts", "wg", "wireguard-go", "tcpdump"];

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe("a plain network 1 and an encrypted network 2", { tags }, () => {
  let lab: Lab;
  let capture: Capture;
  /** On host 1, in both networks. */
  let client: RemoteProcess;
  const keys: string[] = [];

  const keyOf = async (host: number): Promise<string> =>
    ((await lab.agents[host]!.call("capabilities")) as HostCapabilities).encryption!.publicKey!;

  const stateOf = (self: number, { knowsKey = true } = {}): NetworkState => {
    const other = 3 - self;
    const remote = (id: string, ...addresses: string[]): Member => ({
      id,
      host: lab.hosts[other - 1]!.address,
      ...(knowsKey ? { hostKey: keys[other]! } : {}),
      addresses: addresses.map((address) => ({ networkId: address.split(".")[2]!, address })),
      names: [],
      ready: true,
    });
    return {
      networks: [lab.networkOn(self, 1), lab.networkOn(self, 2, { encrypted: true })],
      members: [remote("task", `10.20.1.1${other}`, `10.20.2.1${other}`)],
      services: [],
    };
  };

  const run = (host: number, ...argv: string[]): Promise<string> => lab.hosts[host - 1]!.run(argv);
  const deviceOf = async (host: number): Promise<string> =>
    /wgle-\w+/.exec(await run(host, "ip", "-brief", "link"))![0];
  /**
   * wireguard-go ends a moment after its device. Until then, it has the port and the socket that
   * the next one needs.
   */
  const deleteDevice = async (host: number): Promise<void> => {
    await run(host, "ip", "link", "del", await deviceOf(host));
    await expect.poll(() => run(host, "ss", "-Hlnux")).not.toMatch(/:4788\b|wgle-/);
  };
  /** Sends a datagram from the client to the server's address in a network. */
  const send = (network: number, text: string): Promise<unknown> =>
    client.call("send", text, `10.20.${network}.12`, 80);
  const askEncrypted = (): Promise<unknown> => client.call("askAll", 1, "tcp", "10.20.2.12", 80);

  /**
   * Repeats an action until the text is on the link, because tcpdump can miss packets on a busy
   * machine.
   */
  const untilSeen = (text: string, action: () => Promise<unknown>): Promise<void> =>
    expect.poll(() => action().then(() => capture.text().includes(text))).toBe(true);

  /** Sends a text in each network, the plain one last. Only that one may appear on the link. */
  const expectNoClearText = async (name: string): Promise<void> => {
    await untilSeen(`public ${name}`, async () => {
      await send(2, `secret ${name}`);
      await send(1, `public ${name}`);
    });
    expect(capture.text().includes("secret")).toBe(false);
  };

  beforeAll(async () => {
    lab = await createLab(2);
    for (const host of [1, 2]) keys[host] = await keyOf(host);
    for (const host of [1, 2]) await lab.agents[host]!.call("replaceAll", stateOf(host));
    [client, , capture] = await Promise.all([
      lab.startMember(1, "client", { 1: "10.20.1.11", 2: "10.20.2.11" }),
      lab.startMember(2, "server", { 1: "10.20.1.12", 2: "10.20.2.12" }),
      startCapture(lab.hosts[0]!, ""),
    ]);
  });

  afterAll(async () => {
    await capture.stop();
    await lab.close();
  });

  test("only the traffic of the plain network can be read on the link", async () => {
    expect(await askEncrypted()).toEqual(["server to 10.20.2.11"]);
    await expectNoClearText("at first");
    expect(capture.text().includes("server to 10.20.2.11")).toBe(false);
  });

  test("a member's own VXLAN frames do not leave with the address of its host", async () => {
    const header = "\x08\0\0\0\0\x10\x01\0"; // VXLAN id 4097
    await untilSeen("after the frame", async () => {
      await client.call("send", `${header}made by a member`, lab.hosts[1]!.address, 4789);
      await client.call("send", "after the frame", lab.hosts[1]!.address, 4789);
    });
    expect(capture.text().includes("made by a member")).toBe(false);
  });

  test("packets of the full MTU pass", async () => {
    expect(await lab.agents[1]!.call("bridgeOf", "2")).toMatchObject({ mtu: 1370 });
    const connection = await client.call("open", "tcp", "10.20.2.12", 80);
    await client.call("download", connection);
    await client.call("receiveMore", connection);
    expect(await client.call("finish", connection)).toBe("the end");
    // The number of fragments that the host has created.
    expect(await run(2, "nstat", "-asz", "IpFragCreates")).toMatch(/IpFragCreates +0 /);
  });

  test("a comparison finds no differences", async () => {
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
  });

  test("the next process keeps the key, the device and the connections", async () => {
    const connection = await client.call("open", "tcp", "10.20.2.12", 80);
    const links = await run(1, "ip", "-o", "link");
    await lab.agents[1]!.kill();
    expect(await client.call("ask", connection)).toBe("server to 10.20.2.11");
    await lab.startAgent(1);
    expect(await keyOf(1)).toBe(keys[1]);
    await lab.agents[1]!.call("replaceAll", stateOf(1));
    expect(await run(1, "ip", "-o", "link")).toBe(links);
    expect(await client.call("ask", connection)).toBe("server to 10.20.2.11");
  });

  test("without the key of a host, it is no peer and gets no frames", async () => {
    await lab.agents[1]!.call("replaceAll", stateOf(1, { knowsKey: false }));
    expect(await run(1, "wg", "show", await deviceOf(1), "peers")).toBe("");
    await expectNoClearText("without a key");
    await lab.agents[1]!.call("replaceAll", stateOf(1));
    expect(await askEncrypted()).toEqual(["server to 10.20.2.11"]);
  });

  test("without the device and the tables nothing is sent, until the next process has rebuilt them", async () => {
    await lab.agents[1]!.kill();
    await deleteDevice(1);
    await run(1, "nft", "flush", "ruleset");
    await expectNoClearText("without the device");
    await lab.startAgent(1);
    expect(await keyOf(1)).not.toBe(keys[1]);
    keys[1] = await keyOf(1);
    for (const host of [1, 2]) await lab.agents[host]!.call("replaceAll", stateOf(host));
    expect(await askEncrypted()).toEqual(["server to 10.20.2.11"]);
    expect((await run(2, "wg", "show", await deviceOf(2), "peers")).trim()).toBe(keys[1]);
  });

  test("a comparison restores a deleted device", async () => {
    await deleteDevice(1);
    await lab.agents[1]!.call("compare");
    expect(await askEncrypted()).toEqual(["server to 10.20.2.11"]);
  });

  test("an idle host starts two programs a minute, and restores its peer and its port", async () => {
    const passMinute = async (): Promise<unknown> => {
      await lab.agents[1]!.call("takePrograms");
      await lab.agents[1]!.call("compare");
      return lab.agents[1]!.call("takePrograms");
    };
    const device = await deviceOf(1);
    await lab.agents[1]!.call("allowSkips");
    for (const { shown, damage } of [
      { shown: "peers", damage: ["peer", keys[2]!, "remove"] },
      { shown: "listen-port", damage: ["listen-port", "4799"] },
    ]) {
      await expect.poll(passMinute, { timeout: 60_000 }).toEqual(["sh", "wg"]);
      const before = await run(1, "wg", "show", device, shown);
      await run(1, "wg", "set", device, ...damage);
      await passMinute();
      expect(await run(1, "wg", "show", device, shown)).toBe(before);
    }
    // The next process compares every time again.
    await lab.agents[1]!.kill();
    await lab.startAgent(1);
    await lab.agents[1]!.call("replaceAll", stateOf(1));
  });

  test("a plain network becomes encrypted host by host, and works at each step", async () => {
    const enter = async (host: number, encryptionStage?: EncryptionStage): Promise<void> => {
      const other = { ...lab.otherHosts(host, [1])[0]!, hostKey: keys[3 - host]! };
      const first = lab.networkOn(host, 1, encryptionStage && { encryptionStage });
      await lab.agents[host]!.call("apply", {
        networks: { put: [first] },
        members: { put: [other] },
      });
    };
    const probe = (): Promise<unknown> => lab.agents[1]!.call("probeEncryption");
    const connection = await client.call("open", "tcp", "10.20.1.12", 80);
    const step = async (host: number, stage: EncryptionStage): Promise<void> => {
      await enter(host, stage);
      expect(await client.call("ask", connection)).toBe("server to 10.20.1.11");
      await lab.agents[host]!.call("compare");
      expect(await lab.agents[host]!.call("takeMessages")).toEqual([]);
    };
    for (const host of [1, 2]) await lab.agents[host]!.call("takeMessages");
    await enter(2);
    await step(1, "accepting");
    await step(2, "accepting");
    // The handshake of WireGuard passes this firewall.
    const rule = "INPUT -p udp --dport 4789 -j DROP".split(" ");
    await run(2, "ip6tables", "-A", ...rule);
    await expect.poll(probe).toEqual([lab.hosts[1]!.address]);
    await run(2, "ip6tables", "-D", ...rule);
    await expect.poll(probe).toEqual([]);
    for (const stage of ["sending", "done"] as const) {
      for (const host of [1, 2]) await step(host, stage);
    }
    expect(await run(1, "ip", "-brief", "link")).not.toContain("wglx-4097");
    for (const host of [1, 2]) await lab.agents[host]!.call("replaceAll", stateOf(host));
  });

  test("frames from a host that does not encrypt the network are dropped, also without the tables", async () => {
    const received = async (network: number): Promise<number> => {
      const listing = await run(2, "ip", "-s", "-j", "link", "show", `wglx-${4096 + network}`);
      return (JSON.parse(listing) as [{ stats64: { rx: { packets: number } } }])[0].stats64.rx
        .packets;
    };
    const networks = [lab.networkOn(1, 1), lab.networkOn(1, 2)];
    await lab.agents[1]!.call("replaceAll", { ...stateOf(1), networks });
    await lab.agents[2]!.call("close", true);
    await run(2, "nft", "flush", "ruleset");
    const before = await received(2);
    await untilSeen("sent in clear text", () => send(2, "sent in clear text"));
    expect(await client.call("askAll", 1, "tcp", "10.20.1.12", 80)).toHaveLength(1);
    expect(await received(2)).toBe(before);
    expect(await run(1, "ip", "-brief", "link")).not.toContain("wgle-");
    await lab.startAgent(2);
  });
});
