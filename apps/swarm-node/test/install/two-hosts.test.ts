import { createClient } from "@waggle/client";
import { type RunningCommand, waitUntil } from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { createPlainProject, installApp, type PlainProject } from "./plain-project.ts";

describe("the installed app on two hosts", { tags: ["hosts"] }, () => {
  let project: PlainProject;
  let hosts: Hosts;

  beforeAll(async () => {
    project = await createPlainProject();
    [hosts] = await Promise.all([
      createHosts({ count: 2, engines: false, names: ["one", "two"] }),
      installApp(project, inject("packedApp")),
    ]);
  });
  afterAll(async () => {
    await hosts.close();
    await project.remove();
  });

  /**
   * The argv that runs a line in a shell of that host. `exec` makes the pid that of the program.
   */
  const shell = (host: Host, line: string): [string, ...string[]] =>
    host.command(["env", `WAGGLE_DATA_DIR=${host.directory}`, "sh", "-c", `exec ${line}`]);
  const on = (host: Host, line: string): Promise<string> => project.run(...shell(host, line));
  const startNode = async (host: Host, options = ""): Promise<RunningCommand> => {
    const node = project.start(...shell(host, `swarm-node run --engine none ${options}`));
    await waitUntil(
      `a ready node on ${host.name}`,
      () => node.output().includes("ready") || undefined,
    );
    return node;
  };

  /** The running tasks of the service: the id and the host of each. */
  const runningTasks = async (host: Host): Promise<string[]> =>
    Array.from(
      (await on(host, "swarm-node service ps web")).matchAll(
        /^(\w+) +web\.\d +process +(\w+) +running +running/gm,
      ),
      ([, id, name]) => `${name} ${id}`,
    ).sort();

  /** Asks the manager's socket, because each start of the command is slow. */
  const untilTasksRunOn = async (manager: Host, count: number): Promise<void> => {
    const client = createClient({ socketPath: `${manager.directory}/docker.sock` });
    onTestFinished(() => client.close());
    const { NodeID: own } = (await client.info()).Swarm;
    const running = async () =>
      (await client.tasks.list()).filter(
        ({ NodeID, DesiredState, Status }) =>
          NodeID === own && DesiredState === "running" && Status.State === "running",
      );
    await expect.poll(running).toHaveLength(count);
  };

  test("form a swarm with the printed command, and keep tasks while a node restarts", async () => {
    const [one, two] = [hosts.get("one"), hosts.get("two")];
    const [node] = await Promise.all([
      startNode(one, `--listen-addr ${one.address}`),
      startNode(two, `--listen-addr ${two.address}`),
    ]);
    const printed = await on(one, "swarm-node init");
    const join = /^ +(swarm-node join .+)$/m.exec(printed)![1]!;
    expect(await on(two, join)).toContain("joined the swarm as a worker");
    // A node gets tasks only when it is ready, a moment after it has joined.
    await expect.poll(() => on(one, "swarm-node node ls")).toMatch(/ two +ready /);

    const command = "sh -c 'hostname; exec sleep 600'";
    await on(one, `swarm-node service create --name web --replicas 2 process ${command}`);
    const tasks = await runningTasks(one);
    expect(tasks).toEqual([expect.stringMatching(/^one /), expect.stringMatching(/^two /)]);
    const logs = async (): Promise<string[]> =>
      (await on(one, "swarm-node service logs web")).match(/(?<=\| ).+/g)?.sort() ?? [];
    await expect.poll(logs).toEqual(["one", "two"]);

    // Only the process of the node gets the signal, as under systemd.
    node.process.kill("SIGTERM");
    expect((await node.result).code).toBe(0);
    await startNode(one);
    await waitUntil(
      "the same tasks on both hosts",
      async () => (await runningTasks(one)).join() === tasks.join() || undefined,
    );
    // A task that had started again would have written its line again.
    await expect.poll(logs).toEqual(["one", "two"]);

    await on(two, "swarm-node leave");
    await untilTasksRunOn(one, 2);
    expect((await runningTasks(one)).filter((task) => task.startsWith("one "))).toHaveLength(2);
  });
});
