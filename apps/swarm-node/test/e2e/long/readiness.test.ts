import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  createDocker,
  createTestNode,
  formSwarm,
  get,
  type LocalNode,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";

/**
 * Answers with its slot and pid, also when it is unhealthy or should stop. At `/names`, counts the
 * addresses of `web`.
 */
const SERVER = `process.on("SIGTERM", () => undefined);
  require("node:http").createServer(async ({ url }, response) => response.end(url === "/names"
    ? String((await require("node:dns").promises.resolve4("tasks.web")).length)
    : process.env.WAGGLE_TASK_SLOT + " " + process.pid)).listen(80)`;

/** The different answers to a number of connections. @throws if one fails. */
async function answersOf(host: Host): Promise<string[]> {
  const url = `http://${host.address}:8080/[1-30]`;
  const options = ["-sS", "--fail-early", "-m", "2", "-H", "Connection: close", "-w", "\\n"];
  return [...new Set((await host.run(["curl", ...options, url])).trim().split("\n"))].sort();
}

test(
  "without managers, nftables, the relay and names drop a task that dies or turns unhealthy",
  { tags: ["hosts", "curl", "docker"] },
  async () => {
    const hosts = await createHosts({ count: 4, engines: false });
    onTestFinished(() => hosts.close());
    const [manager, owner, overlay, relay] = hosts.all as [Host, Host, Host, Host];
    const nodes = hosts.all.map((host) =>
      createTestNode({
        name: host.name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: host.address,
        engine: "none",
        flags: host === relay ? ["--no-overlay"] : [],
      }),
    ) as [LocalNode, ...LocalNode[]];
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm(nodes.slice(0, 1), nodes.slice(1));
    const docker = createDocker({ directory: manager.directory, socketPath: nodes[0].socketPath });
    const create = (on: Host, words: string, ...more: string[]) =>
      docker.run(
        ...`service create -d --network back --restart-condition none ${words}`.split(" "),
        ...[`--constraint=node.hostname==${on.name}`, ...more],
        ...["process", process.execPath, "-e", SERVER],
      );
    await docker.run("network", "create", "--driver", "overlay", "back");
    await create(overlay, "--name names -p 8081:80");
    await create(
      owner,
      "--name web -p 8080:80 --replicas 3 --stop-grace-period 10m --health-interval 500ms --health-retries 1",
      // The check reads a private folder.
      "--user=root",
      `--health-cmd=test ! -e ${owner.directory}/sick-$WAGGLE_TASK_SLOT`,
    );
    const untilServing = async (...slots: string[]): Promise<void> => {
      const slotsOn = async (host: Host) => (await answersOf(host)).map((answer) => answer[0]);
      for (const host of [owner, overlay, relay]) {
        await expect.poll(() => slotsOn(host)).toEqual(slots);
      }
      const names = `http://${overlay.address}:8081/names`;
      await expect.poll(() => get(overlay, names)).toBe(String(slots.length));
    };
    await untilServing("1", "2", "3");
    nodes[0].signal("SIGKILL");

    const [first = ""] = await answersOf(owner);
    process.kill(Number(first.split(" ")[1]), "SIGKILL");
    await untilServing("2", "3");
    await writeFile(join(owner.directory, "sick-2"), "");
    await untilServing("3");
  },
);
