import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { artifactIdOf, IMAGE_MARKER_REPOSITORIES } from "@waggle/swarm-state/internal";
import { pack } from "tar-stream";
import { expect, onTestFinished, test } from "vitest";
import type { ArtifactsPort } from "../../src/ports.ts";
import { QUEEN } from "../support/swarm.ts";
import { openUsers } from "./users.ts";

const hexOf = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");
const digestOf = (bytes: Buffer): string => `sha256:${hexOf(bytes)}`;

const [CONFIG, LAYER] = [Buffer.from("{}"), Buffer.alloc(300_000, "layer")];
const IMAGE = `a.test/web:1@${digestOf(Buffer.from("original"))}`;
const COPY = `POST /artifacts/copy?image=${IMAGE}`;

/** What `docker save` writes for an image that has one layer twice. */
function save(isOld: boolean, layer: Buffer): Promise<Buffer> {
  const archive = pack();
  const [Config, name] = isOld
    ? ["config.json", "1/layer.tar"]
    : [CONFIG, layer].map((each) => `blobs/sha256/${hexOf(each)}`);
  archive.entry({ name: Config! }, CONFIG);
  archive.entry({ name: name! }, layer);
  if (isOld) archive.entry({ name: "2/layer.tar", type: "symlink", linkname: "../1/layer.tar" });
  const Layers = [name, isOld ? "2/layer.tar" : name];
  archive.entry({ name: "manifest.json" }, JSON.stringify([{ Config, Layers }]));
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

/** A manager whose Engine lacks the image until it has answered a pull with `pulled`. */
async function setup(archive: Buffer, pulled = "{}") {
  const blobs = new Map<string, Buffer>();
  const store: ArtifactsPort = {
    missing: (digests) => Promise.resolve(digests.filter((digest) => !blobs.has(digest))),
    upload: async ({ digest }, content) => {
      blobs.set(digest, await buffer(content));
      expect(digestOf(blobs.get(digest)!)).toBe(digest);
    },
    create: (digest) => control.createArtifact({ blobs: [{ digest, size: 1 }], holders: [QUEEN] }),
    has: () => Promise.resolve(true),
  };
  const users = await openUsers({ artifacts: () => store });
  onTestFinished(() => users.close());
  const { control, store: state } = users.engine.swarm;
  let isHere = false;
  users.docker.answer = ({ url = "" }, response) => {
    isHere ||= url.startsWith("/images/create");
    const found = { Architecture: "amd64", RootFS: { Layers: [LAYER, LAYER].map(digestOf) } };
    if (url.startsWith("/images/create")) response.end(pulled);
    else if (url.endsWith("/get")) response.end(archive);
    else response.writeHead(isHere ? 200 : 404).end(JSON.stringify(found));
  };
  return { users, blobs, state };
}

test.each([
  ["the old layout", true, LAYER, "tar"],
  ["plain layers", false, LAYER, "tar"],
  ["compressed layers", false, gzipSync(LAYER), "tar+gzip"],
])("a manager copies an image with %s", async (_, isOld, layer, type) => {
  const { users, blobs, state } = await setup(await save(isOld, layer));
  const { Digest, ...copy } = (await users.call("admin", COPY)).json as { Digest: string };
  expect(copy).toEqual({ Image: IMAGE, Architecture: "amd64" });
  const stored = {
    mediaType: `application/vnd.oci.image.layer.v1.${type}`,
    digest: digestOf(layer),
  };
  expect(JSON.parse(blobs.get(Digest)!.toString())).toMatchObject({
    config: { digest: digestOf(CONFIG) },
    layers: [stored, stored],
  });
  expect([...blobs.keys()]).toEqual([digestOf(CONFIG), digestOf(layer), Digest]);
  expect(state.view().get("artifact", artifactIdOf(Digest))).toBeDefined();
  expect(users.docker.heard.at(-1)).toContain(`/tag?repo=${IMAGE_MARKER_REPOSITORIES.copied}&`);
});

test("nothing is copied if the registry refuses the user, or if the export is cut off", async () => {
  const archive = await save(true, LAYER);
  const refused = await setup(archive, '{ "error": "unauthorized" }');
  expect((await refused.users.call("admin", COPY)).json).toEqual({ message: "unauthorized" });
  const cut = await setup(archive.subarray(0, 100_000));
  expect((await cut.users.call("admin", COPY)).status).toBe(500);
  expect(refused.blobs.size + cut.blobs.size).toBe(0);
});

test("only an administrator gets a copy, and only of a name with a digest", async () => {
  const { users } = await setup(Buffer.alloc(0));
  for (const image of [`../${IMAGE}`, "web:1"]) {
    expect((await users.call("admin", `POST /artifacts/copy?image=${image}`)).status).toBe(400);
  }
  expect((await users.call("deploy", COPY)).status).toBe(403);
  expect(users.docker.heard).toEqual([]);
});
