import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

const mounting = (...mounts: string[]): string => web(`volumes: ${JSON.stringify(mounts)}`);

test("a file becomes a config with its mode, and a private one a secret", async () => {
  const { stack, container, notices } = await translate(
    web('user: "5:6", volumes: ["./run.sh:/run.sh:ro", "./empty:/empty", "./key:/key:ro"]'),
    { "run.sh": ["ls", 0o775], empty: "", key: ["hidden", 0o600] },
  );
  const [script, empty] = stack.Configs!;
  expect(script).toMatchObject({
    Name: expect.stringMatching(/^shop_run-sh-\w{6}$/) as string,
    Data: btoa("ls"),
  });
  expect(empty).toMatchObject({ Data: btoa('{{""}}'), Templating: { Name: "golang" } });
  expect(container("web")).toMatchObject({
    Mounts: [],
    Configs: [
      { ConfigName: script?.Name, File: { Name: "/run.sh", Mode: 0o555 } },
      { File: { Name: "/empty" } },
    ],
    Secrets: [
      {
        SecretName: stack.Secrets?.[0]?.Name,
        File: { Name: "/key", UID: "5", GID: "6", Mode: 0o400 },
      },
    ],
  });
  expect(notices).toEqual([
    "2: services.web.volumes: ./empty becomes a config, which is read-only. If the service writes to it, write `./empty: volume` under the top-level key `x-folders`.",
    "2: services.web.volumes: ./key becomes a secret, which is read-only and belongs to user 5.",
  ]);
});

test("a private key for ssh gets a mode that ssh accepts, if its reader is known", async () => {
  const modeWith = async (keys: string) => {
    const text = web(keys, "secrets: { key: { file: key } }");
    const { container } = await translate(text, { key: ["OPENSSH PRIVATE KEY", 0o600] });
    return container("web").Secrets?.[0]?.File.Mode;
  };
  expect(await modeWith("user: root, secrets: [key]")).toBe(0o400);
  expect(await modeWith('secrets: [{ source: key, uid: "5" }]')).toBe(0o400);
  expect(await modeWith("user: git, secrets: [key]")).toBe(0o444);
});

test.each([
  ["./site:/html", { "site/index.html": "" }, "bundle"],
  ["../other:/html", { "../other/index.html": "" }, "bundle"],
  ["./db:/docker-entrypoint-initdb.d", { "db/a.sql": "" }, "bundle"],
  [".:/data", {}, "bundle"],
  ["./dashboards:/var/lib/grafana/dashboards", { "dashboards/a": "" }, "bundle"],
  ["./metadata:/schema", { "metadata/a": "" }, "bundle"],
  ["./config:/config", { "config/a.yaml": "" }, "bundle"],
  ["./config:/config", { "config/a.db": "" }, "volume"],
  ["./missing:/a", {}, "volume"],
  ["./empty:/a", { "empty/.gitkeep": "" }, "volume"],
  ["./pgdata:/a", { "pgdata/a": "" }, "volume"],
  ["./mysql:/var/lib/mysql", { "mysql/a": "" }, "volume"],
  ["./app.sqlite3:/a", { "app.sqlite3": "" }, "volume"],
  ["./acme.json:/a", { "acme.json": "" }, "volume"],
])("%s with %j becomes a %s, with a notice", async (mount, folder, Type) => {
  const { container, service, notices } = await translate(mounting(mount), folder);
  expect(container("web").Mounts).toMatchObject([{ Type }]);
  expect(service("web").Labels?.["waggle.pin-volumes"]).toBe(
    Type === "volume" ? "true" : undefined,
  );
  expect(notices).toHaveLength(1);
});

test.each([
  ["./data:/data:ro,z", { "data/a": "" }, "bundle"],
  ["${HERE}/site:/html", { "site/index.html": "" }, "bind"],
  ["~/site:/html", {}, "bind"],
])("%s with %j becomes a %s, without a notice", async (mount, folder, Type) => {
  const { container, service, notices } = await translate(mounting(mount), folder);
  expect(container("web").Mounts).toMatchObject([{ Type }]);
  expect(service("web").Labels).not.toHaveProperty(["waggle.pin-volumes"]);
  expect(notices).toEqual([]);
});

