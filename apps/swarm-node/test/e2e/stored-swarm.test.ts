// @module-tag hosts
import { type LocalNode, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { filesWith } from "@waggle/test-hosts";
import { openStoredSwarm, type StoredSwarm } from "./open-stored-swarm.ts";
import { isRunning } from "./processes.ts";

const NAMES = ["n1", "n2", "n3", "n4"] as const;

let swarm: StoredSwarm;
let nodes: readonly LocalNode[];
beforeAll(async () => {
  swarm = await openStoredSwarm("59845c1", NAMES);
  ({ nodes } = swarm);
});
afterAll(() => swarm.close());

test("a swarm that release 59845c1 stored continues with its nodes and services", async () => {
  const { client } = nodes[0]!;
  const listServices = () => client.services.list({ status: true });
  /** In the stored state, the old processes are still running. */
  const isEveryProcessAlive = async (): Promise<boolean> => {
    const tasks = await client.tasks.list();
    return tasks
      .filter((task) => task.Status.State === "running")
      .every((task) => isRunning(task.Status.ContainerStatus?.PID));
  };
  const services = await waitUntil(
    "all replicas to run",
    async () => {
      const found = await listServices();
      const isComplete = found.every(
        ({ ServiceStatus: status }) => status?.RunningTasks === status?.DesiredTasks,
      );
      return isComplete && (await isEveryProcessAlive()) ? found : undefined;
    },
    { describe: async () => JSON.stringify(await listServices()) },
  );
  const byName = new Map(services.map((service) => [service.Spec.Name, service]));
  expect([...byName.keys()].sort()).toEqual(["api", "solo", "web"]);
  expect(byName.get("web")).toMatchObject({
    Spec: {
      Labels: { tier: "front" },
      TaskTemplate: { Placement: { Constraints: ["node.role==worker"] } },
    },
    ServiceStatus: { RunningTasks: 5 },
  });
  expect(byName.get("api")).toMatchObject({
    Spec: { TaskTemplate: { ContainerSpec: { Env: ["B=2"] } }, UpdateConfig: { Parallelism: 2 } },
    ServiceStatus: { RunningTasks: 3 },
  });
  expect(byName.get("solo")).toMatchObject({ ServiceStatus: { RunningTasks: 1 } });

  const found = await client.nodes.list();
  const byHost = new Map(found.map((node) => [node.Description.Hostname, node]));
  expect([...byHost.keys()].sort()).toEqual(NAMES);
  expect(byHost.get("n3")?.Spec.Availability).toBe("pause");
  expect(byHost.get("n4")?.Spec).toMatchObject({ Role: "worker", Labels: { zone: "b" } });
  expect(found.filter((node) => node.ManagerStatus !== undefined)).toHaveLength(3);
});

test("its managers accept secrets, and encrypt both old and new data", async () => {
  const data = Buffer.from("do not write this down").toString("base64");
  await waitUntil("every manager to announce its release", () =>
    nodes[1]!.client.secrets.create({ Name: "key", Data: data }),
  );
  // Agents do not encrypt their tasks. This shows that the search finds unencrypted text.
  const inClearText = await filesWith(swarm.directory, '"B=2"');
  expect(inClearText).not.toEqual([]);
  expect(inClearText.filter((path) => /n\d\/raft/.test(path))).toEqual([]);
  expect(await filesWith(swarm.directory, data)).toEqual([]);
});
