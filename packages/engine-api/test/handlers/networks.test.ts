import { afterEach, beforeEach, expect, test } from "vitest";
import { type Engine, filters, inactive, openEngine } from "../support/engine.ts";
import { containerRequest } from "../support/requests.ts";
import { addTasks, taskDraft } from "../support/samples.ts";
import { BEE, QUEEN } from "../support/swarm.ts";

let engine: Engine;
let now: number;

beforeEach(async () => {
  now = 1_794_000_000_000;
  engine = await openEngine({ now: () => now });
});

afterEach(() => engine.close());

/** What `docker network create -d overlay` posts. */
function networkRequest(name: string, change: object = {}): object {
  return {
    Name: name,
    Driver: "overlay",
    Scope: "",
    IPAM: null,
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigOnly: false,
    ConfigFrom: null,
    Options: null,
    Labels: null,
    ...change,
  };
}

async function create(name: string, change: object = {}): Promise<string> {
  const body = networkRequest(name, change);
  const answer = await engine.call("POST", "/v1.50/networks/create", { body });
  expect(answer.status, answer.text).toBe(201);
  return (answer.json as { readonly Id: string }).Id;
}

async function refused(method: string, path: string, body?: unknown): Promise<[number, string]> {
  const answer = await engine.call(method, path, { body });
  return [answer.status, (answer.json as { readonly message: string }).message];
}

async function createService(networks: readonly object[], change: object = {}): Promise<string> {
  const body = containerRequest(networks, change);
  const answer = await engine.call("POST", "/services/create", { body });
  expect(answer.status, answer.text).toBe(201);
  return (answer.json as { readonly ID: string }).ID;
}

test("a network is shown with the subnet that it got", async () => {
  const id = await create("front", {
    Labels: { a: "b" },
    Attachable: true,
    Options: { "com.docker.network.driver.mtu": "1400" },
  });
  const shown = {
    Name: "front",
    Id: id,
    Created: "2026-11-06T21:20:00Z",
    Scope: "swarm",
    Driver: "overlay",
    EnableIPv4: true,
    EnableIPv6: false,
    IPAM: {
      Driver: "default",
      Options: null,
      Config: [{ Subnet: "10.0.0.0/24", Gateway: "10.0.0.1" }],
    },
    Internal: false,
    Attachable: true,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Options: {
      "com.docker.network.driver.overlay.vxlanid_list": expect.stringMatching(/^\d+$/) as string,
      "com.docker.network.driver.mtu": "1400",
    },
    Labels: { a: "b" },
  };
  expect((await engine.call("GET", "/v1.50/networks")).json).toEqual([
    { ...shown, Containers: null },
  ]);
  for (const path of [id, "front", "front?scope=swarm", id.slice(0, 9)]) {
    const answer = await engine.call("GET", `/v1.50/networks/${path}`);
    expect(answer.json).toEqual({ ...shown, Containers: {} });
  }
});

test("a network can have one given subnet", async () => {
  const config = { Subnet: "10.60.0.0/24", IPRange: "10.60.0.0/25", Gateway: "10.60.0.9" };
  await create("h4", { IPAM: { Driver: "default", Options: {}, Config: [config] } });
  expect((await engine.call("GET", "/networks/h4")).json).toMatchObject({
    IPAM: { Config: [config] },
  });
  const post = (Config: object[]) =>
    refused("POST", "/networks/create", networkRequest("x", { IPAM: { Config } }));
  expect((await post([config, config]))[1]).toMatch(/only one subnet/);
  expect((await post([{ Gateway: "10.1.0.1" }]))[1]).toMatch(/needs a Subnet/);
  expect((await post([config]))[1]).toMatch(/overlaps network h4/);
});

test("a network can be encrypted", async () => {
  await create("safe", { Options: { encrypted: "" } });
  expect(await engine.swarm.control.listNetworks()).toMatchObject([{ spec: { encrypted: true } }]);
  expect((await engine.call("GET", "/networks/safe")).json).toMatchObject({
    Options: { encrypted: "" },
  });
});

test("a network with IPv6 has its own IPv6 subnet, or gets one", async () => {
  await create("own", {
    IPAM: { Config: [{ Subnet: "FD00:0:0::/64" }, { Subnet: "10.60.0.0/24" }] },
  });
  await create("automatic", { EnableIPv6: true });
  expect((await engine.call("GET", "/networks/own")).json).toMatchObject({
    EnableIPv6: true,
    IPAM: { Config: [{ Subnet: "10.60.0.0/24" }, { Subnet: "fd00::/64", Gateway: "fd00::1" }] },
  });
  expect((await engine.call("GET", "/networks/automatic")).text).toMatch(/"fd[\w:]+::\/64"/);
  const request = networkRequest("x", { IPAM: { Config: [{ Subnet: "fd00::/48" }] } });
  expect((await refused("POST", "/networks/create", request))[1]).toMatch(/overlaps network own/);
});

