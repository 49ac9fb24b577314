import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage, startS3 } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";

async function inTask({ host }: Machine, script: string): Promise<string> {
  const findTask = async () => (await host.docker(["ps", "-q"])).trim() || undefined;
  return host.docker(["exec", await waitUntil("the task", findTask), "sh", "-c", script]);
}

test(
  "a lost swarm returns from its bucket, and writes there only when told to",
  { tags: ["engines", "rclone", "curl"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 1 });
    onTestFinished(() => swarm.close());
    const [old, fresh] = swarm.machines as [Machine, Machine];
    const s3 = await startS3("rclone", fresh.host);
    onTestFinished(() => s3.stop());
    await Promise.all([swarm.start({ joinsWorkers: false }), loadTestImage(swarm.hosts.all)]);
    const credentials = join(fresh.host.directory, "s3.env");
    await writeFile(
      credentials,
      `AWS_ACCESS_KEY_ID=${s3.accessKeyId}\r\naws_secret_access_key = "${s3.secretAccessKey}"\n`,
    );
    const bucket = [
      "s3://bucket/prod",
      `--endpoint=${s3.endpoint}`,
      `--credentials-file=${credentials}`,
    ];
    const key = `--key-file=${join(fresh.host.directory, "backup.key")}`;
    const cli = ({ host, node }: Machine, ...args: string[]): Promise<string> =>
      host.run([...swarm.program, ...args, `--data-dir=${node.dataDirectory}`], {
        timeoutMs: 120_000,
      });
    const list = async () =>
      JSON.parse(await cli(fresh, "offsite", "ls", ...bucket, "--json")) as object[];

    const Mounts = [{ Type: "volume", Source: "rows", Target: "/rows" } as const];
    const ContainerSpec = {
      Image: "waggle-test:1",
      Args: ["sleep", "1000"],
      StopSignal: "SIGKILL",
      Mounts,
    };
    const Labels = { "waggle.pin-volumes": "true" };
    await old.node.client.services.create({ Name: "db", Labels, TaskTemplate: { ContainerSpec } });
    await inTask(old, "echo orders >/rows/table");
    await expect
      .poll(() => old.node.client.tasks.list())
      .toMatchObject([{ Status: { State: "running" } }]);
    expect(
      await cli(old, "offsite", "set", ...bucket, key, "--keep=1", "--schedule=0 0 29 2 *"),
    ).toContain("(complete, ");
    await swarm.crash(old);

    const original = await list();
    expect(await cli(fresh, "restore", ...bucket, key, "--without-nodes")).toContain(
      "Volume rows: restored",
    );
    expect(await inTask(fresh, "cat /rows/table; rm /rows/table")).toBe("orders\n");
    await cli(fresh, "volume", "restore", "rows", "--backup", ...bucket, key, "--yes");
    expect(await inTask(fresh, "cat /rows/table")).toBe("orders\n");
    await expect(fresh.node.client.offsite.run()).rejects.toThrow("paused");
    expect(await list()).toEqual(original);

    await cli(fresh, "offsite", "resume");
    expect(await list()).toMatchObject([{ Status: "complete" }, ...original]);
  },
);
