import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type Client, ClientError } from "@waggle/client";
import type { Build } from "@waggle/compose";
import { expect, onTestFinished, test, vi } from "vitest";
import { openDigestCache } from "../../src/artifacts/digest-cache.ts";
import type { BuildPlan } from "../../src/images/build-plan.ts";
import { buildWithEngine } from "../../src/images/build-with-engine.ts";
import type { ImageShipContext } from "../../src/images/engines.ts";
import { folderWith } from "../shipping.ts";

const DOCKERFILE = "FROM base\nCOPY --from=tool /a /a\nCOPY . /app\n";

/** A manager's Engine that pulls missing bases, and gives each build a new id. */
async function setup(dockerfile = DOCKERFILE, areFilesOld = true) {
  const files = { Dockerfile: dockerfile, ".dockerignore": "*.log", "a.js": "1", "b.js": "" };
  const context = await folderWith(files);
  if (areFilesOld) vi.setSystemTime(Date.now() + 3_600_000);
  onTestFinished(() => void vi.useRealTimers());
  const images = new Map<string, { Id: string; Config?: object }>();
  let builds = 0;
  const stream: Client["stream"] = () => {
    for (const name of ["base", "tool"]) images.getOrInsert(name, { Id: `sha256:${name}` });
    const image = { Id: `sha256:${++builds}` };
    images.set("web", image).set(image.Id, image);
    return Readable.from([Buffer.from(`${JSON.stringify({ aux: { ID: image.Id } })}\n`)]);
  };
  const request: Client["request"] = (_method, path) => {
    const image = images.get(decodeURIComponent(path.split("/")[2]!));
    if (image !== undefined) return Promise.resolve(image);
    return Promise.reject(new ClientError("refused", "no such image", { status: 404 }));
  };
  const engine = { api: { stream, request } as Client, platform: "", mayShareLoopback: false };
  const shipment = { env: { DOCKER_CONFIG: context }, cache: await openDigestCache({}) };
  const build = (own: Partial<Build> = {}, plan: Partial<BuildPlan> = {}): Promise<string> =>
    buildWithEngine(shipment as unknown as ImageShipContext, engine, {
      ...{ build: { context, ...own }, tags: ["web"], platform: undefined },
      ...{ onOutput: () => undefined, ...plan },
    });
  return { context, images, build };
}

type Setup = Awaited<ReturnType<typeof setup>>;

test("a context whose sent files are unchanged is sent once", async () => {
  const { build, context } = await setup();
  await build();
  await writeFile(join(context, "ignored.log"), "");
  expect([await build(), await build()]).toEqual(["sha256:1", "sha256:1"]);
});

test.each<[string, (site: Setup) => unknown]>([
  ["a changed file", ({ context }) => writeFile(join(context, "a.js"), "22")],
  ["a new file", ({ context }) => writeFile(join(context, "c.js"), "")],
  ["a removed file", ({ context }) => rm(join(context, "b.js"))],
  ["a new base", ({ images }) => images.set("base", { Id: "sha256:newer" })],
  ["a new source of a copy", ({ images }) => images.set("tool", { Id: "sha256:newer" })],
  ["a removed image", ({ images }) => images.delete("web")],
  ["another's build", ({ images }) => images.set("web", { Id: "sha256:other" })],
])("it is sent again after %s", async (_, change) => {
  const site = await setup();
  await site.build();
  await change(site);
  expect(await site.build()).toBe("sha256:2");
});

test.each<Partial<Build>>([
  { args: { A: "1" } },
  { target: "other" },
  { dockerfile_inline: "FROM base" },
])("it is sent again for %j", async (own) => {
  const { build } = await setup();
  await build({ dockerfile_inline: DOCKERFILE });
  expect(await build({ dockerfile_inline: DOCKERFILE, ...own })).toBe("sha256:2");
});

test("it is always sent if the result can depend on more", async () => {
  const secretFiles = { names: [".env"], isRead: false, withheld: [] };
  const withTrigger = await setup();
  withTrigger.images.set("base", { Id: "sha256:base", Config: { OnBuild: ["RUN true"] } });
  const cases: [Setup, Partial<Build>?, Partial<BuildPlan>?][] = [
    [await setup(), { no_cache: true }],
    [await setup(), { pull: true }],
    [await setup(), {}, { secretFiles }],
    [await setup(`${DOCKERFILE}add https://example.test/a /a`)],
    [withTrigger],
  ];
  for (const [{ build }, own, plan] of cases) {
    expect([await build(own, plan), await build(own, plan)]).toEqual(["sha256:1", "sha256:2"]);
  }
});

test("it is sent again while its files are too new for their times to count", async () => {
  const { build } = await setup(DOCKERFILE, false);
  vi.setSystemTime(Date.now() - 1_000);
  expect([await build(), await build()]).toEqual(["sha256:1", "sha256:2"]);
});
