import { expect, test } from "vitest";
import type { DeployedResources } from "../../src/stack/index.ts";
import { translate, type Translated } from "./support.ts";

/** A file whose services have these mounts, or these keys. */
function project(services: Record<string, readonly string[] | object>, rest: object = {}): string {
  const entries = Object.entries(services).map(([key, value]): [string, object] => [
    key,
    { image: "a", ...(Array.isArray(value) ? { volumes: value } : value) },
  ]);
  return JSON.stringify({ services: Object.fromEntries(entries), ...rest });
}

/** The swarm after these deployments. It has the services of the last, and the volumes of all. */
function after(...all: Translated[]): DeployedResources {
  return {
    services: all.at(-1)!.stack.Services.map(({ Spec }) => Spec),
    volumes: all.flatMap(({ volumes }) => volumes.map(({ name }) => ({ Name: name }))),
  };
}

/** Such as `/a data/uploads ro`: the target, and the folder of the volume with the subpath. */
function mountsOf({ container, volumes }: Translated, key: string): string[] {
  return container(key).Mounts!.map(({ Type, Source, Target, ReadOnly, VolumeOptions }) => {
    if (Type !== "volume") return `${Target} files`;
    const { shown } = volumes.find(({ name }) => name === Source)!;
    const subpath = VolumeOptions?.Subpath === undefined ? "" : ` + ${VolumeOptions.Subpath}`;
    return `${Target} ${shown}${subpath}${ReadOnly === true ? " ro" : ""}`;
  });
}

function hazard(Code: string, text: string): object {
  return { Code, Message: expect.stringContaining(text) as string };
}

const CONFIG = project({ web: ["./config:/config"] });
const SETTINGS = { "config/settings": "" };

test("a volume stays one when its folder gets files, also without its service or stack", async () => {
  const first = await translate(CONFIG);
  const { services, volumes } = after(first);
  expect(mountsOf(await translate(CONFIG, SETTINGS), "web")).toEqual(["/config files"]);
  for (const deployed of [after(first), { services, volumes: [] }, { services: [], volumes }]) {
    const next = await translate(CONFIG, SETTINGS, deployed);
    expect(next.volumes).toMatchObject([{ name: first.volumes[0]!.name, isNew: false }]);
    expect(next.notices).toEqual(
      deployed.services.length > 0 ? [] : [expect.stringContaining("./config stays the volume")],
    );
  }
  const filled = await translate(CONFIG, SETTINGS, after(first));
  expect(filled.container("web")).toEqual(first.container("web"));
  expect(filled.volumes[0]!.changeHazard).toEqual(hazard("files-left-behind", "./config: files"));
  const reader = await translate(project({ backup: ["./config:/a:ro"] }), SETTINGS, after(first));
  expect(mountsOf(reader, "backup")).toEqual(["/a ./config ro"]);
});

test("files stay files, and a folder of files that is missing is refused", async () => {
  const first = await translate(CONFIG, SETTINGS);
  const renamed = project({ site: ["./config:/var/lib/a"] });
  expect(mountsOf(await translate(renamed, SETTINGS, after(first)), "site")).toEqual([
    "/var/lib/a files",
  ]);
  await expect(translate(CONFIG, {}, after(first))).rejects.toThrow("but the stack has its files");
  const other = await translate(project({ web: ["./data:/config"] }), {}, after(first));
  expect(mountsOf(other, "web")).toEqual(["/config ./data"]);
});

test.each([{ "conf/": "" }, { "conf/inner/": "" }])(
  "a clone may lack a folder that was deployed without files: %j",
  async (folder) => {
    const text = project({ web: ["./conf:/conf:ro"] });
    const first = await translate(text, folder);
    const clone = await translate(text, {}, after(first));
    expect(clone.stack).toEqual(first.stack);
    expect(clone.sources).toContainEqual(
      expect.objectContaining({ mounted: { volumes: [], keepsOwners: true, isMissing: true } }),
    );
    const filled = await translate(text, { "conf/inner/site": "" }, after(clone));
    await expect(translate(text, {}, after(filled))).rejects.toThrow("but the stack has its files");
  },
);

test("a missing path that is only read is sent once it exists, and is a volume once it is written", async () => {
  const text = project({ web: ["./conf:/conf:ro"] });
  const first = await translate(text);
  expect(first.notices).toEqual([expect.stringContaining("an empty folder until you create it")]);
  expect(await translate(text, {}, after(first))).toMatchObject({
    stack: first.stack,
    notices: [],
  });
  const folder = await translate(text, { "conf/site": "" }, after(first));
  expect(mountsOf(folder, "web")).toEqual(["/conf files"]);
  expect((await translate(text, { conf: "a" }, after(first))).stack.Configs).toHaveLength(1);
  const written = project({ web: ["./conf:/conf:ro"], db: ["./conf:/a"] });
  expect(mountsOf(await translate(written, {}, after(first)), "web")).toEqual(["/conf ./conf ro"]);
});