test("a folder of data is one volume for all services, on every machine, and with any content", async () => {
  const text = `${mounting("./uploads:/a")}  proxy: { image: a, volumes: ["./uploads:/b:ro"] }`;
  const names = [];
  for (const folder of [{}, { "uploads/a": "" }]) {
    const { container } = await translate(text, folder);
    names.push(...["web", "proxy"].map((key) => container(key).Mounts?.[0]?.Source));
  }
  expect(names).toEqual(Array(4).fill("shop_uploads-2fbd4e"));
});

test("paths are relative also in files that are included or extended", async () => {
  const { container } = await translate(
    "include: [a/compose.yaml]\nservices: { two: { extends: { file: a/compose.yaml, service: web } } }",
    { "a/compose.yaml": mounting("./site:/html"), "a/site/index.html": "" },
  );
  for (const key of ["web", "two"]) {
    expect(container(key).Mounts).toMatchObject([
      { Type: "bundle", Source: "folder shop_two", ReadOnly: true },
    ]);
  }
});

test("a folder of files gets the mount points that it lacks", async () => {
  const { sources } = await translate(
    mounting("./site:/html", "./data:/html/data", "/html/var/cache", "/html/has"),
    { "site/has/a": "" },
  );
  expect(sources).toContainEqual(
    expect.objectContaining({ mounted: { volumes: ["data", "var/cache"], keepsOwners: true } }),
  );
});

test("a mount for a development server is left out, with the volume that would keep old dependencies", async () => {
  const { container, notices } = await translate(
    web('build: ., volumes: [".:/app", /app/node_modules, /app/uploads]'),
  );
  expect(container("web").Mounts).toMatchObject([{ Type: "volume", Target: "/app/uploads" }]);
  expect(notices[0]).toContain("./ seems to be mounted for development, and is left out");
});

test("a mount for a development server is sent if the build cannot have its files", async () => {
  const { container } = await translate(
    web('build: docker, volumes: [".:/app", /app/node_modules]'),
  );
  expect(container("web").Mounts).toMatchObject([{ Type: "bundle" }, { Type: "volume" }]);
});

test.each([
  [
    mounting("./big:/big"),
    { big: "x".repeat(1_024_000) },
    "a config must be smaller than 1000 KiB. Mount the folder",
  ],
  [
    mounting("./site:/html", "./data:/html/data"),
    { "site/a": "", data: "" },
    "cannot be mounted inside of it. Create DIR/site/data",
  ],
  [
    web("volumes: [{ type: bind, source: a, target: /a, bind: { create_host_path: false } }]"),
    {},
    "./a does not exist",
  ],
  [
    web('image: process, command: a, volumes: ["./data:/data"]'),
    {},
    "a process cannot have a volume",
  ],
  [web("image: process, build: ."), {}, "Add `command`"],
])("is refused: %s", async (text, folder, message) => {
  await expect(translate(text, folder)).rejects.toThrow(message);
});

test.each([
  ["build: .", ""],
  ["build: ., working_dir: /app", ""],
  ["build: ., working_dir: src", "src"],
  ['volumes: [".:/app"], working_dir: /app/src', "src"],
])("a process with %s starts in its bundle, and needs no mount", async (keys, Dir) => {
  const { container, sources, notices } = await translate(
    web(`image: process, command: a, expose: [81], ${keys}`),
  );
  expect(sources).toMatchObject([
    { kind: "folder", name: "shop_web", path: expect.stringMatching(/\/shop$/) as string },
  ]);
  expect(container("web")).toMatchObject({
    Image: "process",
    Bundle: "folder shop_web",
    Dir,
    Mounts: [],
    Env: ["PORT_81=81"],
  });
  expect(notices).toEqual([]);
});
