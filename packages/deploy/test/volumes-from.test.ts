import { Readable } from "node:stream";
import { type Client, ClientError } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { expect, test } from "vitest";
import { ImageDetails } from "../src/images/image-details.ts";
import { requireSharedVolumes } from "../src/volumes-from.ts";
import { createLaptop, createManager, folderWith } from "./shipping.ts";

const IMAGE = `php@sha256:${"1".repeat(64)}`;
const CONFIG = { Volumes: { "/var/www/": {} } };

/** A manager whose Engine has the image once it has pulled it. */
function withEngine() {
  const pulls: string[] = [];
  const request = () =>
    pulls.length > 0
      ? Promise.resolve({ Os: "linux", Config: CONFIG })
      : Promise.reject(new ClientError("refused", "no such image", { status: 404 }));
  const client = {
    ...createManager(request).client,
    version: () => Promise.resolve({ Os: "linux", Arch: "amd64" }),
    stream: (_method: string, path: string) => {
      pulls.push(path);
      return Readable.from([]);
    },
  } as unknown as Client;
  return { client, pulls };
}

async function check(
  client: Client,
  { php = "", web = "", isDeployed = false, isUploaded = false, dryRun = false } = {},
): Promise<void> {
  const directory = await folderWith({
    "compose.yaml": `name: shop
services:
  php: { image: "${IMAGE}", volumes: ["logs:/logs", ${php}] }
  web: { image: nginx, volumes_from: ["php:ro"], volumes: [${web}] }
volumes: { logs: , code: }`,
  });
  const { sources, toSpec, volumesFrom } = await translateProject(
    await loadProject({ directory, env: {} }),
  );
  const spec = toSpec(new Map(sources.map((each) => [each, "image" in each ? each.image! : ""])));
  const images = new ImageDetails(new Map());
  if (isUploaded) images.configs.set(IMAGE, CONFIG);
  const running = isDeployed ? spec.Services.map(({ Spec }) => Spec) : [];
  const { deployment } = await createLaptop(client);
  await requireSharedVolumes({ ...deployment, dryRun }, volumesFrom, { spec, running, images });
}

const REFUSAL = "compose.yaml:4: services.web.volumes_from: cannot share /var/www, which shop_php";

test("a VOLUME without a mount is refused, in a registry's image and in an uploaded one", async () => {
  await expect(check(withEngine().client)).rejects.toThrow(REFUSAL);
  await expect(check(createManager().client, { isUploaded: true })).rejects.toThrow(REFUSAL);
});

test.each(["php", "web"])("a VOLUME at which %s has a mount is accepted", async (key) => {
  await expect(check(withEngine().client, { [key]: '"code:/var/www"' })).resolves.toBeUndefined();
});

test("an image that no Engine can read is refused, unless the stack already runs so", async () => {
  const { client } = createManager();
  await expect(check(client)).rejects.toThrow("it is unknown whether the image of shop_php");
  await expect(check(client, { isDeployed: true })).resolves.toBeUndefined();
});

test("a dry run pulls nothing", async () => {
  const { client, pulls } = withEngine();
  await check(client, { dryRun: true });
  expect(pulls).toEqual([]);
});
