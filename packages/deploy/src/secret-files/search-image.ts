// Finds secret files in the layers of an image, by their content. Any name counts, and so does a
// layer whose file a later one deletes.
import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
// eslint-disable-next-line n/no-unsupported-features/node-builtins -- Nothing stable reads such layers.
import { createZstdDecompress } from "node:zlib";
import { extract } from "tar-stream";
import type { ShipContext } from "../artifacts/ship-context.ts";
import type { Engine, EngineImage } from "../images/engines.ts";
import { ImageLayers } from "../images/image-layers.ts";
import { exportLayers } from "../images/ship-image.ts";
import { SECRET_PART_BYTES_MIN, SECRET_VALUE_CHARS_MIN } from "../limits.ts";
import { hasTemplateName } from "./recognize.ts";
import { ignoreUnshippable, readStart } from "./search.ts";

/** The start of a secret file, without the white space around it. */
interface Sample {
  readonly path: string;
  readonly bytes: Buffer;
}

/**
 * Resolves to the name in the image of each of these files that it has. Reads only the layers that
 * no earlier run has found to be free of them.
 * @throws IncompleteImage
 */
export async function searchImage(
  shipment: ShipContext,
  engine: Engine,
  image: EngineImage,
  paths: readonly string[],
): Promise<Map<string, string>> {
  const { cache } = shipment;
  const samples = paths
    .map((path) => ({ path, bytes: trim(readStart(path)) }))
    .filter(({ bytes }) => bytes.length > 0);
  const found = new Map<string, string>();
  if (samples.length === 0) return found;
  const fingerprint = await fingerprintOf(paths);
  const keyOf = (digest: string): string => `searched ${digest} ${fingerprint}`;
  const layers = new ImageLayers(
    image.RootFS.Layers ?? [],
    {
      expect: () => undefined,
      missing: (digests) => Promise.resolve(new Set(digests.filter((id) => !cache.get(keyOf(id))))),
      sendLayer: async (blob, content) => {
        const isPlain = layers.ids.includes(blob.digest);
        const inLayer = await searchLayer(content, isPlain, samples);
        if (inLayer.size === 0) cache.set(keyOf(blob.digest), blob);
        for (const [path, name] of inLayer) found.getOrInsert(path, name);
      },
    },
    cache,
    () => undefined,
  );
  await layers.findStored();
  await exportLayers(shipment, engine, image, layers);
  // This throws if the Engine has left out a layer.
  layers.descriptors();
  return found;
}

/** Changes with each of the files. A digest of their content would help to guess a password. */
async function fingerprintOf(paths: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  for (const path of paths) {
    const { ino, size, ctimeMs } = (await stat(path).catch(ignoreUnshippable)) ?? {};
    hash.update(JSON.stringify([path, ino, size, ctimeMs]));
  }
  return hash.digest("hex");
}

async function searchLayer(
  content: AsyncIterable<Uint8Array>,
  isPlain: boolean,
  samples: readonly Sample[],
): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const parser = extract();
  const readEntries = async (): Promise<void> => {
    for await (const entry of parser) {
      const { name } = entry.header;
      const matches = await searchFile(name, entry as AsyncIterable<Buffer>, samples);
      // A `.env` that is a copy of `.env.example` does not make that one secret.
      if (!hasTemplateName(name)) for (const { path } of matches) found.getOrInsert(path, name);
    }
  };
  const source = Readable.from(content, { objectMode: false });
  const unpack = isPlain ? [] : [createZstdDecompress()];
  await Promise.all([pipeline([source, ...unpack, parser]), readEntries()]);
  return found;
}

/** A long sample may be a part of the file, as in an archive. A short one must be all of it. */
async function searchFile(
  name: string,
  content: AsyncIterable<Buffer>,
  samples: readonly Sample[],
): Promise<Set<Sample>> {
  const long = samples.filter(({ bytes }) => bytes.length >= SECRET_PART_BYTES_MIN);
  const overlap = Math.max(2 * SECRET_PART_BYTES_MIN, ...long.map(({ bytes }) => bytes.length));
  const matches = new Set<Sample>();
  let window: Buffer = Buffer.alloc(0);
  let size = 0;
  for await (const chunk of content) {
    window = size === 0 ? chunk : Buffer.concat([window.subarray(-overlap), chunk]);
    size += chunk.length;
    for (const sample of long) if (window.includes(sample.bytes)) matches.add(sample);
  }
  if (size > 2 * SECRET_PART_BYTES_MIN) return matches;
  for (const sample of samples.filter(({ bytes }) => bytes.equals(trim(window)))) {
    const isTelling = sample.bytes.length >= SECRET_VALUE_CHARS_MIN;
    if (isTelling || basename(name) === basename(sample.path)) matches.add(sample);
  }
  return matches;
}

function trim(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString("latin1").trim(), "latin1");
}
