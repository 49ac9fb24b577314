import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { swarmNode } from "../swarm-node-command.ts";

const FILL =
  "echo 42 >orders; ln orders hard; ln -s orders soft; mkdir empty; chmod 640 orders; chown -R 3000000:1000 .; chmod 700 .";
const SHOW = "stat -c '%n %a %u %h' . orders hard empty; cat soft";
const SHOP = `name: shop
services:
  db:
    image: waggle-test:1
    command: sh -c 'while date >/data/time; do sleep 0.1; done'
    stop_signal: SIGKILL
    volumes: [orders:/data]
volumes:
  orders:
    x-standby: { every: 2s }
`;

describe("a pinned volume on hosts with Engines", { tags: ["engines"] }, () => {
  let swarm: HostSwarm;
  let manager: Machine;
  let worker: Machine;

  /** Runs a script in the volume, as soon as the task runs on the machine. */
  const inTask = async ({ host }: Machine, script: string): Promise<string> => {
    const id = await waitUntil(
      "the task",
      async () => (await host.docker(["ps", "-q"])).trim() || undefined,
    );
    return host.docker(["exec", "-w", "/data", id, "sh", "-c", script]);
  };
  const explanation = async (): Promise<string> =>
    JSON.stringify(await manager.node.client.services.explain("db"));
  const untilExplained = (text: string) =>
    waitUntil(text, async () => (await explanation()).includes(text) || undefined);

  beforeAll(async () => {
    // A manager that reaches no other node waits 30 s longer before it calls one down. So there is
    // a third node.
    swarm = await HostSwarm.create({ managers: 1, workers: 2, engines: ["h1", "h2"] });
    [manager, worker] = swarm.machines as [Machine, Machine];
    await Promise.all([swarm.start(), loadTestImage([manager.host, worker.host])]);
  });
  afterAll(() => swarm.close());

  test("waits after a drain, moves with its files, and is restored after it has vanished", async () => {
    const { nodes, services, volumes } = manager.node.client;
    const setAvailability = ({ host }: Machine, Availability: "active" | "drain") =>
      nodes.update(host.name, (spec) => ({ ...spec, Availability }));
    await setAvailability(manager, "drain");
    const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }] as const;
    const ContainerSpec = {
      Image: "waggle-test:1",
      Args: ["sleep", "1000"],
      StopSignal: "SIGKILL",
      Mounts,
    };
    const TaskTemplate = { ContainerSpec, RestartPolicy: { Delay: 1e9 } };
    await services.create({ Name: "db", Labels: { "waggle.pin-volumes": "true" }, TaskTemplate });
    const files = await inTask(worker, `${FILL}; ${SHOW}`);
    expect(files).toContain(". 700 3000000");

    await setAvailability(manager, "active");
    await manager.host.docker(["tag", "waggle-test:1", "aside"]);
    await manager.host.docker(["rmi", "waggle-test:1"]);
    const container = await worker.host.docker(["ps", "-q"]);
    await expect(swarmNode(manager.node, "volume", "move", "data", "self")).rejects.toThrow(
      "pulling waggle-test:1 failed",
    );
    expect(await worker.host.docker(["ps", "-q"])).toBe(container);
    await manager.host.docker(["tag", "aside", "waggle-test:1"]);

    await setAvailability(worker, "drain");
    await untilExplained("swarm-node volume move data NODE");
    await swarmNode(manager.node, "volume", "move", "data", "self");
    expect(await inTask(manager, SHOW)).toBe(files);

    const archive = join(manager.host.directory, "data.tar");
    await swarmNode(manager.node, "volume", "export", "data", "-o", archive);
    await setAvailability(worker, "active");
    const moveBack = async (replace: boolean) =>
      volumes.waitForMove(await volumes.move("data", worker.host.name, { replace }));
    await expect(moveBack(false)).rejects.toThrow("has a volume data already");
    await setAvailability(worker, "drain");
    await setAvailability(manager, "drain");
    await untilExplained("which is drained");
    await moveBack(true);

    await worker.host.docker(["volume", "rm", "data"]);
    await setAvailability(worker, "active");
    await untilExplained("the pinned volume data has vanished");
    await swarmNode(manager.node, "volume", "import", "data", archive);
    expect(await inTask(worker, SHOW)).toBe(files);
    await expect.poll(() => worker.host.docker(["volume", "ls", "-q"])).toBe("data\n");
  });

  test("survives its host with a standby, and that host keeps its later data when it returns", async () => {
    const { nodes, services, volumes } = manager.node.client;
    const setManager = (Availability: "active" | "drain") =>
      nodes.update(manager.host.name, (spec) => ({ ...spec, Availability }));
    const untilNoTask = ({ host }: Machine) =>
      expect.poll(() => host.docker(["ps", "-q"])).toBe("");
    await setManager("drain");
    await services.remove("db");
    await untilNoTask(worker);
    const file = join(manager.host.directory, "compose.yaml");
    await writeFile(file, SHOP);
    await swarmNode(manager.node, "deploy", "--yes", "--file", file);
    const files = await inTask(worker, `${FILL}; ${SHOW}`);
    await setManager("active");
    const standby = async () => (await volumes.inspect("shop_orders")).Standby?.Copy;
    await expect.poll(standby).toMatchObject({ Node: { Hostname: manager.host.name } });
    await worker.host.cutOff();
    await inTask(worker, "echo 43 >later");

    await swarm.crash(worker);
    await swarmNode(manager.node, "volume", "failover", "shop_orders", "--yes");
    expect(await inTask(manager, `${SHOW}; test ! -e later`)).toBe(files);

    await swarm.restart(worker);
    const state = async () => (await nodes.inspect(worker.host.name)).Status.State;
    await expect.poll(state).toBe("ready");
    await untilNoTask(worker);
    const readLater = [
      "run",
      "--rm",
      "--network=none",
      "-v",
      "shop_orders:/data",
      "waggle-test:1",
      "cat",
      "/data/later",
    ];
    expect(await worker.host.docker(readLater)).toBe("43\n");
  });
});
