import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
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
  "an Engine pulls only the layers of a stored image that it lacks",
  { tags: ["engines"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    onTestFinished(() => swarm.close());
    await swarm.start();
    const { host, node } = swarm.machines[0]!;
    const busybox = execFileSync("which", ["busybox"], { encoding: "utf8" });
    const base = layerOf(dirname(busybox), "busybox");
    const [first, second] = [imageOf(base), imageOf(base, layerOf("/etc", "group"))];
    for (const { digest, blobs } of [first, second]) {
      for (const { descriptor, bytes } of blobs)
        await node.client.artifacts.upload({ ...descriptor, content: Readable.from([bytes]) });
      await node.client.artifacts.create(digest);
    }
    const run = async (Name: string, digest: string): Promise<void> => {
      const ContainerSpec = { Image: `waggle.invalid/web@${digest}` };
      await node.client.services.create({ Name, TaskTemplate: { ContainerSpec } });
      await expect
        .poll(async () => (await node.client.tasks.list({ filters: { service: Name } }))[0]?.Status)
        .toMatchObject({ State: "running" });
    };
    const blobs = join(node.dataDirectory, "blobs");

    await run("first", first.digest);
    await rm(join(blobs, base.descriptor.digest.slice(7)));
    await run("second", second.digest);
    await rm(blobs, { recursive: true });
    await run("again", second.digest);

    const names = lines(await host.docker(["images", "--format={{.Repository}}:{{.Tag}}"]));
    expect(names.sort()).toEqual(
      [first, second].map(({ digest }) => `waggle.invalid/web:${digest.slice(7)}`).sort(),
    );
  },
);
