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
  ["x-standby: { max-pause: 5s }", "", "unknown key. Write `every` or `max_pause`"],
  ["x-standby: 5m, driver: rexray", "", "the driver rexray has its data"],
  ["x-standby: 5m, driver_opts: { type: nfs }", "", "`driver_opts` mounts other storage"],
  ["x-standby: 5m, labels: [waggle.pin-volumes=false]", "", "it has the label waggle.pin-volumes"],
  ["x-standby: 5m", "deploy: { labels: { waggle.pin-volumes: false } }", "web has the label"],
  ["x-standby: 5m", "deploy: { mode: global }", "web is global"],
  ["x-standby: 5m", "deploy: { labels: { waggle.standby.every: 1h } }", "Keep one of the two"],
  ["", "x-standby: 5m", "2: services.web.x-standby: has no effect here"],
  ["", "deploy: { x-standby: 5m }", "deploy.x-standby: has no effect here"],
])("{ %s } with the service { %s } is refused", async (volume, service, message) => {
  await expect(translate(withVolume(volume, service))).rejects.toThrow(message);
});

test("x-standby in a mount is refused", async () => {
  const mount = "volumes: [{ type: volume, source: data, target: /data, x-standby: 5m }]";
  await expect(translate(web(mount, "volumes: { data: }"))).rejects.toThrow("has no effect here");
});

test.each([
  [withVolume("x-standby:"), "is empty, so the volume gets no standby copy"],
  [withVolume("x-stanby: 5m"), "x-stanby: has no effect. For a standby copy, write `x-standby`"],
  [`${withVolume("")}x-standby: 5m\n`, "5: x-standby: has no effect here"],
])("a key without an effect gets a notice: %#", async (text, notice) => {
  expect((await translate(text)).notices).toEqual([expect.stringContaining(notice)]);
});
