import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type LoadOptions, loadProject } from "../../src/index.ts";
import { type DeployedResources, translateProject } from "../../src/stack/index.ts";
import { translate, type Translated, web } from "./support.ts";

const FILES = { file: "a", "site/index.html": "" };
const mounting = (...mounts: string[]): string => web(`volumes: ${JSON.stringify(mounts)}`);
const after = ({ stack }: Translated): DeployedResources => ({
  services: stack.Services.map(({ Spec }) => Spec),
  volumes: [],
});

test.each(["${PWD}", "$PWD", "${PWD:-.}", "${UNSET:-$PWD}", "$PWD/../shop"])(
  "%s means the project's folder in short, long and inherited mounts",
  async (start) => {
    const text = web(
      'volumes: ["@/file:/file", "@/data/:/data", { type: bind, source: "@/site", target: /site }]',
      "  other: { image: a, volumes_from: [web] }",
    );
    const { stack, notices } = await translate(text.replaceAll("@", "."), FILES);
    expect(await translate(text.split("@").join(start), FILES)).toMatchObject({ stack, notices });
  },
);

test.each(["${HERE:-$PWD}/site:/a", "/srv/site:${PWD}", "/srv${PWD}:/a"])(
  "%s is a path of the nodes",
  async (mount) => {
    const { container } = await translate(mounting(mount), FILES);
    expect(container("web").Mounts).toMatchObject([{ Type: "bind" }]);
  },
);

test("a deployed path of the nodes stays, also from another folder and for a new mount in it", async () => {
  const deployed = after(await translate(mounting("/home/ann/shop/data:/data")));
  const next = await translate(mounting("${PWD}/data:/data", "$PWD/data/a:/a"), {}, deployed);
  expect(next.container("web").Mounts).toMatchObject([
    { Type: "bind", Source: "/home/ann/shop/data" },
    { Type: "bind", Source: "/home/ann/shop/data/a" },
  ]);
  expect(next.notices).toEqual([
    expect.stringMatching(/data\/a stays a path of the nodes.*write \.\/data\/a\.$/),
  ]);
  expect((await translate(mounting("./data:/data"), {}, deployed)).volumes).toHaveLength(1);
});

test("a deployed path of the nodes is refused if Git tracks its files", async () => {
  const deployed = after(await translate(mounting("/home/ann/shop/site:/a")));
  const files = { tracked: ["index.html"], untracked: [], ignored: [], ignoresNewFiles: false };
  const listGitFiles = () => Promise.resolve(files);
  await expect(
    translate(mounting("${PWD}/site:/a"), FILES, deployed, { listGitFiles }),
  ).rejects.toThrow(/does not get the files that Git tracks.*write \.\/site/);
});

test("PWD is the folder of the shell, whatever links lead to it", async () => {
  const parent = await realpath(await mkdtemp(join(tmpdir(), "waggle-compose-")));
  onTestFinished(() => rm(parent, { recursive: true }));
  const [directory, link] = [join(parent, "shop"), join(parent, "link")];
  await mkdir(directory);
  await symlink(directory, link);
  await writeFile(join(directory, "compose.yaml"), mounting("${PWD}/data:/data"));
  const volumesWith = async (options: Partial<LoadOptions>, deployed?: DeployedResources) => {
    const project = await loadProject({ directory, ...options });
    return (await translateProject(project, deployed)).volumes.map(({ shown }) => shown);
  };
  expect(await volumesWith({ env: { PWD: link } })).toEqual(["./data"]);
  expect(await volumesWith({ directory: parent, files: ["shop/compose.yaml"] })).toEqual([
    "../data",
  ]);
  expect(await volumesWith({ env: { PWD: join(parent, "only-on-nodes") } })).toEqual([]);
  const pin = { Name: `shop_removed.1:${directory}/data` };
  expect(await volumesWith({}, { services: [], volumes: [pin] })).toEqual([]);
});
