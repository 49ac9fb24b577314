import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { HostSwarm, lines } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";

function blobOf(mediaType: string, bytes: Buffer) {
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  return { descriptor: { mediaType, digest, size: bytes.length }, bytes };
}

const layerOf = (folder: string, name: string) =>
  blobOf(
    "application/vnd.oci.image.layer.v1.tar",
    execFileSync("tar", ["-C", folder, "-chf", "-", name], { maxBuffer: Infinity }),
  );

const jsonOf = (type: string, json: object) =>
  blobOf(`application/vnd.oci.image.${type}.v1+json`, Buffer.from(JSON.stringify(json)));

function imageOf(...layers: ReturnType<typeof layerOf>[]) {
  const config = jsonOf("config", {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    config: { Cmd: ["/busybox", "sleep", "1000"], StopSignal: "SIGKILL" },
    rootfs: { type: "layers", diff_ids: layers.map(({ descriptor }) => descriptor.digest) },
  });
  const manifest = jsonOf("manifest", {
    schemaVersion: 2,
    config: config.descriptor,
    layers: layers.map(({ descriptor }) => descriptor),
  });
  return { digest: manifest.descriptor.digest, blobs: [...layers, config, manifest] };
}

test(
  "an Engine pulls only the layers of a stored image that it lacks, and refuses a damaged one",
  { tags: ["engines"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    onTestFinished(() => swarm.close());
    await swarm.start();
    const { host, node } = swarm.machines[0]!;
    const busybox = execFileSync("which", ["busybox"], { encoding: "utf8" });
    const base = layerOf(dirname(busybox), "busybox");
    const [first, second] = [imageOf(base), imageOf(base, layerOf("/etc", "group"))];
    const upload = async ({ digest, blobs }: typeof first): Promise<void> => {
      for (const { descriptor, bytes } of blobs) {
        await node.client.artifacts.upload({ ...descriptor, content: Readable.from([bytes]) });
      }
      await node.client.artifacts.create(digest);
    };
    const statusOf = (service: string) =>
      expect.poll(async () => (await node.client.tasks.list({ filters: { service } }))[0]?.Status);
    const run = async (Name: string, digest: string, State = "running"): Promise<void> => {
      const ContainerSpec = { Image: `waggle.invalid/web@${digest}` };
      await node.client.services.create({ Name, TaskTemplate: { ContainerSpec } });
      await statusOf(Name).toMatchObject({ State });
    };
    const blobs = join(node.dataDirectory, "blobs");
    const baseFile = join(blobs, base.descriptor.digest.slice(7));

    await upload(first);
    await writeFile(baseFile, Buffer.from(base.bytes).fill("x", 1_000, 1_001));
    await run("first", first.digest, "preparing");
    await expect.poll(() => existsSync(baseFile)).toBe(false);
    await upload(first);
    await statusOf("first").toMatchObject({ State: "running" });

    await upload(second);
    await rm(baseFile);
    await run("second", second.digest);
    await rm(blobs, { recursive: true });
    await run("again", second.digest);

    const names = lines(await host.docker(["images", "--format={{.Repository}}:{{.Tag}}"]));
    expect(names.sort()).toEqual(
      [first, second].map(({ digest }) => `waggle.invalid/web:${digest.slice(7)}`).sort(),
    );
  },
);
