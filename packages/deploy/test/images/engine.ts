import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { onTestFinished } from "vitest";
import { digestOf, folderWith } from "../shipping.ts";

type Layout = "old" | "plain" | "compressed" | "zstd";

export const DIGEST = digestOf(Buffer.from("in a registry"));

export function encode(layout: Layout, layer: Buffer): Buffer {
  if (layout === "zstd") return Buffer.concat([Buffer.from("28b52ffd", "hex"), layer]);
  return layout === "compressed" ? gzipSync(layer) : layer;
}

/** What `docker save` writes. */
function save(layout: Layout, layers: readonly Buffer[]): Promise<Buffer> {
  const archive = pack();
  const add = (content: Buffer, oldEnding: string): string => {
    const hex = digestOf(content).slice(7);
    const name = layout === "old" ? `${hex.slice(1)}0${oldEnding}` : `blobs/sha256/${hex}`;
    archive.entry({ name }, content);
    return name;
  };
  const Layers = layers.map((each) => add(encode(layout, each), "/layer.tar"));
  const Config = add(Buffer.from(JSON.stringify({ diff_ids: layers.map(digestOf) })), ".json");
  archive.entry({ name: "manifest.json" }, JSON.stringify([{ Config, Layers }]));
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

/** An Engine that has one image under all names, except for those in `others`. */
export async function startEngine(layout: Layout, Architecture = "amd64") {
  const path = join(await folderWith(), "docker.sock");
  const engine = {
    env: { DOCKER_HOST: `unix://${path}` },
    layers: [Buffer.alloc(300_000, "base"), Buffer.from("code")] as Buffer[],
    others: new Map<string, Buffer[]>(),
    /** Layers that are exported, but belong to another platform. */
    foreignLayers: [] as Buffer[],
    Descriptor: undefined as { mediaType: string } | undefined,
    saves: 0,
    builds: 0,
    Components: [] as { Name: string }[],
    isPulled: true,
    /** What lacks a layer, until a build has downloaded it. */
    incomplete: undefined as "description" | "export" | undefined,
    RepoDigests: [`example.test/web@${DIGEST}`],
    pushed: [] as string[],
  };
  /** As the image store of containerd does. */
  const push = async (name: string): Promise<void> => {
    const blobs = `http://${name.replace("/", "/v2/")}/blobs`;
    for (const layer of engine.layers) {
      const body = encode(layout, layer);
      if ((await fetch(`${blobs}/${digestOf(body)}`, { method: "HEAD" })).ok) continue;
      engine.pushed.push(digestOf(layer));
      await fetch(`${blobs}/uploads/1?digest=${digestOf(body)}`, { method: "PUT", body });
    }
  };
  const server = createServer(({ url = "", headers }, response) => {
    const [other, layers = engine.layers] =
      [...engine.others].find(([name]) => url.includes(name)) ?? [];
    const RootFS = { Layers: layers.map(digestOf) };
    const Id = other ?? digestOf(Buffer.concat(layers));
    engine.isPulled ||= url.includes("/images/create");
    const [, pushedName] = /images\/(.*)\/push/.exec(url) ?? [];
    if (url.startsWith("/build")) {
      engine.builds++;
      engine.incomplete = undefined;
    }
    const { incomplete, RepoDigests, Components, Descriptor, foreignLayers } = engine;
    const image = {
      Id,
      aux: { ID: Id },
      Architecture,
      RootFS,
      RepoTags: ["web"],
      RepoDigests,
      Descriptor,
      Size: 0,
    };
    const empty = incomplete === "description" &&
      url.includes("/images/") && { Os: "", RootFS: {} };
    if (pushedName !== undefined) {
      void Promise.allSettled([push(pushedName)]).then(() => response.end());
    } else if (url.includes("/distribution/")) {
      response
        .writeHead("x-registry-auth" in headers ? 200 : 401)
        .end(JSON.stringify({ Descriptor: { digest: DIGEST } }));
    } else if (url.includes("/images/") && !engine.isPulled) response.writeHead(404).end("{}");
    else if (url.endsWith("/get")) {
      engine.saves++;
      const exported = [...foreignLayers, ...layers.slice(incomplete ? 1 : 0)];
      void save(layout, exported).then((archive) => response.end(archive));
    } else {
      response.end(JSON.stringify({ ...image, Os: "linux", Arch: "amd64", Components, ...empty }));
    }
  });
  await once(server.listen(path), "listening");
  onTestFinished(() => void server.close());
  return engine;
}
