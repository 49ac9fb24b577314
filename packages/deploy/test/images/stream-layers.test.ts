import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { PUSH_FROM_BYTES } from "../../src/limits.ts";
import { createLaptop, createManager, digestOf } from "../shipping.ts";
import { startEngine } from "./engine.ts";

const WEB = { kind: "image", name: "web", image: "web", pullPolicy: "never" } as const;

const textOf = (bytes: number): Buffer => Buffer.from(randomBytes(bytes / 2).toString("hex"));

/** Ships a first image, whose base is large enough for a streamed upload. */
async function start(base = textOf(200_000)) {
  const [engine, manager] = [await startEngine("compressed"), createManager()];
  engine.Descriptor = { mediaType: "application/vnd.oci.image.manifest.v1+json" };
  engine.layers[0] = base;
  const laptop = await createLaptop(manager.client, engine.env);
  const currentImages = [await laptop.ship(WEB)];
  [manager.uploads.length, manager.link.streamed] = [0, 0];
  const shipWith = async (layer: Buffer, { ship } = laptop): Promise<void> => {
    engine.layers[1] = layer;
    currentImages[0] = await ship(WEB, { currentImages });
    expect(manager.manifestOf(currentImages[0]).layers).toMatchObject(
      engine.layers.map((each) => ({ digest: digestOf(each), size: each.length })),
    );
  };
  return { engine, manager, laptop, shipWith };
}

test("a new layer travels as the Engine exports it, and without a temporary file", async () => {
  const { manager, laptop, shipWith } = await start();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("TMPDIR", join(laptop.home, "missing"));
  // The pieces of the running image could make up only a tiny share of it.
  const layer = randomBytes(4_000_000);
  await shipWith(layer);
  expect(manager.link.streamed).toBe(1);
  expect(manager.link.repackedBytes).toBe(0);
});

test("a streamed layer still sends only what differs", async () => {
  const { manager, shipWith } = await start();
  const code = randomBytes(500_000);
  await shipWith(code);
  await shipWith(Buffer.concat([code, Buffer.from("one more line")]));
  expect(manager.link.streamed).toBe(2);
  expect(manager.link.packedBytes).toBeLessThan(70_000);
});

test.runIf(process.platform === "linux")("a layer that the Engine pushes is streamed", async () => {
  const { engine, manager, shipWith } = await start(Buffer.alloc(PUSH_FROM_BYTES + 1));
  await shipWith(textOf(200_000));
  expect([engine.pushed.length, engine.saves, manager.link.streamed]).toEqual([1, 1, 1]);
});

test("a machine that cannot recognize the stored layers does not send them again", async () => {
  const { engine, manager, shipWith } = await start();
  await shipWith(textOf(200_000), await createLaptop(manager.client, engine.env));
  expect(manager.uploads).not.toContain(digestOf(engine.layers[0]!));
});

test("the layers of an index's other platforms stay on this machine", async () => {
  const { engine, manager, shipWith } = await start();
  engine.Descriptor = { mediaType: "application/vnd.oci.image.index.v1+json" };
  engine.foreignLayers.push(textOf(200_000));
  await shipWith(textOf(200_000));
  expect(manager.uploads).not.toContain(digestOf(engine.foreignLayers[0]!));
});

test.each(["refused", "damaged"] as const)(
  "a layer whose stream is %s is exported again, and measured first",
  async (streams) => {
    const { engine, manager, shipWith } = await start();
    manager.link.streams = streams;
    await shipWith(textOf(200_000));
    expect([engine.saves, manager.link.streamed]).toEqual([3, 1]);
  },
);

test("a dry run streams nothing", async () => {
  const { engine, manager, laptop } = await start();
  engine.layers[1] = textOf(200_000);
  await laptop.ship(WEB, { dryRun: true });
  expect(manager.uploads).toEqual([]);
});
