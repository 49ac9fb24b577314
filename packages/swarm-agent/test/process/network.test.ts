import { expect, onTestFinished, test } from "vitest";
import { addressCommands, vethCommands, resolverFile } from "../../src/process/network/commands.ts";
import { createProcessNetwork } from "../../src/process/network/process-network.ts";
import { front, networksOf } from "../support/docker.ts";
import { never, testExecutor } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

const inner = { ...front, bridge: "wgl-4098", address: "10.20.1.11", internal: true };
const withAddress = testTask(
  { addresses: [{ networkId: front.networkId, address: front.address }] },
  { command: ["true"] },
);

test("each network has a veth pair, with the network's MTU at both ends", () => {
  expect(vethCommands("0123456789abcdefghijklmno", "ns", [front, inner])).toBe(
    `link add wpefghijklmno0 mtu 1450 master wgl-4097 type veth peer name eth0 netns ns
link set wpefghijklmno0 up
link add wpefghijklmno1 mtu 1450 master wgl-4098 type veth peer name eth1 netns ns
link set wpefghijklmno1 up
`,
  );
  expect(addressCommands([front, inner])).toBe(
    `link set lo up
link set eth0 mtu 1450 address 02:42:0a:14:00:0b group 1
link set eth0 up
address add 10.20.0.11/24 dev eth0
link set eth1 mtu 1450 address 02:42:0a:14:01:0b group 1
link set eth1 up
address add 10.20.1.11/24 dev eth1
route add default via 10.20.0.251 dev eth0
`,
  );
});

test("a task with only internal networks has no route to the outside", () => {
  expect(addressCommands([inner])).not.toContain("default");
});

test("names are resolved by the network, with the search domains of the node", () => {
  expect(resolverFile([front], "# made\nnameserver 192.0.2.1\nsearch example.org\n")).toBe(
    "nameserver 10.20.0.251\nnameserver 10.20.0.252\nsearch example.org\noptions ndots:0\n",
  );
});

test("a task with addresses is refused where there are no networks", async () => {
  const controller = await (await testExecutor()).controller(withAddress);
  onTestFinished(() => controller.release());
  await expect(controller.prepare({ signal: never })).rejects.toMatchObject({
    code: "platform-unsupported",
  });
});

test("only tasks with addresses leave the load balancing, and a failure does not keep them from stopping", async () => {
  const networks = networksOf(front);
  const options = { networks, resolverFile: "", path: "" };
  await createProcessNetwork({ ...options, task: testTask() }).leave({ signal: never });
  expect(networks.told).toEqual([]);
  await createProcessNetwork({ ...options, task: withAddress }).leave({ signal: never });
  expect(networks.told).toEqual(["leave"]);
  const broken = { ...networks, leave: () => Promise.reject(new Error(id("x"))) };
  const network = createProcessNetwork({ ...options, networks: broken, task: withAddress });
  await expect(network.leave({ signal: never })).resolves.toBeUndefined();
});
