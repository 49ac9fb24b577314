import type { Dependency, NetworkMember, SwarmStore, Task } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { AssignmentSource } from "../../src/dispatcher/assignments.ts";
import { follow, ModelAgent } from "../support/model-agent.ts";
import {
  addresses,
  file,
  network,
  networkNode,
  networkTask,
  port,
  service,
  using,
} from "../support/network-samples.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { idOf, task, taskStatus } from "../support/samples.ts";

let store: SwarmStore;
let source: AssignmentSource;

beforeEach(() => {
  store = openStore();
  source = new AssignmentSource(() => store.view());
  follow(store, source);
});

const connect = (nodeId: string): ModelAgent => {
  const agent = new ModelAgent(source, idOf(nodeId));
  agent.read();
  return agent;
};

/** A dependency in a line. */
const inWords = (item: Dependency): string => {
  const short = (id: string): string => id.replace(/0+$/, "");
  if (item.kind === "member") {
    const places = item.addresses.map(({ address }) => address).join(" ");
    return `${short(item.id)} on ${item.host}: ${places}${item.ready ? "" : ", not ready"}`;
  }
  if (item.kind === "endpoint") {
    const places = item.networks.map(
      ({ networkId, names, virtualAddress }) =>
        `${names.join(" ")}@${short(networkId)} ${virtualAddress ?? "without address"}`,
    );
    const ports = item.ports.map(({ publishedPort }) => `, port ${publishedPort}`);
    return `service ${places.join(", ")}${ports.join("")}`;
  }
  return `${item.kind} ${item.kind === "site" ? item.id : item.spec.name}`;
};
const known = (agent: ModelAgent): string[] => {
  agent.read();
  return [...agent.dependencies.values()].map(inWords).sort();
};

const setState = (id: string, state: Task["status"]["state"]) =>
  change(store, ["task", idOf(id)], (t) => ({ ...t, status: taskStatus(state) }));
const setDesired = (id: string, desiredState: Task["desiredState"]) =>
  change(store, ["task", idOf(id)], (t) => ({ ...t, desiredState }));

describe("secrets and configs", () => {
  beforeEach(async () => {
    await create(store, file("secret", "key"), file("config", "conf"), file("secret", "other"));
  });

  test("come with the first task that uses them, and to no other node", async () => {
    const [user, stranger] = [connect("n1"), connect("n2")];
    await create(store, using(task("a", "n1"), { secrets: ["key"], configs: ["conf"] }));
    const messages = user.read();
    expect(messages).toHaveLength(1);
    expect(messages[0]!.tasks.map(({ id }) => id)).toEqual([idOf("a")]);
    expect(known(user)).toEqual(["config conf", "secret key"]);
    expect(known(stranger)).toEqual([]);
    expect(stranger.notified).toBe(0);
  });

  test("stay until the last task that uses them has ended, also one that is to stop", async () => {
    const agent = connect("n1");
    await create(store, using(task("a", "n1"), { secrets: ["key"] }));
    await create(store, using(task("b", "n1", "running"), { secrets: ["key"] }));
    await setState("a", "failed");
    await setDesired("b", "shutdown");
    expect(known(agent)).toEqual(["secret key"]);
    await setState("b", "shutdown");
    expect(agent.read()).toEqual([
      {
        type: "assignments",
        mode: "incremental",
        tasks: [],
        removedTaskIds: [],
        removedDependencies: [`secret/${idOf("key")}`],
      },
    ]);
  });

  test("are removed after the task that used them", async () => {
    const agent = connect("n1");
    await create(store, using(task("a", "n1"), { secrets: ["key"] }));
    agent.read();
    await store.update((tx) => tx.delete("task", idOf("a")));
    const steps = agent
      .read()
      .map((message) => [
        message.mode === "incremental" ? message.removedTaskIds.length : 0,
        message.mode === "incremental" ? (message.removedDependencies ?? []).length : 0,
      ]);
    expect(steps).toEqual([
      [1, 0],
      [0, 1],
    ]);
  });

  test("are not sent for a task that has no node yet, or that has ended", async () => {
    await create(
      store,
      using(task("a", "n1", "pending"), { secrets: ["key"] }),
      using(task("b", "n1", "complete"), { secrets: ["other"] }),
    );
    expect(known(connect("n1"))).toEqual([]);
  });

  test("are sent again when they change, and removed when they are deleted", async () => {
    await create(store, using(task("a", "n1"), { configs: ["conf"] }));
    const [agent, stranger] = [connect("n1"), connect("n2")];
    await change(store, ["config", idOf("conf")], (config) => ({
      ...config,
      spec: { ...config.spec, labels: { a: "b" } },
    }));
    expect(agent.read()).toMatchObject([{ dependencies: [{ spec: { labels: { a: "b" } } }] }]);
    await store.update((tx) => tx.delete("config", idOf("conf")));
    expect(known(agent)).toEqual([]);
    expect(stranger.notified).toBe(0);
  });

  test("that are large come in several messages, before the tasks", async () => {
    const agent = connect("n1");
    const configs = ["c1x", "c2x", "c3x"];
    for (const id of configs) await create(store, file("config", id, "A".repeat(600_000)));
    await create(store, using(task("a", "n1"), { configs }));
    const counts = agent
      .read()
      .map((message) => [message.dependencies?.length ?? 0, message.tasks.length]);
    expect(counts).toEqual([
      [1, 0],
      [1, 0],
      [1, 1],
    ]);
  });
});

