// Images and bundles: from an upload to the managers' disks, and from there to the nodes.
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { storedImageName } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import {
  BASE_CHUNKS_MAX,
  DELTA_BYTES_MAX,
  INLINE_BYTES_MAX,
} from "../../src/manager/artifacts/limits.ts";
import { DATA_DIRECTORY, type SimulatedHost } from "../../src/testing/host.ts";
import { Database } from "../simulation/database.ts";
import { pack } from "../simulation/pack.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const BLOBS = `${DATA_DIRECTORY}/blobs`;
const DAY_MS = 24 * 3_600_000;
const KEY = `SWMKEY-1-${"A".repeat(43)}`;

function blobOf(bytes: Buffer) {
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  return { digest, size: bytes.length, bytes, name: digest.slice(7) };
}
type Blob = ReturnType<typeof blobOf>;

function imageOf(content: string | Buffer, bytes = 100) {
  const [config, layer] = [blobOf(Buffer.from("{}")), blobOf(Buffer.alloc(bytes, content))];
  const json = JSON.stringify({ config, layers: [layer] }, ["config", "layers", "digest", "size"]);
  const manifest = blobOf(Buffer.from(json));
  return { digest: manifest.digest, layer, blobs: [config, layer, manifest] };
}
type Image = ReturnType<typeof imageOf>;

const send = (run: Scenario, blob: Blob, host = 1) =>
  run.call(host, ({ artifacts }) =>
    artifacts.upload({ ...blob, content: Readable.from([blob.bytes]) }),
  );

async function upload(run: Scenario, { digest, blobs }: Image, host = 1): Promise<void> {
  for (const blob of blobs) await send(run, blob, host);
  await run.call(host, ({ artifacts }) => artifacts.create(digest));
}

const has = (run: Scenario, { digest }: Image, host = 1) =>
  run.call(host, ({ artifacts }) => artifacts.has(digest));

const specOf = ({ digest }: Image) => ({
  Name: "web",
  Mode: { Global: {} },
  TaskTemplate: { ContainerSpec: { Image: storedImageName("web", digest) } },
});

const serve = (run: Scenario, image: Image) =>
  run.call(1, ({ services }) => services.create(specOf(image)));

const holds = async ({ disk }: SimulatedHost, { name }: Blob) =>
  (await disk.list(BLOBS)).includes(name);

const explain = async (run: Scenario, path: string, host = 1) =>
  JSON.stringify(await run.call(host, (client) => client.request("GET", `${path}/explain`)));

