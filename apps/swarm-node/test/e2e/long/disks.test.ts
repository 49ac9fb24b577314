import { join } from "node:path";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { loadTestImage, mountDisk } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";
import { swarmNode } from "../swarm-node-command.ts";

const WRITE = `head -c 3000000 /dev/urandom >/volume/rows; head -c 2000000 /dev/urandom >/tmp/cache
  seq 20000; dd if=/dev/zero of=/disk/rows bs=4k; sleep 1000`;

test(
  "a disk that a program without root has filled is a problem, and df shows why",
  { tags: ["engines", "mkfs.ext4"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 0, flags: ["--disk-warning=10"] });
    onTestFinished(() => swarm.close());
    const { host, node } = swarm.machines[0]!;
    const disk = join(host.directory, "second");
    // Root keeps 20%, which is more than the warning asks for.
    await Promise.all([
      swarm.start(),
      loadTestImage(host, { folders: ["/volume"] }),
      mountDisk(host, "second", 32, 20),
    ]);
    await host.run(["chmod", "777", disk]);
    const mounts = ["--mount=src=rows,dst=/volume", `--mount=type=bind,src=${disk},dst=/disk`];
    await swarmNode(
      node,
      "service",
      "create",
      "-d",
      "--name=db",
      "--user=app",
      ...mounts,
      "waggle-test:1",
      "sh",
      "-c",
      WRITE,
    );

    const explain = async () => JSON.stringify(await node.client.nodes.explain("h1"));
    await expect.poll(explain).toMatch(new RegExp(`the disk at ${disk} is (nearly )?full`));
    const shown = await swarmNode(node, "df");
    for (const row of [
      `${disk} .*B +(9.|100)%`,
      `path +${disk} .* MB +${disk}`,
      "volume +rows +3.0 MB",
      "containers +db +2.0 MB",
      "logs +db +1.\\d MB",
      "images .* MB",
    ]) {
      expect(shown).toMatch(new RegExp(`^h1 +${row}`, "m"));
    }
    expect(shown).toContain("swarm-node volume rm NAME");
    expect(shown).toMatch(/other files: .*du -xah DISK/);
  },
);