describe("networks", () => {
  beforeEach(async () => {
    await create(store, network("ingress"), network("front"), network("back"));
    await create(store, networkNode("n1", 1, "ingress", "front"), networkNode("n2", 2, "ingress"));
  });

  test("include all nodes and tasks that have an address there, with those addresses", async () => {
    await create(
      store,
      networkTask("a", "n1", { last: 11, networks: ["ingress", "front"] }),
      networkTask("b", "n2", { last: 12, networks: ["back"] }),
    );
    expect(known(connect("n1"))).toEqual([
      "a on 10.1.0.1: 10.0.0.11 10.0.1.11",
      "n1 on 10.1.0.1: 10.0.0.1 10.0.1.1",
      "n2 on 10.1.0.2: 10.0.0.2",
      "network front",
      "network ingress",
    ]);
    expect(known(connect("n2"))).toEqual([
      "a on 10.1.0.1: 10.0.0.11",
      "n1 on 10.1.0.1: 10.0.0.1",
      "n2 on 10.1.0.2: 10.0.0.2",
      "network ingress",
    ]);
  });

  test("name tasks by replica: its slot, or its node in a global service", async () => {
    const global = networkTask("b", "n1", { last: 12, networks: ["front"] });
    await create(store, networkTask("a", "n1", { last: 11, networks: ["front"] }), {
      ...global,
      slot: 0,
    });
    const { dependencies } = connect("n1");
    expect(dependencies.get(`member/${idOf("a")}`)).toMatchObject({
      names: [`web.1.${idOf("a")}`],
    });
    expect(dependencies.get(`member/${idOf("b")}`)).toMatchObject({
      names: [`web.${idOf("n1")}.${idOf("b")}`],
    });
  });

  test("mark a task as ready while it runs and should run, on a node that is not down", async () => {
    const agent = connect("n2");
    const isReady = () => {
      agent.read();
      const member = agent.dependencies.get(`member/${idOf("a")}`);
      return member?.kind === "member" ? member.ready : "gone";
    };
    const setNode = (state: "down" | "ready" | "unknown") =>
      change(store, ["node", idOf("n1")], (n) => ({ ...n, status: { ...n.status, state } }));
    await create(
      store,
      networkTask("a", "n1", { last: 11, networks: ["ingress"], state: "starting" }),
    );
    expect(isReady()).toBe(false);
    await setState("a", "running");
    expect(isReady()).toBe(true);
    await setNode("down");
    expect(isReady()).toBe(false);
    await setNode("unknown");
    expect(isReady()).toBe(true);
    await setDesired("a", "shutdown");
    expect(isReady()).toBe(false);
    await setState("a", "shutdown");
    expect(isReady()).toBe("gone");
  });

  test("are added and removed with the node's own address", async () => {
    const agent = connect("n2");
    const join = (...names: Parameters<typeof addresses>[1][]) =>
      change(store, ["node", idOf("n2")], (n) => ({ ...n, addresses: addresses(2, ...names) }));
    await join("front");
    expect(known(agent)).toEqual([
      "n1 on 10.1.0.1: 10.0.1.1",
      "n2 on 10.1.0.2: 10.0.1.2",
      "network front",
    ]);
    await join();
    expect(known(agent)).toEqual([]);
  });

  test("follow a node to its new host", async () => {
    await create(store, networkTask("a", "n1", { last: 11, networks: ["ingress"] }));
    const agent = connect("n2");
    await change(store, ["node", idOf("n1")], (n) => ({
      ...n,
      description: n.description && { ...n.description, address: "[fd00::7]:4000" },
    }));
    expect(known(agent)).toContain("a on fd00::7: 10.0.0.11");
    expect(known(agent)).toContain("n1 on fd00::7: 10.0.0.1");
  });

  test("include their services, with names and ports only where needed", async () => {
    const ports = [port(8080, "ingress"), port(9090, "host")];
    const web = service("web", { last: 100, networks: { front: ["www"], back: [] }, ports });
    await create(store, web, service("hidden", { last: 101, networks: { back: [] } }));
    expect(known(connect("n1"))).toContain(
      "service web www@front 10.0.1.100, @ingress 10.0.0.100, port 8080",
    );
    expect(known(connect("n2"))).toContain("service @ingress 10.0.0.100, port 8080");
    await create(store, networkNode("n3", 3, "back"));
    const inBack = known(connect("n3"));
    expect(inBack).toContain("service web@back 10.0.2.100");
    expect(inBack).toContain("service hidden@back 10.0.2.101");
    const [n1] = [connect("n1")];
    await store.update((tx) => tx.delete("service", idOf("web")));
    expect(known(n1).filter((line) => line.startsWith("service"))).toEqual([]);
  });

  test("are not sent to nodes outside them, nor after changes without effect", async () => {
    await create(store, networkTask("a", "n1", { last: 11, networks: ["front"], state: "ready" }));
    const agents = [connect("n1"), connect("n2")];
    await setState("a", "starting");
    expect(agents.map(({ notified }) => notified)).toEqual([0, 0]);
    await setState("a", "running");
    expect(agents.map(({ notified }) => notified)).toEqual([1, 0]);
  });

  test("do not send a node again because it has joined another network", async () => {
    const agent = connect("n1");
    const both = addresses(2, "ingress", "back");
    await change(store, ["node", idOf("n2")], (each) => ({ ...each, addresses: both }));
    expect(agent.read()).toEqual([]);
  });

  test("move an address from its old owner to the new one in one message", async () => {
    await create(store, networkTask("b", "n1", { last: 11, networks: ["ingress"] }));
    const agent = connect("n2");
    await setState("b", "failed");
    await create(store, networkTask("a", "n1", { last: 11, networks: ["ingress"] }));
    expect(agent.read()).toMatchObject([
      { dependencies: [{ id: idOf("a") }], removedDependencies: [`member/${idOf("b")}`] },
    ]);
  });

  describe("of a new task", () => {
    const assigned = (id: string, on: string, last: number) =>
      networkTask(id, on, { last, networks: ["ingress", "back"], state: "assigned" });
    const setAddresses = (...names: Parameters<typeof addresses>[1][]) =>
      change(store, ["node", idOf("n2")], (n) => ({ ...n, addresses: addresses(2, ...names) }));

    test("are sent first: the task waits until its node is in all of them", async () => {
      const agent = connect("n2");
      await create(store, assigned("a", "n2", 11));
      agent.read();
      expect([...agent.tasks.keys()]).toEqual([]);
      const late = connect("n2");
      expect([...late.tasks.keys()]).toEqual([]);
      await setAddresses("ingress", "back");
      const [message] = late.read();
      expect(message!.tasks.map(({ id }) => id)).toEqual([idOf("a")]);
      expect(message!.dependencies).toContainEqual(store.view().get("network", idOf("back")));
    });

    test("are not needed when it is to stop, or when the agent has accepted it", async () => {
      await create(store, assigned("a", "n2", 11), assigned("b", "n2", 12));
      await setDesired("a", "shutdown");
      await setState("b", "preparing");
      expect([...connect("n2").tasks.keys()]).toEqual([idOf("a"), idOf("b")]);
    });

    test("do not remove the task from the agent when the node leaves them", async () => {
      await setAddresses("ingress", "back");
      await create(store, assigned("a", "n2", 11));
      const agent = connect("n2");
      await setAddresses();
      agent.read();
      expect([...agent.tasks.keys()]).toEqual([idOf("a")]);
    });
  });
});