test("a service can name an image only when a majority of the managers has it", async () => {
  const run = await startScenario(3, 0);
  const image = imageOf("a");
  await expect(send(run, { ...image.layer, bytes: Buffer.alloc(100) })).rejects.toThrow(
    "the content is not the blob",
  );
  const missing = () => run.call(1, ({ artifacts }) => artifacts.missing([image.layer.digest]));
  expect(await missing()).toEqual([image.layer.digest]);
  expect(await run.settle(run.host(1).disk.list(BLOBS))).toEqual([]);

  run.host(2).disk.isFull = run.host(3).disk.isFull = true;
  await expect(upload(run, image)).rejects.toThrow(
    /only 1 did \(host-.: .* insufficient space for images/,
  );
  expect(await missing()).toEqual([]);
  expect(await has(run, image)).toBe(false);
  await expect(serve(run, image)).rejects.toThrow("the managers store no image or bundle");

  run.host(2).disk.isFull = false;
  await upload(run, image);
  expect(await has(run, image, 3)).toBe(true);
  await serve(run, image);
  await expect(send(run, image.layer, 3)).rejects.toThrow(
    "insufficient space for images and bundles",
  );
  await run.advance(1_000);
  expect(await explain(run, "/nodes/host-3")).toMatch(
    /insufficient space for images and bundles.*`swarm-node df`/,
  );

  run.host(3).disk.isFull = false;
  await run.advance(15_000);
  expect(await run.settle(holds(run.host(3), image.layer))).toBe(true);
  expect(await explain(run, "/nodes/host-3")).not.toContain("insufficient space");
});

test.each([
  { layerBytes: 100, reads: 0 },
  { layerBytes: INLINE_BYTES_MAX, reads: 2 },
])("other managers get small blobs with the request for copies: %j", async (row) => {
  const run = await startScenario(3, 0);
  const image = imageOf("a", row.layerBytes);
  let reads = 0;
  run.swarm.network.onFrame = ({ protocol, bytes }) => {
    if (protocol === "blobs/1" && Buffer.from(bytes).includes('"type":"read"')) reads++;
  };
  await upload(run, image);
  for (const host of [run.host(2), run.host(3)]) {
    for (const blob of image.blobs) await run.timeUntil(() => holds(host, blob));
  }
  expect(reads).toBe(row.reads);
});

test("the target of a move gets the image while the task still runs", async () => {
  const db = await Database.start(1, 2);
  const { run, home } = db;
  const image = imageOf("abc", 600_000);
  await upload(run, image);
  const spec = db.spec();
  const container = { ...spec.task.container, image: storedImageName("db", image.digest) };
  await db.update({ ...spec, task: { ...spec.task, container } });
  await run.advance(10_000);
  let sent = 0;
  run.swarm.network.onFrame = ({ protocol, bytes }) => {
    if (protocol === "blobs/1") sent += bytes.length;
  };
  await db.moveTo(run.host(3));
  await run.timeUntil(() => sent > image.layer.size, 1);
  expect(db.writers).toEqual([home]);
  await db.untilOn(run.host(3));
});

test("a worker with a standby copy gets the image of the volume's tasks, and no other", async () => {
  const db = await Database.start(1, 3);
  const { run } = db;
  const [former, image] = [imageOf("a"), imageOf("b")];
  const deploy = async ({ digest }: Image, every?: string) => {
    const spec = db.spec(every);
    const container = { ...spec.task.container, image: storedImageName("db", digest) };
    await db.update({ ...spec, task: { ...spec.task, container } });
    await run.advance(30_000);
  };
  for (const each of [former, image]) {
    await upload(run, each);
    await deploy(each, "10s");
  }
  const { standby } = db;
  const read = ({ tasks }: SimulatedHost, { digest, layer }: Image) =>
    run.settle(tasks.readBlob(digest, layer.digest));
  const refusal = "no task of this node needs it";
  expect(image.layer.bytes.equals(await read(standby, image))).toBe(true);
  await expect(read(standby, former)).rejects.toThrow(refusal);
  await expect(read(run.host(standby.number === 3 ? 4 : 3), image)).rejects.toThrow(refusal);
  await deploy(image);
  await expect(read(standby, image)).rejects.toThrow(refusal);
});

test("a late worker gets the blobs of its tasks and no others, also if managers hang", async () => {
  const run = await startScenario(3, 0);
  const [image, other] = [imageOf("abc", 600_000), imageOf("b")];
  await upload(run, image);
  await upload(run, other);
  await serve(run, image);
  const worker = run.swarm.addHost();
  await run.settle(run.swarm.join(worker, "worker"));
  await run.timeUntil(() => worker.tasks.running().length === 1);
  for (const { digest } of [image, other]) {
    await expect(run.settle(worker.tasks.readBlob(digest, other.layer.digest))).rejects.toThrow(
      "no task of this node needs it",
    );
  }

  let sent = 0;
  run.swarm.network.onFrame = ({ protocol, bytes: { length } }) => {
    if (protocol !== "blobs/1" || length < 1_000) return;
    if (sent === 0) for (const host of [1, 2, 3]) run.host(host).freeze(12_000);
    sent += length;
  };
  const read = await run.settle(worker.tasks.readBlob(image.digest, image.layer.digest));
  expect(image.layer.bytes.equals(read)).toBe(true);
});

test("a manager replaces files that are damaged or gone", async () => {
  const run = await startScenario(3, 0);
  const image = imageOf("a");
  await upload(run, image);
  const host = run.host(3);
  await run.settle(host.stop());
  const files = host.disk.byHand();
  await files.replace(`${BLOBS}/${image.layer.name}`, "x".repeat(100));
  await files.remove(`${BLOBS}/${image.digest.slice(7)}`);
  await run.settle(host.start());
  const read = () => run.settle(host.tasks.readBlob(image.digest, image.layer.digest));
  await expect(read()).rejects.toThrow("a manager sent a damaged copy");
  await run.advance(15_000);
  run.cutOff(3);
  expect(image.layer.bytes.equals(await read())).toBe(true);
  expect(await run.settle(host.disk.list(BLOBS))).toHaveLength(3);
});

test("a packed upload copies from an earlier image, and stores nothing wrong if that has changed", async () => {
  const run = await startScenario(1, 0);
  const image = imageOf("abc", 600_000);
  await upload(run, image);
  const next = blobOf(Buffer.concat([image.layer.bytes, Buffer.from("one more line")]));
  const query = { bases: image.digest, size: next.size };
  const packNext = () =>
    run.call(1, (client) =>
      buffer(pack(next.bytes, client.stream("POST", "/blobs/pieces", { query, body: [] }))),
    );
  const sendPacked = (packed: Buffer) =>
    run.call(1, (client) =>
      client.request("PUT", `/blobs/${next.digest}/packed`, {
        query,
        content: Readable.from([packed]),
      }),
    );
  const small = await packNext();
  expect(small.length).toBeLessThan(next.size / 8);
  await expect(sendPacked(small.subarray(0, -1))).rejects.toThrow("cannot be unpacked");

  const path = `${BLOBS}/${image.layer.name}`;
  const byHand = async (
    change: (files: ReturnType<SimulatedHost["disk"]["byHand"]>) => unknown,
  ) => {
    await run.settle(run.host(1).stop());
    await change(run.host(1).disk.byHand());
    await run.settle(run.host(1).start());
    await run.advance(5_000);
  };
  await byHand((files) => files.remove(path));
  await expect(sendPacked(small)).rejects.toThrow("lacks a layer that the upload builds on");
  expect((await packNext()).length).toBeGreaterThan(next.size);
  await byHand((files) => files.replace(path, `${"abc".repeat(100_000)}${"x".repeat(300_000)}`));
  await expect(sendPacked(small)).rejects.toThrow("the content is not the blob");
  expect(await run.settle(holds(run.host(1), next))).toBe(false);
  // The next attempt takes only the pieces that are still right.
  await sendPacked(await packNext());
  expect(await run.settle(holds(run.host(1), next))).toBe(true);
});

test("a packed upload copies from anywhere in a layer that is larger than the manager's buffers", async () => {
  const run = await startScenario(1, 0);
  const parts = Array.from({ length: 2 * BASE_CHUNKS_MAX }, (_, at) =>
    createHash("shake128", { outputLength: 300_000 }).update(String(at)).digest(),
  );
  const image = imageOf(Buffer.concat(parts), parts.length * 300_000);
  await upload(run, image);
  // Every second part is the same one, so its chunks stay while the others are replaced.
  const next = blobOf(Buffer.concat(parts.reverse().flatMap((part) => [part, parts[3]!])));
  const query = { bases: image.digest, size: next.size };
  await run.call(1, async (client) => {
    const index = client.stream("POST", "/blobs/pieces", { query, body: [] });
    const packed = await buffer(pack(next.bytes, index));
    expect(packed.length).toBeLessThan(next.size / 4);
    const content = Readable.from([packed]);
    await client.request("PUT", `/blobs/${next.digest}/packed`, { query, content });
  });
  expect(await run.settle(holds(run.host(1), next))).toBe(true);
});

test.each([
  { base: "intact", added: 10, wholeCopies: 0 },
  { base: "damaged", added: 10, wholeCopies: 1 },
  { base: "intact", added: DELTA_BYTES_MAX, wholeCopies: 2 },
])(
  "other managers rebuild a layer from a small packed upload, or copy it whole: %j",
  async ({ base, added, wholeCopies }) => {
    const run = await startScenario(3, 0);
    const bytes = createHash("shake128", { outputLength: 3_000_000 + added }).digest();
    const [image, next] = [imageOf(bytes, 3_000_000), imageOf(bytes, bytes.length)];
    await upload(run, image);
    await run.advance(5_000);
    if (base === "damaged") {
      const host = run.host(3);
      await run.settle(host.stop());
      await host.disk.byHand().replace(`${BLOBS}/${image.layer.name}`, "x".repeat(3_000_000));
      await run.settle(host.start());
      await run.advance(5_000);
    }
    let sent = 0;
    run.swarm.network.onFrame = ({ protocol, bytes: { length } }) => {
      if (protocol === "blobs/1") sent += length;
    };
    const query = { bases: image.digest, size: bytes.length };
    await run.call(1, async (client) => {
      const index = client.stream("POST", "/blobs/pieces", { query, body: [] });
      const content = Readable.from([await buffer(pack(bytes, index))]);
      await client.request("PUT", `/blobs/${next.layer.digest}/packed`, { query, content });
    });
    for (const host of [run.host(2), run.host(3)]) {
      await run.timeUntil(() => holds(host, next.layer));
      const stored = await run.settle(host.tasks.readBlob(next.digest, next.layer.digest));
      expect(bytes.equals(stored)).toBe(true);
    }
    expect(Math.round(sent / bytes.length)).toBe(wholeCopies);
  },
);

test("a manager compresses blobs only for a node behind a slow link", async () => {
  const run = await startScenario(1, 1);
  const image = imageOf("abc", 8_000_000);
  await upload(run, image);
  let sent = 0;
  run.swarm.network.onFrame = ({ protocol, bytes }) => {
    if (protocol === "blobs/1") sent += bytes.length;
  };
  const read = async () => {
    sent = 0;
    const bytes = await run.settle(run.host(2).tasks.readBlob(image.digest, image.layer.digest));
    expect(image.layer.bytes.equals(bytes)).toBe(true);
    return sent;
  };
  await serve(run, image);
  await run.timeUntil(() => run.host(2).tasks.running().length === 1);
  expect(await read()).toBeGreaterThan(image.layer.size);
  run.swarm.network.slow(run.host(1), run.host(2), [200, 200]);
  expect(await read()).toBeLessThan(image.layer.size * 0.7);
});

test("a demoted manager stays until its successor has the blobs", async () => {
  const run = await startScenario(1, 0);
  const image = imageOf("a");
  await upload(run, image);
  const next = run.swarm.addHost();
  await run.settle(run.swarm.join(next, "manager"));
  await run.timeUntil(() => holds(next, image.layer));

  await run.settle(next.stop());
  await next.disk.byHand().remove(BLOBS);
  await run.settle(next.start());
  next.disk.isFull = true;
  await run.advance(15_000);
  await run.call(1, ({ nodes }) => nodes.update("host-1", (spec) => ({ ...spec, Role: "worker" })));
  await run.advance(5_000);
  const explained = await explain(run, "/nodes/host-1");
  expect(explained).toContain("It stays a manager until");
  expect(explained).toContain("Keep it running");
  expect(explained).not.toContain("stop it");
  next.disk.isFull = false;
  await run.timeUntil(async () => !(await holds(run.host(1), image.layer)));
  expect(run.host(1).manager).toBeUndefined();
  expect(await has(run, image, 2)).toBe(true);
});

test("a demoted manager that the quorum does not need may be stopped to end its wait", async () => {
  const run = await startScenario(3, 0);
  run.host(3).disk.isFull = true;
  await upload(run, imageOf("a"));
  await run.call(1, ({ nodes }) => nodes.update("host-2", (spec) => ({ ...spec, Role: "worker" })));
  await run.advance(5_000);
  expect(await explain(run, "/nodes/host-2")).toContain("without these copies, stop it");
  await run.settle(run.host(2).stop());
  await run.advance(90_000);
  expect((await run.call(1, ({ nodes }) => nodes.inspect("host-2"))).ManagerStatus).toBeUndefined();
});

test("what no spec or revision names is deleted after a day, and so is an abandoned upload", async () => {
  const run = await startScenario(1, 0);
  const [previous, present] = [imageOf("a"), imageOf("b")];
  const [unused, wanted, abandoned] = [imageOf("c"), imageOf("d"), imageOf("e")];
  const [revised, absent] = [imageOf("f"), imageOf("g")];
  const all = [previous, present, unused, wanted, revised];
  for (const image of all) await upload(run, image);
  await send(run, abandoned.layer);
  await serve(run, previous);
  await run.call(1, ({ services }) => services.update("web", () => specOf(present)));
  const deploy = (image: Image) => {
    const Spec = { ...specOf(image), Name: "shop_web", Mode: { Replicated: { Replicas: 0 } } };
    const stack = { Name: "shop", Networks: [], Secrets: [], Configs: [], Services: [{ Spec }] };
    return run.call(1, ({ stacks }) => stacks.deploy("shop", { Spec: stack }));
  };
  await expect(deploy(absent)).rejects.toThrow("the managers store no image or bundle");
  for (const image of [revised, previous, present]) {
    await deploy(image);
    await run.advance(10_000);
  }
  const pass = async (ms: number): Promise<void> => {
    run.swarm.suspend(ms);
    await run.advance(610_000);
  };
  // The leader counts an artifact as unused only from its second check on.
  await pass(0);
  await pass(0);
  await pass(DAY_MS / 2);
  expect(await run.settle(holds(run.host(1), abandoned.layer))).toBe(true);
  await has(run, wanted);
  await pass(DAY_MS / 2);
  await pass(0);
  const kept = Promise.all([...all, abandoned].map(({ layer }) => holds(run.host(1), layer)));
  expect(await run.settle(kept)).toEqual([true, true, false, true, true, false]);
  expect(await has(run, unused)).toBe(false);
});

test.each([true, false])("a restore of a backup with layers: %s", async (withLayers) => {
  const run = await startScenario(1, 0);
  const image = imageOf("abc", 300_000);
  await upload(run, image);
  await serve(run, image);
  const file = await run.call(1, ({ swarm }) =>
    Readable.from(swarm.backup({ key: KEY, withLayers })).toArray(),
  );
  run.host(1).wipe();
  await run.settle(run.host(1).start());
  const restored = await run.call(1, ({ swarm }) =>
    swarm.restore(Readable.from(file), { key: KEY }),
  );
  expect(restored.Artifacts).toEqual({ Named: 1, Saved: Number(withLayers) });
  expect(await has(run, image)).toBe(withLayers);
  if (!withLayers) {
    await run.advance(15_000);
    expect(await explain(run, "/services/web")).toContain("No manager has its image");
    await upload(run, image);
  }
  await run.timeUntil(() => run.host(1).tasks.running().length === 1);
  expect(await explain(run, "/services/web")).not.toContain("No manager");
});