test.each([
  [{ IPAM: { Config: [{ Subnet: "fd00::1/64" }] } }, 400, /invalid subnet fd00::1\/64/],
  [{ IPAM: { Config: [{ Subnet: "fe80::/64" }] } }, 400, /must be a part of fc00::\/7/],
  [{ IPAM: { Config: [{ Subnet: "fd00::/121" }] } }, 400, /use \/48 to \/120/],
  [{ IPAM: { Config: [{ Subnet: "fd00::/64", Gateway: "fd00::9" }] } }, 501, /no range or gateway/],
  [{ EnableIPv6: true, Options: { "com.docker.network.driver.mtu": "1200" } }, 400, /least 1280/],
  [{ EnableIPv4: false }, 501, /EnableIPv4 can only be true/],
  [{ ConfigFrom: { Network: "x" } }, 501, /ConfigFrom is not supported/],
  [{ Options: { encrypted: "false" } }, 400, /encrypted cannot be "false"/],
  [{ Options: { other: "1" } }, 501, /the network option other is not supported/],
  [
    { Driver: "weave", Scope: "swarm" },
    404,
    /^plugin "weave" not found for networks of the swarm: use the driver overlay$/,
  ],
  [{ Driver: "bridge" }, 501, /^this node has no container engine: /],
  [{ Name: "host" }, 403, /^host is a pre-defined network and cannot be created$/],
  [{ Name: "" }, 400, /name must be provided/],
])("a network with %j is refused", async (change, status, message) => {
  const [code, text] = await refused("POST", "/networks/create", networkRequest("x", change));
  expect([code, text]).toEqual([status, expect.stringMatching(message)]);
  expect(await engine.swarm.control.listNetworks()).toEqual([]);
});

test("lists can be filtered", async () => {
  const front = await create("front", { Labels: { tier: "a" } });
  const front2 = await create("front2");
  await createService([{ Target: "front" }]);
  const found = async (filter: unknown): Promise<string[]> => {
    const answer = await engine.call("GET", `/networks?${filters(filter)}`);
    expect(answer.status, answer.text).toBe(200);
    return (answer.json as { readonly Id: string }[]).map((network) => network.Id);
  };
  const both = [front, front2].sort();
  expect(await found({ name: ["ron"] })).toEqual(both);
  expect(await found({ name: ["^front$"] })).toEqual([front]);
  expect(await found({ name: ["^front"], driver: ["overlay"], scope: ["swarm"] })).toEqual(both);
  expect(await found({ name: ["2$"] })).toEqual([front2]);
  expect(await found({ id: [front.slice(0, 12)] })).toEqual([front]);
  expect(await found({ label: ["tier=a"] })).toEqual([front]);
  expect(await found({ scope: ["local"] })).toEqual([]);
  expect(await found({ type: ["custom"] })).toEqual(both);
  expect(await found({ dangling: ["true"] })).toEqual([front2]);
  expect(await found({ dangling: ["false"] })).toEqual([front]);
  const pattern = `/networks?${filters({ name: ["(a+)+"] })}`;
  expect(await refused("GET", pattern)).toEqual([
    400,
    expect.stringMatching(/only \^ at the start/),
  ]);
  expect((await refused("GET", `/networks?${filters({ type: ["x"] })}`))[0]).toBe(500);
  expect(await refused("GET", `/networks?${filters({ dangling: ["perhaps"] })}`)).toEqual([
    400,
    "invalid filter 'dangling=[perhaps]'",
  ]);
});

test("a service is the same whether it names a network by id or by name", async () => {
  const front = await create("front");
  const back = await create("back");
  const id = await createService([{ Target: "front", Aliases: ["web"] }, { Target: back }]);
  const { service } = await engine.swarm.control.getService(id);
  expect(service.spec.task.networks).toEqual([
    { networkId: front, aliases: ["web"] },
    { networkId: back, aliases: [] },
  ]);
  const body = containerRequest([{ Target: front, Aliases: ["web"] }, { Target: "back" }]);
  const path = `/services/web/update?version=${service.version}`;
  expect((await engine.call("POST", path, { body })).status).toBe(200);
  const after = await engine.swarm.control.getService(id);
  expect(after.service.specVersion).toBe(service.specVersion);
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    Spec: { TaskTemplate: { Networks: [{ Target: front, Aliases: ["web"] }, { Target: back }] } },
  });
});