test("a task comes with its DNS servers and short id, and with its host name until it is to stop", async () => {
  const draft = networkTask("a", "n1", { last: 10, networks: ["front"] });
  const dns = { servers: ["192.0.2.53"], search: [], options: [] };
  const container = { ...draft.spec.container, hostname: "db-{{.Task.Slot}}", dns };
  const started = { containerId: "0123456789abcdef", pid: 1, exitCode: undefined };
  await create(store, network("front"), networkNode("n1", 1, "front"), {
    ...draft,
    spec: { ...draft.spec, container },
    status: { ...draft.status, container: started },
  });
  const agent = connect("n1");
  const member = (): unknown => agent.dependencies.get(`member/${idOf("a")}`);
  expect(member()).toMatchObject({ aliases: ["db-1", "0123456789ab"], resolvers: dns.servers });
  await setDesired("a", "shutdown");
  agent.read();
  expect(member()).toMatchObject({ aliases: ["0123456789ab"] });
});

describe("a service of a Compose project", () => {
  const labels = { "waggle.compose": "true", "com.docker.stack.namespace": "shop" };

  test.for([
    ["preparing", labels, { replica: "1", aliases: ["shop-web-1"] }],
    ["starting", labels, { replica: "1", aliases: ["shop-web-1"], isStandby: true }],
    ["starting", {}, {}],
  ] as const)("has a %s task with the labels %j", async ([state, ofService, expected]) => {
    await create(store, network("front"), networkNode("n1", 1, "front"), {
      ...networkTask("a", "n1", { last: 10, networks: ["front"], state }),
      service: { name: "shop_web", labels: ofService },
    });
    const member = connect("n1").dependencies.get(`member/${idOf("a")}`) as NetworkMember;
    const { replica, aliases, isStandby } = member;
    expect({ replica, aliases, isStandby }).toEqual(expected);
  });

  test.for([
    [1, "box", ["shop_web", "web", "box", "shop-web-1"]],
    [1, "web", ["shop_web", "web", "shop-web-1"]],
    [1, "box-{{.Task.Slot}}", ["shop_web", "web", "shop-web-1"]],
    [2, "box", ["shop_web", "web"]],
  ] as const)(
    "with %i replicas and the host name %s has the names %j",
    async ([replicas, hostname, names]) => {
      const { spec, ...draft } = service("web", { last: 5, networks: { front: ["web"] } });
      const task = { ...spec.task, container: { ...spec.task.container, hostname } };
      await create(store, network("front"), networkNode("n1", 1, "front"), {
        ...draft,
        spec: { ...spec, name: "shop_web", labels, task, mode: { type: "replicated", replicas } },
      });
      const found = connect("n1").dependencies.get(`endpoint/${draft.id}`);
      expect(found).toMatchObject({ networks: [{ names }] });
    },
  );
});