test("a missing folder is refused if one of its services still has files of it", async () => {
  const mounts = ["./conf:/conf:ro"];
  const empty = after(await translate(project({ a: mounts }), { "conf/": "" }));
  const filled = after(await translate(project({ b: mounts }), { "conf/site": "" }));
  const deployed = { services: [...empty.services, ...filled.services], volumes: [] };
  await expect(translate(project({ a: mounts }), {}, deployed)).rejects.toThrow("has its files");
});

test("a bundle from before 0.6.0, which has no label, wins over an unused volume", async () => {
  const { services, volumes } = after(await translate(CONFIG), await translate(CONFIG, SETTINGS));
  const deployed = { services: services.map((spec) => ({ ...spec, Labels: {} })), volumes };
  expect(mountsOf(await translate(CONFIG, SETTINGS, deployed), "web")).toEqual(["/config files"]);
});

test("x-folders overrules the guess and the past, and leaving a volume is a hazard", async () => {
  const choosing = (choice: string) =>
    project({ web: ["./config:/config"] }, { "x-folders": { "./config": choice } });
  const files = await translate(CONFIG, SETTINGS);
  const volume = await translate(choosing("volume"), SETTINGS, after(files));
  expect(volume.volumes).toMatchObject([{ shown: "./config", isNew: true, isFilled: true }]);
  expect(volume.container("web").Mounts).toMatchObject([{ VolumeOptions: { NoCopy: true } }]);
  const back = await translate(choosing("files"), SETTINGS, after(volume));
  expect(mountsOf(back, "web")).toEqual(["/config files"]);
  expect(back.hazards).toEqual([hazard("data-replaced", volume.volumes[0]!.name)]);
  expect((await translate(CONFIG, SETTINGS, after(volume, back))).hazards).toEqual([]);
  expect((await translate(choosing("empty"))).volumes).toMatchObject([{ isFilled: false }]);
  expect([...volume.notices, ...back.notices]).toEqual([]);
});

test.each([
  [{ "./a": "bundle" }, "must be files, volume or empty"],
  [["./a"], "must be a mapping"],
  [{ "./file": "empty" }, "./file is no folder"],
  [{ "./a": "files" }, "./a does not exist"],
  [{ "./a/b": "empty" }, "it is a part of the volume of ./a"],
])("x-folders: %j is refused", async (choices, message) => {
  const text = project({ web: ["./a:/a", "./a/b:/b", "./file:/f"] }, { "x-folders": choices });
  await expect(translate(text, { file: "" })).rejects.toThrow(message);
});

const INNER = { site: ["./data/uploads:/uploads"] };
const OUTER = { backup: ["./data:/source:ro"] };

test("a folder or file in a folder of data is a part of its volume, also when the outer service is gone", async () => {
  const site = [...INNER.site, "./data/a.db:/a.db"];
  const first = await translate(project({ site, db: ["./data:/a"] }), { "data/a.db": "" });
  expect(mountsOf(first, "site")).toEqual(["/uploads ./data + uploads", "/a.db ./data + a.db"]);
  expect(
    first
      .container("site")
      .Mounts!.map((each) => each.VolumeOptions?.Labels?.["waggle.create-subpath"]),
  ).toEqual(["true", undefined]);
  const next = await translate(project({ site }), { "data/a.db": "" }, after(first));
  expect(next.container("site").Mounts).toEqual(first.container("site").Mounts);
});

test("a folder of files has the volumes of the folders in it, also when their services are gone", async () => {
  const files = { "app/a.js": "", "app/uploads/a": "" };
  const web = ["./app:/app"];
  const first = await translate(project({ web, proxy: ["./app/uploads:/a"] }), files);
  expect(mountsOf(first, "web")).toEqual(["/app files", "/app/uploads ./app/uploads"]);
  expect(first.sources).toContainEqual(
    expect.objectContaining({ mounted: { volumes: ["uploads"], keepsOwners: true } }),
  );
  const next = await translate(project({ web }), files, after(first));
  expect(next.container("web").Mounts![1]).toEqual(first.container("web").Mounts![1]);
});

test.each([
  [{ deploy: { mode: "global" } }, "a global service"],
  [{ deploy: { placement: { constraints: ["node.role==worker"] } } }, "deploy.placement"],
  [{ image: "process", command: "a" }, "a process cannot have a volume"],
])("a service with %j does not get the inner volume, which is said once", async (keys, reason) => {
  const text = project({ web: { volumes: [".:/app"], ...keys }, db: ["./data:/a"] });
  const result = await translate(text);
  expect(mountsOf(result, "web")).toEqual(["/app files"]);
  if ("image" in keys) expect(result.notices).toContainEqual(expect.stringContaining(reason));
  else expect(result.hazards).toEqual([hazard("files-left-behind", reason)]);
  expect(await translate(text, {}, after(result))).toMatchObject({ notices: [], hazards: [] });
});