test("DriverOpts are kept for containers in networks of the swarm, and refused elsewhere", async () => {
  const Target = await create("front");
  const DriverOpts = { a: "b" };
  const post = async (Image: string, network: string): Promise<number> => {
    const ContainerSpec = { Image, Args: ["true"] };
    const body = {
      Name: "web",
      TaskTemplate: { ContainerSpec, Networks: [{ Target: network, DriverOpts }] },
    };
    return (await engine.call("POST", "/services/create", { body })).status;
  };
  expect([await post("process", "front"), await post("nginx", "bridge")]).toEqual([501, 501]);
  expect(await post("nginx", "front")).toBe(201);
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    Spec: { TaskTemplate: { Networks: [{ Target, DriverOpts }] } },
  });
});

test("the predefined networks of an Engine are referred to by name", async () => {
  const host = await engine.call("GET", "/networks/host?scope=swarm");
  expect(host.json).toMatchObject({ Id: "host", Name: "host", Scope: "swarm" });
  const id = await createService([{ Target: "host", Aliases: ["web"] }], { Name: "shop_web" });
  const { service } = await engine.swarm.control.getService(id);
  expect(service.spec.task).toMatchObject({ container: { engineNetwork: "host" } });
  expect(service.spec.task.networks).toBeUndefined();
  expect((await engine.call("GET", "/services/shop_web")).json).toMatchObject({
    Spec: { TaskTemplate: { Networks: [{ Target: "host" }] } },
  });
  await create("front");
  const post = (networks: object[]) =>
    refused("POST", "/services/create", containerRequest(networks, { Name: "x" }));
  expect(await post([{ Target: "host" }, { Target: "front" }])).toEqual([
    400,
    "network host cannot be combined with other networks in one service",
  ]);
  expect((await post([{ Target: "bridge", Aliases: ["db"] }]))[1]).toMatch(/remove the alias db$/);
});

test("endpoints and tasks show their addresses and ports", async () => {
  const front = await create("front", {
    IPAM: { Config: [{ Subnet: "10.0.0.0/24", IPRange: "10.0.0.0/25" }] },
  });
  const id = await createService([{ Target: "front" }], {
    EndpointSpec: { Ports: [{ TargetPort: 80 }, { TargetPort: 53, Protocol: "udp" }] },
  });
  const port = (target: number, published: number, protocol = "tcp"): object => ({
    Protocol: protocol,
    TargetPort: target,
    PublishedPort: published,
    PublishMode: "ingress",
  });
  const ingress = (await engine.swarm.control.listNetworks()).find(({ spec }) => spec.ingress)!;
  const inspected = await engine.call("GET", "/services/web");
  expect(inspected.json).toMatchObject({
    Endpoint: {
      Spec: { Mode: "vip", Ports: [{ TargetPort: 80 }, { TargetPort: 53 }] },
      Ports: [port(80, 30_000), port(53, 30_000, "udp")],
      VirtualIPs: [
        { NetworkID: ingress.id, Addr: expect.stringMatching(/^10\.255\.\d+\.\d+\/18$/) as string },
        { NetworkID: front, Addr: expect.stringMatching(/^10\.0\.\d+\.\d+\/24$/) as string },
      ],
    },
  });
  const hostPort = {
    name: "",
    protocol: "tcp",
    targetPort: 9,
    publishedPort: 40_000,
    publishMode: "host",
  } as const;
  const addresses = [
    { networkId: front, address: "10.0.0.77" },
    { networkId: ingress.id, address: "10.0.1.77" },
  ];
  const draft = taskDraft("one", id, { addresses });
  const gone = { networkId: "gone0".repeat(5), address: "10.9.0.1" };
  await addTasks(
    engine.swarm.store,
    { ...draft, status: { ...draft.status, ports: [hostPort] } },
    taskDraft("two", id, { addresses: [gone], nodeId: QUEEN }),
  );
  const attachment = {
    Network: {
      ID: front,
      Spec: { Name: "front", Scope: "swarm", DriverConfiguration: { Name: "overlay" } },
      IPAMOptions: { Configs: [{ Subnet: "10.0.0.0/24", Range: "10.0.0.0/25" }] },
    },
    Addresses: ["10.0.0.77/24"],
  };
  expect((await engine.call("GET", `/tasks/${draft.id}`)).json).toMatchObject({
    NetworksAttachments: [{ Network: { ID: ingress.id } }, attachment],
    Status: { PortStatus: { Ports: [{ PublishedPort: 40_000, PublishMode: "host" }] } },
  });
  expect((await engine.call("GET", "/tasks/two")).status).toBe(200);
  expect((await engine.call("GET", "/tasks/two")).text).not.toContain("NetworksAttachments");
});

