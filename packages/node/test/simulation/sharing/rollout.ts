import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import type { BlobReference, Task } from "@waggle/swarm-state";
import { storedImageName } from "@waggle/swarm-state/internal";
import type { SimulatedHost, SimulatedSwarm } from "../../../src/testing/index.ts";
import { LINK_BYTES_PER_MS, Links } from "./links.ts";

export interface Blob extends BlobReference {
  readonly bytes: Buffer;
}

export interface Image {
  readonly digest: string;
  readonly layers: readonly Blob[];
}

function blobOf(bytes: Buffer): Blob {
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  return { digest, size: bytes.length, bytes };
}

/** Uploads an image whose layers have these sizes, and cannot be compressed. */
export async function uploadImage(
  swarm: SimulatedSwarm,
  sizes: readonly number[],
  name = "",
): Promise<Image> {
  const layers = sizes.map((outputLength, at) =>
    blobOf(createHash("shake128", { outputLength }).update(`${name}${at}`).digest()),
  );
  const config = blobOf(Buffer.from("{}"));
  const json = JSON.stringify({ config, layers }, ["config", "layers", "digest", "size"]);
  const manifest = blobOf(Buffer.from(json));
  const { artifacts } = swarm.host(1).client;
  for (const blob of [config, ...layers, manifest]) {
    await swarm.settle(artifacts.upload({ ...blob, content: Readable.from([blob.bytes]) }));
  }
  await swarm.settle(artifacts.create(manifest.digest));
  // The remaining managers copy it.
  await swarm.advance(1_000);
  return { digest: manifest.digest, layers };
}

/** Uploads different images with one layer each. */
export async function uploadImages(
  swarm: SimulatedSwarm,
  count: number,
  layerBytes: number,
): Promise<Image[]> {
  const images = [];
  for (let at = 0; at < count; at++) images.push(await uploadImage(swarm, [layerBytes], `${at} `));
  return images;
}

/** Global services that bring one image each to all workers, over limited links. */
export class Rollout {
  readonly swarm: SimulatedSwarm;
  readonly images: readonly Image[];
  readonly links: Links;
  readonly managers: readonly SimulatedHost[];
  readonly workers: readonly SimulatedHost[];
  /** The time in which a link of 1 Gbit/s carries the images once. */
  readonly copyMs: number;
  readonly #bytes: number;
  #startMs = 0;

  /** @param bytes - The size for which the images stand together. */
  constructor(swarm: SimulatedSwarm, images: readonly Image[], bytes: number) {
    this.swarm = swarm;
    this.images = images;
    this.#bytes = images.flatMap(({ layers }) => layers).reduce((sum, { size }) => sum + size, 0);
    this.links = new Links(swarm, bytes / this.#bytes);
    this.managers = swarm.hosts.filter(({ manager }) => manager !== undefined);
    this.workers = swarm.hosts.filter(({ manager }) => manager === undefined);
    this.copyMs = bytes / LINK_BYTES_PER_MS;
  }

  get elapsedMs(): number {
    return this.swarm.nowMs - this.#startMs;
  }

  /** The highest term of Raft. Each election raises it. */
  get term(): number {
    return Math.max(...this.managers.map(({ manager }) => manager?.raftStatus().term ?? 0));
  }

  get tasks(): Task[] {
    return [...(this.swarm.leader?.manager?.store.view().list("task") ?? [])];
  }

  /** How many copies of the images these hosts have sent together. */
  copiesSentBy(hosts: readonly SimulatedHost[]): number {
    return hosts.reduce((sum, host) => sum + this.links.up(host).bytes, 0) / this.#bytes;
  }

  /** The workers that are sending a blob right now. */
  serving(): SimulatedHost[] {
    return this.workers.filter((host) => host.isRunning && this.links.up(host).streams > 0);
  }

  async start(constraints: string[] = []): Promise<void> {
    this.#startMs = this.swarm.nowMs;
    const creations = this.images.map(({ digest }, at) => {
      const Name = `web${at || ""}`;
      const TaskTemplate = {
        ContainerSpec: { Image: storedImageName(Name, digest) },
        Placement: { Constraints: ["node.role==worker", ...constraints] },
      };
      return this.swarm
        .host(1)
        .client.services.create({ Name, Mode: { Global: {} }, TaskTemplate });
    });
    await this.swarm.settle(Promise.all(creations));
  }

  /** Resolves to the time since the start. @throws if that exceeds `limitMs`. */
  async untilRunning(hosts = this.workers, limitMs = 600_000): Promise<number> {
    for (;;) {
      const late = hosts.filter(({ tasks }) => tasks.running().length < this.images.length);
      if (late.length === 0) return this.elapsedMs;
      if (this.elapsedMs > limitMs) {
        throw new Error(`no task after ${limitMs} ms on ${late.map(({ name }) => name).join()}`);
      }
      await this.swarm.advance(100);
    }
  }
}
