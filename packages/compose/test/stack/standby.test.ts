import { expect, test } from "vitest";
import { type Translated, translate, web } from "./support.ts";

const withVolume = (keys: string, service = ""): string =>
  web(`volumes: ["data:/data"], ${service}`, `volumes:\n  data: { ${keys} }\n`);

function settingsOf({ service }: Translated, key = "web"): (string | undefined)[] {
  return ["every", "max-pause"].map((name) => service(key).Labels?.[`waggle.standby.${name}`]);
}

test.each([
  ["{ every: 15m, max_pause: 500ms }", "15m", "500ms"],
  ["{ max_pause: 1.5s }", "5m", "1500ms"],
  ["1h30m", "1h30m", "5s"],
  ["true", "5m", "5s"],
  ['"${UNSET:-true}"', "5m", "5s"],
  ["false", undefined, undefined],
  ['"${UNSET:-false}"', undefined, undefined],
])("x-standby: %s gives the labels %s and %s", async (value, every, maxPause) => {
  const translated = await translate(withVolume(`x-standby: ${value}`));
  expect(settingsOf(translated)).toEqual([every, maxPause]);
  expect(translated.notices).toEqual([]);
});

test.each([
  ["{ every: 30s, failover: auto }", "auto", undefined],
  ["{ every: 30s, failover: auto, max_age: 2m }", "auto", "2m"],
  ['{ failover: "${UNSET:-manual}", max_age: 1h }', undefined, "1h"],
  ["30s", undefined, undefined],
])("x-standby: %s gives the failover %s and the age %s", async (value, ...wanted) => {
  const { Labels } = (await translate(withVolume(`x-standby: ${value}`))).service("web");
  expect(["failover", "max-age"].map((name) => Labels?.[`waggle.standby.${name}`])).toEqual(wanted);
});

test("x-standby does not change the tasks", async () => {
  const before = await translate(withVolume(""));
  const after = await translate(withVolume("x-standby: 5m"));
  expect(after.service("web").TaskTemplate).toEqual(before.service("web").TaskTemplate);
});

test("each pinned service that mounts a volume gets the shortest values of its volumes", async () => {
  const translated = await translate(`x-standby: &standby { every: 1h, max_pause: 2s }
services:
  db: { image: x, volumes: ["rows:/rows", "log:/log"] }
  dump: { image: x, volumes: ["rows:/rows:ro"] }
  heir: { image: x, volumes_from: [dump] }
  agent: { image: x, volumes: ["rows:/rows"], deploy: { mode: global } }
  web: { image: x }
volumes:
  rows: { x-standby: *standby }
  log: { x-standby: 90s, external: true }
`);
  expect(["db", "dump", "heir", "agent", "web"].map((key) => settingsOf(translated, key))).toEqual([
    ["90s", "2s"],
    ["1h", "2s"],
    ["1h", "2s"],
    [undefined, undefined],
    [undefined, undefined],
  ]);
  expect(translated.notices.join()).not.toContain("x-standby");
});

test.each([
  ["{ every: 1m }", "1m", "9s"],
  ["false", undefined, undefined],
  ["!reset null", undefined, undefined],
])("an override file with %s gives the labels %s and %s", async (value, every, maxPause) => {
  const translated = await translate(withVolume("x-standby: { every: 1h, max_pause: 9s }"), {
    "compose.override.yaml": `volumes:\n  data:\n    x-standby: ${value}\n`,
  });
  expect(settingsOf(translated)).toEqual([every, maxPause]);
});