test("a network shows its members", async () => {
  const front = await create("front");
  const id = await createService([{ Target: "front" }]);
  await engine.swarm.store.update((tx) => {
    const bee = tx.get("node", BEE)!;
    tx.update({ ...bee, addresses: [{ networkId: front, address: "10.0.0.250" }] });
  });
  const addresses = (last: number) => [{ networkId: front, address: `10.0.0.${last}` }];
  await addTasks(
    engine.swarm.store,
    taskDraft("here", id, { nodeId: QUEEN, addresses: addresses(17) }),
    taskDraft("there", id, { slot: 2, addresses: addresses(18) }),
    taskDraft("ended", id, { state: "shutdown", nodeId: QUEEN, addresses: addresses(19) }),
  );
  const member = {
    Name: expect.stringMatching(/^web\.1\.here/) as string,
    MacAddress: "02:42:0a:00:00:11",
    IPv4Address: "10.0.0.17/24",
  };
  const plain = await engine.call("GET", "/networks/front");
  const { Containers: containers, Peers: peers } = plain.json as {
    readonly Containers: object;
    readonly Peers: object;
  };
  expect(Object.values(containers)).toEqual([expect.objectContaining(member)]);
  expect(peers).toEqual([{ Name: BEE.slice(0, 12), IP: "10.0.0.2" }]);
  expect(plain.text).not.toContain("Services");
  const verbose = await engine.call("GET", "/networks/front?verbose=true");
  expect(verbose.json).toMatchObject({
    Services: { web: { Tasks: [{ EndpointIP: "10.0.0.17" }, { EndpointIP: "10.0.0.18" }] } },
  });
});

test("a network can be removed only if no service uses it", async () => {
  const front = await create("front");
  const id = await createService([{ Target: "front" }]);
  await addTasks(
    engine.swarm.store,
    taskDraft("one", id, { spec: (await engine.swarm.control.getService(id)).service.spec.task }),
  );
  expect(await refused("DELETE", "/networks/front")).toEqual([
    400,
    `rpc error: code = FailedPrecondition desc = network ${front} is in use by service ${id}`,
  ]);
  await engine.call("DELETE", "/services/web");
  // As the orchestrator writes it: the task still runs, and is to go.
  await engine.swarm.store.update((tx) => {
    const [task] = [...tx.list("task")];
    tx.update({ ...task!, desiredState: "remove" });
  });
  expect(await engine.call("DELETE", "/networks/front")).toMatchObject({ status: 204, text: "" });
  expect(await refused("DELETE", "/networks/front")).toEqual([404, "network front not found"]);
});

test("prune removes what nothing uses", async () => {
  await create("old", { Labels: { keep: "no" } });
  now += 3 * 3_600_000;
  await create("young");
  await create("used");
  await create("kept", { Labels: { keep: "" } });
  await createService([{ Target: "used" }], { EndpointSpec: { Ports: [{ TargetPort: 80 }] } });
  const prune = async (filter: unknown): Promise<unknown> =>
    (await engine.call("POST", `/v1.50/networks/prune?${filters(filter)}`)).json;
  // The ports tell the time of 1 795 000 000 s.
  expect(await prune({ until: ["300h"] })).toEqual({ NetworksDeleted: null });
  expect(await prune({ until: ["1794000001"] })).toEqual({ NetworksDeleted: ["old"] });
  expect(await prune({ "label!": ["keep"] })).toEqual({ NetworksDeleted: ["young"] });
  expect((await refused("POST", `/networks/prune?${filters({ until: ["x"] })}`))[0]).toBe(400);
  expect(await prune({})).toEqual({ NetworksDeleted: ["kept"] });
  const left = (await engine.swarm.control.listNetworks()).map(({ spec }) => spec.name);
  expect(left.sort()).toEqual(["ingress", "used"]);
});

test("a node outside a swarm has no swarm networks", async () => {
  engine.status = inactive;
  expect((await engine.call("GET", "/networks")).json).toEqual([]);
  expect((await refused("GET", "/networks/x"))[0]).toBe(404);
  expect((await refused("POST", "/networks/create", networkRequest("x")))[0]).toBe(403);
});
