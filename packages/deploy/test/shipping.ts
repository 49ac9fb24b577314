import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { type Client, ClientError, type RequestOptions } from "@waggle/client";
import {
  applyDelta,
  decodeBlocks,
  unpackGzipLayer,
  writeIndex,
} from "@waggle/client/internal/packing";
import type { Source } from "@waggle/compose/stack";
import { onTestFinished } from "vitest";
import { createDeployment } from "../src/deployment.ts";
import type { DeployEvent } from "../src/events.ts";
import type { ImageDetails } from "../src/images/image-details.ts";
import type { ImageRequest } from "../src/images/image-requests.ts";
import { shipSources } from "../src/ship.ts";
import type { ShipOptions } from "../src/artifacts/ship-context.ts";

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

/** A folder with these files. It vanishes with the test. */
export async function folderWith(files: Readonly<Record<string, string>> = {}): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-ship-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  }
  return folder;
}

/** A user's machine, with a home directory of its own and no Engine, unless `env` names one. */
export async function createLaptop(client: Client, env: Readonly<Record<string, string>> = {}) {
  const home = await folderWith();
  const events: DeployEvent[] = [];
  const deployment = createDeployment(client, "shop", {
    env: { HOME: home, PATH: home, DOCKER_HOST: `unix://${home}/none.sock`, ...env },
    onEvent: (event) => events.push(event),
  });
  const ship = async (
    source: Source | ImageRequest,
    options: Partial<ShipOptions> = {},
    details?: ImageDetails,
  ): Promise<string> =>
    (await shipSources([source], { ...deployment, ...options }, details)).get(source)!;
  const shipAll = async (sources: readonly Source[]): Promise<string[]> => [
    ...(await shipSources(sources, deployment)).values(),
  ];
  /** One line for each notice. */
  const notices = (): string =>
    events
      .map((event) =>
        event.type === "notice"
          ? `${event.message}
`
          : "",
      )
      .join("");
  return { home, deployment, events, notices, ship, shipAll };
}

const notFound = () => new ClientError("refused", "page not found", { status: 404 });

/** A manager with a store in memory, and one node. `request` answers its other routes. */
export function createManager(request?: Client["request"]) {
  const blobs = new Map<string, Buffer>();
  const created = new Set<string>();
  const uploads: string[] = [];
  const manifestOf = (reference: string) =>
    JSON.parse(blobs.get(reference.replace(/.*@/, ""))!.toString()) as {
      config: { digest: string };
      layers: { digest: string; size: number }[];
    };
  const artifacts: Client["artifacts"] = {
    missing: (digests) => Promise.resolve(digests.filter((digest) => !blobs.has(digest))),
    has: (digest) => Promise.resolve(created.has(digest)),
    upload: async ({ digest, size, content }) => {
      const bytes = await buffer(content);
      if (digestOf(bytes) !== digest || bytes.length !== size) throw new Error("wrong content");
      blobs.set(digest, bytes);
      uploads.push(digest);
    },
    create: (digest) => {
      const { config, layers } = manifestOf(digest);
      if (![config, ...layers].every((blob) => blobs.has(blob.digest))) {
        throw new Error("incomplete");
      }
      created.add(digest);
      return Promise.resolve();
    },
  };
  const link = {
    knowsPacking: true,
    packedBytes: 0,
    /** The bytes of the last streamed layer that came as a delta. */
    repackedBytes: 0,
    indexed: [] as string[],
    streams: "intact" as "intact" | "refused" | "damaged",
    streamed: 0,
  };
  const basesOf = ({ query }: RequestOptions) =>
    String(query?.["bases"])
      .split(",")
      .filter((digest) => created.has(digest))
      .flatMap((digest) => manifestOf(digest).layers);
  const listPieces = (_method: string, _path: string, options: RequestOptions) => {
    if (!link.knowsPacking) throw notFound();
    let end = 0;
    const placed = basesOf(options).map((blob) => ({
      ...blob,
      position: (end += blob.size) - blob.size,
    }));
    const listed = placed.filter(({ digest }) => !(options.body as string[]).includes(digest));
    link.indexed = listed.map(({ digest }) => digest);
    return writeIndex(
      listed.map((blob) => ({ ...blob, content: Readable.from([blobs.get(blob.digest)]) })),
    );
  };
  const answer: Client["request"] = async (method, path, options = {}) => {
    const [, digest] = /^\/blobs\/(.*)\/packed$/.exec(path) ?? [];
    const isStream = path === "/blobs/layers";
    if (digest === undefined && !isStream) return request!(method, path, options);
    link.streamed += Number(isStream);
    const packed = await buffer(options.content!);
    link.packedBytes = packed.length;
    const base = Buffer.concat(basesOf(options).map((blob) => blobs.get(blob.digest)!));
    const apply = (blocks: AsyncIterable<Buffer>) =>
      applyDelta(blocks, (position, bytesMax) =>
        Promise.resolve(base.subarray(position, position + bytesMax)),
      );
    const blocks = decodeBlocks(Readable.from([packed]));
    if (digest !== undefined) {
      const size = Number(options.query?.["size"]);
      return artifacts.upload({ digest, size, content: apply(blocks) });
    }
    if (link.streams === "refused") throw notFound();
    const layer = await buffer(
      unpackGzipLayer(blocks, async function* (delta) {
        const rest = await buffer(apply(delta));
        link.repackedBytes = rest.length;
        yield rest;
      }),
    );
    if (link.streams === "damaged") layer.reverse();
    const [Digest, Size] = [digestOf(layer), layer.length];
    await artifacts.upload({ digest: Digest, size: Size, content: Readable.from([layer]) });
    return { Digest, Size };
  };
  const node = { Description: { Platform: { OS: "linux", Architecture: "x86_64" } } };
  const client = {
    artifacts,
    request: answer,
    stream: listPieces,
    nodes: { list: () => Promise.resolve([node]) },
    version: () => Promise.resolve({ Os: "linux", Arch: "amd64", Platform: { Name: "Waggle" } }),
  } as unknown as Client;
  return { client, blobs, uploads, manifestOf, link };
}