test.each([
  ["x-standby: 300", "", "4: volumes.data.x-standby: write a duration with its unit"],
  ['x-standby: "${UNSET:-}"', "", "write a duration"],
  ["x-standby: [5m]", "", "write a duration"],
  ["x-standby: { every: 1ms }", "", "x-standby.every: write a duration"],
  ["x-standby: { max_pause: 5 }", "", "x-standby.max_pause: write a duration"],
  [
    "x-standby: { max-pause: 5s }",
    "",
    "unknown key. Write `every`, `max_pause`, `keep`, `failover` or `max_age`",
  ],
  ["x-standby: { failover: true }", "", "write `auto` or `manual`"],
  ["x-standby: { failover: auto, max_age: 1m }", "", "must be at least `every`, which is 5m"],
  [
    "x-standby: { keep: 59s }",
    "",
    "x-standby.keep: write a duration with its unit, from 1m to 366d",
  ],
  ["x-standby: { keep: 367d }", "", "x-standby.keep: write a duration"],
  ["x-standby: 5m, driver: rexray", "", "the driver rexray has its data"],
  ["x-standby: 5m, driver_opts: { type: nfs }", "", "`driver_opts` mounts other storage"],
  ["x-standby: 5m, labels: [waggle.pin-volumes=false]", "", "it has the label waggle.pin-volumes"],
  ["x-standby: 5m", "deploy: { labels: { waggle.pin-volumes: false } }", "web has the label"],
  ["x-standby: 5m", "deploy: { mode: global }", "web is global"],
  ["x-standby: 5m", "deploy: { labels: { waggle.standby.every: 1h } }", "Keep one of the two"],
  ["", "x-standby: 5m, deploy: { mode: global }", "2: services.web.x-standby: only a pinned"],
])("{ %s } with the service { %s } is refused", async (volume, service, message) => {
  await expect(translate(withVolume(volume, service))).rejects.toThrow(message);
});

test("keep has no default, and the longest one of a service applies", async () => {
  const { service } = await translate(`services:
  db: { image: x, volumes: ["rows:/a", "log:/b", "tmp:/c", "files:/d"] }
  web: { image: x, volumes: ["files:/d"] }
volumes:
  rows: { x-standby: { keep: 36h } }
  log: { x-standby: { keep: 7d } }
  tmp: { x-standby: { keep: 1m } }
  files: { x-standby: 1m }
`);
  const keeps = ["db", "web"].map((key) => service(key).Labels?.["waggle.standby.keep"]);
  expect(keeps).toEqual(["7d", undefined]);
});

const mounted = (keys: string): string => `volumes: [{ target: /data, ${keys} }]`;

test.each([
  ["x-standby: 1h", ""],
  ["deploy: { x-standby: 1h }", ""],
  [mounted("type: volume, x-standby: 1h"), ""],
  [mounted("type: volume, source: data, volume: { x-standby: 1h }"), "volumes: { data: }"],
  [mounted("type: bind, source: ./data, x-standby: 1h"), "x-folders: { ./data: volume }"],
  ['volumes: ["./data:/data"]', "x-folders: { ./data: { x-standby: 1h } }"],
  ['volumes: ["./data:/data"]', "x-folders: { ./data: { type: empty, x-standby: 1h } }"],
])("the service { %s } with %j gets the labels", async (keys, rest) => {
  const translated = await translate(web(keys, rest));
  expect(settingsOf(translated)).toEqual(["1h", "5s"]);
  expect(translated.notices).toEqual([]);
});

test.each([
  [mounted("type: bind, source: /srv, x-standby: 1h"), "", "/srv is a path of the host"],
  [mounted("type: tmpfs, x-standby: 1h"), "", "this mount has the type tmpfs"],
  [mounted("type: bind, source: ./src, x-standby: 1h"), "", "`x-folders: { ./src: volume }`"],
  ['volumes: ["./src:/a"]', "x-folders: { ./src: { type: files, x-standby: 1h } }", "as a volume"],
  ['volumes: ["./src:/a"]', "x-folders: { ./src: { standby: 1h } }", "Write `type` or `x-standby`"],
  ["image: process, command: a, x-standby: 1h", "", "web is a process"],
])("the service { %s } with %j is refused", async (keys, rest, message) => {
  await expect(translate(web(keys, rest), { "src/a.js": "" })).rejects.toThrow(message);
});

test.each([
  [withVolume("x-standby:"), "is empty. Write `5m`"],
  [withVolume("x-stanby: 5m"), "x-stanby: has no effect. For a standby copy, write `x-standby`"],
  [`${withVolume("")}x-standby: 5m\n`, "5: x-standby: has no effect here"],
])("a key without an effect is refused: %#", async (text, message) => {
  await expect(translate(text)).rejects.toThrow(message);
});

test("another tool's key with a similar name is accepted", async () => {
  expect((await translate(withVolume("x-standard: gold"))).notices).toEqual([]);
});