test("an outer folder that is added later has the inner volume mounted in it", async () => {
  const text = project({ ...INNER, ...OUTER });
  const first = await translate(project(INNER));
  const second = await translate(text, {}, after(first));
  expect(second.container("site").Mounts).toEqual(first.container("site").Mounts);
  expect(mountsOf(second, "backup")).toEqual([
    "/source ./data ro",
    "/source/uploads ./data/uploads ro",
  ]);
  const removed = { ...after(first, second), services: [] };
  expect((await translate(text, {}, removed)).stack).toEqual(second.stack);
});

test("two volumes that an earlier release made of nested folders are both kept", async () => {
  const inner = await translate(project(INNER));
  const outer = await translate(project(OUTER, { "x-folders": { "./data": "volume" } }));
  const deployed = after(inner, outer);
  const next = await translate(project({ ...INNER, ...OUTER }), {}, deployed);
  expect(next.container("site").Mounts).toEqual(inner.container("site").Mounts);
  expect(next.container("backup").Mounts).toEqual(outer.container("backup").Mounts);
  expect(next.hazards).toEqual([hazard("files-left-behind", "and both are kept")]);
});

test("only the deployment that makes a guess has its notice, once for each path", async () => {
  const text = project({
    web: ["./site:/a", "./a.conf:/b", "./data:/c", "./data/in:/d"],
    worker: ["./site:/a", "./a.conf:/b", "./data:/c"],
  });
  const files = { "site/a": "", "a.conf": "a" };
  const first = await translate(text, files);
  expect(first.notices).toHaveLength(4);
  expect((await translate(text, files, after(first))).notices).toEqual([]);
});

const DATABASE = project({ web: ["./a.db:/a.db"], backup: [".:/source:ro"] });

test("a file with data gets a volume, which stays where the file is missing", async () => {
  const first = await translate(DATABASE, { "a.db": "rows" });
  expect(first.volumes).toMatchObject([{ shown: "./a.db", file: "a.db", isFilled: true }]);
  expect(mountsOf(first, "web")).toEqual(["/a.db ./a.db + a.db"]);
  expect(mountsOf(first, "backup")).toEqual(["/source files", "/source/a.db ./a.db + a.db ro"]);
  const next = await translate(DATABASE, {}, after(first));
  expect(next.container("web")).toEqual(first.container("web"));
  expect(next.volumes).toMatchObject([{ isNew: false }]);
});

test("a file does not get the volume that its path had as a missing folder", async () => {
  const first = await translate(DATABASE);
  const next = await translate(DATABASE, { "a.db": "rows" }, after(first));
  expect(next.volumes).toMatchObject([{ file: "a.db", isNew: true }]);
});

test("x-folders changes a file from a config to a volume, and back", async () => {
  const choosing = (choice?: string) =>
    project({ web: ["./a.json:/a"] }, { "x-folders": { "./a.json": choice } });
  const files = { "a.json": "{}" };
  const config = await translate(choosing(), files);
  const volume = await translate(choosing("volume"), files, after(config));
  expect(mountsOf(volume, "web")).toEqual(["/a ./a.json + a.json"]);
  const back = await translate(choosing("files"), files, after(volume));
  expect(back.container("web")).toEqual(config.container("web"));
  expect(back.hazards).toEqual([hazard("data-replaced", volume.volumes[0]!.name)]);
});

test("volumes_from gives the mounts of other services, unless the service has its own there", async () => {
  const text = project({
    app: ["./data:/data", "./site:/site:ro", "./logs:/logs"],
    cron: { volumes_from: ["app"], volumes: ["./cache:/logs"] },
    backup: { volumes_from: ["app", "cron:ro"] },
  });
  const result = await translate(text, { "site/a": "" });
  expect(mountsOf(result, "cron")).toEqual(["/logs ./cache", "/data ./data", "/site files"]);
  expect(mountsOf(result, "backup")).toEqual([
    "/logs ./cache ro",
    "/data ./data ro",
    "/site files",
  ]);
  expect(result.volumesFrom.map(({ service, from }) => `${service} ${from}`)).toEqual([
    "shop_backup shop_app",
    "shop_backup shop_cron",
    "shop_cron shop_app",
  ]);
});

test.each([
  ["app", "cannot share the anonymous volume /data of app. Give it a name"],
  ["container:a", "cannot name a container"],
])("volumes_from: %s is refused", async (source, message) => {
  const text = project({ app: ["/data"], container: { volumes_from: [source] } });
  await expect(translate(text)).rejects.toThrow(message);
});
