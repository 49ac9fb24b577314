import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ClientError } from "@waggle/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { buildxArguments } from "../../src/images/build-with-buildx.ts";
import { ImageDetails } from "../../src/images/image-details.ts";
import { PUSH_FROM_BYTES } from "../../src/limits.ts";
import { createLaptop, createManager, digestOf, folderWith } from "../shipping.ts";
import { DIGEST, encode, startEngine } from "./engine.ts";

const WEB = { kind: "image", name: "shop_web", image: "example.test/web:1" } as const;
const LOCAL = { ...WEB, pullPolicy: "never" };

const failing = (status: number) => () =>
  Promise.reject(new ClientError("refused", "no such luck", { status }));

test.each(["old", "plain", "compressed"] as const)(
  "only the missing layers of an image in the %s layout are uploaded, without compression",
  async (layout) => {
    const [engine, manager] = [await startEngine(layout), createManager()];
    const { ship } = await createLaptop(manager.client, engine.env);
    const first = await ship(LOCAL);
    expect(first).toMatch(/^waggle\.invalid\/web@sha256:/);
    expect(manager.manifestOf(first).layers).toMatchObject(
      engine.layers.map((layer) => ({ digest: digestOf(layer), size: layer.length })),
    );
    expect([await ship(LOCAL), engine.saves]).toEqual([first, 1]);
    engine.layers[1] = Buffer.from("new code");
    manager.uploads.length = 0;
    expect(await ship(LOCAL)).not.toBe(first);
    expect(engine.layers.map((layer) => manager.uploads.includes(digestOf(layer)))).toEqual([
      false,
      true,
    ]);
  },
);

test.each(["old", "plain", "compressed", "zstd"] as const)(
  "images in the %s layout upload a shared layer once, and equal images are exported once",
  async (layout) => {
    const [engine, manager] = [await startEngine(layout), createManager()];
    engine.others.set("worker", [engine.layers[0]!, Buffer.from("other code")]);
    const { shipAll } = await createLaptop(manager.client, engine.env);
    const images = await shipAll(
      ["web", "worker", "admin"].map((name) => ({ ...LOCAL, name, image: name })),
    );
    expect(images.map((image) => manager.manifestOf(image).layers.length)).toEqual([2, 2, 2]);
    expect(manager.uploads).toEqual([...new Set(manager.uploads)]);
    expect(engine.saves).toBe(2);
  },
);

test("a shared layer is uploaded again if its first upload fails", async () => {
  const [engine, manager] = [await startEngine("compressed"), createManager()];
  const docker = `#!/bin/sh\necho "#7 unpacking to docker.io/library/web:latest"`;
  const context = await folderWith({ docker });
  vi.spyOn(manager.client.artifacts, "upload").mockImplementationOnce(failing(500));
  const { shipAll } = await createLaptop(manager.client, { ...engine.env, PATH: context });
  await shipAll(["web", "admin"].map((name) => ({ kind: "build", name, build: { context } })));
  expect(manager.uploads.slice(0, -2)).toEqual(engine.layers.map(digestOf));
});

test("a new layer in the old layout needs no temporary file, unless another one has its size", async () => {
  const [engine, manager] = [await startEngine("old"), createManager()];
  const { home, ship } = await createLaptop(manager.client, engine.env);
  await ship(LOCAL);
  engine.layers[1] = Buffer.alloc(engine.layers[0]!.length, "same size");
  await ship(LOCAL);
  expect(manager.uploads).toContain(digestOf(engine.layers[1]));

  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("TMPDIR", join(home, "missing"));
  engine.layers[1] = Buffer.from("new code");
  await ship(LOCAL);
  expect(manager.uploads).toContain(digestOf(engine.layers[1]));
});

test("a changed layer sends only what differs from the running image", async () => {
  const [engine, { client, link }] = [await startEngine("old"), createManager()];
  const code = randomBytes(500_000);
  engine.layers[1] = code;
  const image = await (await createLaptop(client, engine.env)).ship(LOCAL);
  engine.layers[1] = Buffer.concat([code, Buffer.from("one more line")]);
  await (await createLaptop(client, engine.env)).ship(LOCAL, { currentImages: [image] });
  expect(link.packedBytes).toBeLessThan(70_000);
  expect(link.indexed).toEqual([digestOf(code)]);
});

test.runIf(process.platform === "linux").each(["plain", "compressed"] as const)(
  "an Engine pushes only the new ones of its %s layers",
  async (layout) => {
    const engine = await startEngine(layout);
    engine.layers[0] = Buffer.alloc(PUSH_FROM_BYTES + 1);
    const { ship } = await createLaptop(createManager().client, engine.env);
    await ship(LOCAL);
    const added = [Buffer.from("one"), Buffer.from("two")];
    for (const layer of added) {
      engine.layers.push(layer);
      await ship(LOCAL);
    }
    expect([engine.pushed, engine.saves]).toEqual([added.map(digestOf), 1]);
  },
);

test("layers are uploaded while buildx unpacks the image, but only the finished image counts", async () => {
  const [engine, manager] = [await startEngine("compressed"), createManager()];
  const docker = `#!/bin/sh
    [ "$2" = build ] || exit 0
    echo "#7 unpacking to docker.io/library/shop_web:latest"
    while [ -e "$0" ]; do /bin/sleep 0.05; done`;
  const context = await folderWith({ docker });
  const { ship } = await createLaptop(manager.client, { ...engine.env, PATH: context });
  const shipping = ship({ kind: "build", name: "shop_web", build: { context } });
  await expect
    .poll(() => manager.uploads, { timeout: 30_000 })
    .toEqual(engine.layers.map(digestOf));
  engine.layers[1] = Buffer.from("other code");
  await rm(join(context, "docker"));
  const { layers } = manager.manifestOf(await shipping);
  expect(layers.map(({ digest }) => digest)).toEqual(engine.layers.map(digestOf));
});

test.each([
  ["failed to prepare extraction snapshot a: parent snapshot b does not exist", "12"],
  ["exit code 1", "1"],
])("a build that fails with %j makes the attempts %s", async (message, attempts) => {
  const docker = `#!/bin/sh
    [ "$2" = build ] || exit 0
    [ -e "$0.ran" ] && printf 2 >>"$0.ran" || printf 1 >"$0.ran"
    echo "${message}"; exit 1`;
  const context = await folderWith({ docker });
  const { env } = await startEngine("plain");
  const { ship } = await createLaptop(createManager().client, { ...env, PATH: context });
  await expect(ship({ kind: "build", name: "web", build: { context } })).rejects.toThrow(
    "the build failed",
  );
  expect(await readFile(join(context, "docker.ran"), "utf8")).toBe(attempts);
});

test.each([
  { DOCKER_BUILDKIT: "", exitCode: 0, calls: "build ", isBuiltByEngine: false },
  { DOCKER_BUILDKIT: "", exitCode: 125, calls: "build version ", isBuiltByEngine: true },
  { DOCKER_BUILDKIT: "0", exitCode: 0, calls: "", isBuiltByEngine: true },
])("the Engine builds only if buildx is missing or turned off: %j", async (row) => {
  const docker = `#!/bin/sh
    printf "$2 " >>"$0.calls"; exit ${row.exitCode}`;
  const context = await folderWith({ docker, "docker.calls": "", Dockerfile: "FROM scratch" });
  const engine = await startEngine("plain");
  const env = { ...engine.env, PATH: context, DOCKER_BUILDKIT: row.DOCKER_BUILDKIT };
  const { ship } = await createLaptop(createManager().client, env);
  await ship({ kind: "build", name: "web", build: { context } });
  expect(await readFile(join(context, "docker.calls"), "utf8")).toBe(row.calls);
  expect(engine.builds > 0).toBe(row.isBuiltByEngine);
});

test.each([
  ["containerd", "--output=type=docker,compression-level=1"],
  ["Podman Engine", "--load=true"],
])("an Engine with the component %s gets its image with %s", async (Name, option) => {
  const context = await folderWith({ docker: `#!/bin/sh\nprintf %s "$3" >"$0.option"` });
  const engine = await startEngine("plain");
  engine.Components.push({ Name });
  const { ship } = await createLaptop(createManager().client, { ...engine.env, PATH: context });
  await ship({ kind: "build", name: "web", build: { context } });
  expect(await readFile(join(context, "docker.option"), "utf8")).toBe(option);
});

test("a build that fails without buildx does not show the usage of docker", async () => {
  const context = await folderWith({ docker: "#!/bin/sh\necho unknown flag; exit 125" });
  const { env } = await startEngine("plain");
  const { ship, events } = await createLaptop(createManager().client, { ...env, PATH: context });
  await expect(ship({ kind: "build", name: "web", build: { context } })).rejects.toThrow(
    "Dockerfile",
  );
  expect(events.map(({ type }) => type)).toEqual(["building"]);
});

test.each(["description", "export"] as const)(
  "an image with an incomplete %s is shipped whole, or not at all",
  async (incomplete) => {
    const [engine, manager] = [await startEngine("compressed"), createManager()];
    engine.incomplete = incomplete;
    const image = await (await createLaptop(manager.client, engine.env)).ship(LOCAL);
    expect(manager.manifestOf(image).layers).toHaveLength(2);

    Object.assign(engine, { incomplete, RepoDigests: [] });
    const { ship } = await createLaptop(createManager().client, engine.env);
    await expect(ship({ ...LOCAL, current: image })).rejects.toMatchObject({
      hazards: [
        { Code: "stale-image", Message: expect.stringContaining("cannot export") as string },
      ],
    });
  },
);

test("with pull_policy never, the managers get no login with which to copy the image", async () => {
  const DOCKER_AUTH_CONFIG = JSON.stringify({ auths: { "example.test": { auth: btoa("a:b") } } });
  const { ship } = await createLaptop(createManager().client, { DOCKER_AUTH_CONFIG });
  const onRegistryAuth = vi.fn();
  await ship({ ...LOCAL, image: `${WEB.image}@${DIGEST}` }, { onRegistryAuth });
  await ship({ ...LOCAL, current: `${WEB.image}@${DIGEST}` }, { onRegistryAuth });
  expect(onRegistryAuth).not.toHaveBeenCalled();
});

test("with pull_policy missing, no private image replaces the manager's own", async () => {
  const RepoDigests: string[] = [];
  const { client } = createManager((_method, path, options) =>
    path.startsWith("/distribution/") && !options?.headers?.["x-registry-auth"]
      ? failing(401)()
      : Promise.resolve({ Descriptor: { digest: DIGEST }, RepoDigests }),
  );
  Object.assign(client, { version: () => Promise.resolve({ Os: "linux", Arch: "amd64" }) });
  const DOCKER_AUTH_CONFIG = JSON.stringify({ auths: { "example.test": { auth: btoa("a:b") } } });
  const { ship } = await createLaptop(client, { DOCKER_AUTH_CONFIG });
  expect(await ship({ ...WEB, pullPolicy: "missing" })).toBe(WEB.image);
  RepoDigests.push(`example.test/web@${DIGEST}`);
  expect(await ship({ ...WEB, pullPolicy: "missing" })).toBe(`${WEB.image}@${DIGEST}`);
});

test("layers with zstd are stored as they are", async () => {
  const [engine, manager] = [await startEngine("zstd"), createManager()];
  const { ship } = await createLaptop(manager.client, engine.env);
  const first = await ship(LOCAL);
  const mediaType = "application/vnd.oci.image.layer.v1.tar+zstd";
  expect(manager.manifestOf(first).layers).toMatchObject(
    engine.layers.map((layer) => ({ mediaType, digest: digestOf(encode("zstd", layer)) })),
  );
  expect([await ship(LOCAL), engine.saves]).toEqual([first, 1]);
});

test("an image that a dry run has seen is still uploaded", async () => {
  const [engine, manager] = [await startEngine("old"), createManager()];
  const { ship } = await createLaptop(manager.client, engine.env);
  const planned = await ship(LOCAL, { dryRun: true });
  expect(manager.uploads).toEqual([]);
  expect(await ship(LOCAL)).toBe(planned);
  expect(manager.uploads).toHaveLength(4);
});

test("a tag gets its digest, with the user's credentials only if its registry wants them", async () => {
  const sent: unknown[] = [];
  let isPublic = false;
  const { client } = createManager((_method, path, options) => {
    const login = options?.headers?.["x-registry-auth"];
    sent.push(path, login);
    return isPublic || login ? Promise.resolve({ Descriptor: { digest: DIGEST } }) : failing(401)();
  });
  const auths = { "https://example.test": { auth: btoa("ada:a:b") } };
  const folder = await folderWith({ "config.json": JSON.stringify({ auths }) });
  const env = { DOCKER_CONFIG: folder, PATH: folder };
  const { ship } = await createLaptop(client, env);
  const given = new Map<string, string>();
  const options = { onRegistryAuth: (key: string, auth: string) => void given.set(key, auth) };
  const reference = await ship(WEB, options);
  const account = (): unknown =>
    JSON.parse(Buffer.from(given.get(reference)!, "base64url").toString());
  expect(reference).toBe(`${WEB.image}@${DIGEST}`);
  const path = `/distribution/${WEB.image}/json`;
  expect(sent).toEqual([path, undefined, path, given.get(reference)]);
  expect(account()).toEqual({ serveraddress: "example.test", username: "ada", password: "a:b" });

  await writeFile(join(folder, "config.json"), '{ "credsStore": "test" }');
  const helper = `#!/bin/sh\necho '{ "Username": "bob", "Secret": "c" }'`;
  writeFileSync(join(folder, "docker-credential-test"), helper, { mode: 0o755 });
  await ship(WEB, options);
  expect(account()).toMatchObject({ username: "bob", password: "c" });

  [isPublic, sent.length] = [true, 0];
  await ship(WEB, options);
  expect([sent, account()]).toEqual([[path, undefined], {}]);
  await ship(WEB, { ...options, withRegistryAuth: true });
  expect(account()).toMatchObject({ username: "bob" });
});

test.each(["missing", "never"])("pull_policy %s keeps the service's image", async (pullPolicy) => {
  const moved = () => Promise.resolve({ Descriptor: { digest: digestOf(Buffer.from("newer")) } });
  const { client } = createManager(moved);
  const kept = async (image: string, env = {}) =>
    (await createLaptop(client, env)).ship({ ...WEB, pullPolicy, current: image });
  const { env } = await startEngine("plain");
  for (const image of [`${WEB.image}@${DIGEST}`, WEB.image]) {
    expect(await kept(image, env)).toBe(image);
  }
  const stored = `waggle.invalid/web@${DIGEST}`;
  expect(await kept(stored)).toBe(stored);
});

test("the platforms of an image are reported, from its registry or from the Engine", async () => {
  const Platforms = [{ os: "linux", architecture: "arm64" }];
  const { client } = createManager(() =>
    Promise.resolve({ Descriptor: { digest: DIGEST }, Platforms }),
  );
  const { ship } = await createLaptop(client, (await startEngine("plain")).env);
  const found: unknown[] = [];
  for (const source of [WEB, { ...WEB, image: `${WEB.image}@${DIGEST}` }, LOCAL]) {
    await ship(source, { onPlatforms: (_, [first]) => found.push(first?.Architecture) });
  }
  expect(found).toEqual(["arm64", "arm64", "amd64"]);
});

test.each([false, true])(
  "without the manager's Engine, that of the user resolves and copies a private image (old pull: %s)",
  async (isPulled) => {
    const engine = await startEngine("plain");
    engine.isPulled = isPulled;
    const manager = createManager(() => Promise.resolve({ Descriptor: { digest: "" } }));
    const DOCKER_AUTH_CONFIG = JSON.stringify({ auths: { "example.test": { auth: btoa("a:b") } } });
    const { ship } = await createLaptop(manager.client, { ...engine.env, DOCKER_AUTH_CONFIG });
    const details = new ImageDetails(new Map());
    const onRegistryAuth = (image: string, auth: string) => void details.logins.set(image, auth);
    const Image = await ship(WEB, { onRegistryAuth }, details);
    expect(Image).toBe(`${WEB.image}@${DIGEST}`);
    const { ImageCopy } = details.complete(WEB.name, { ContainerSpec: { Image } }).ContainerSpec;
    expect(manager.manifestOf(ImageCopy!.Digest).layers).toHaveLength(2);
  },
);

test("a lost manager is not taken for a registry that is down", async () => {
  const lost = new ClientError("interrupted", "the connection ended");
  const { ship } = await createLaptop(createManager(() => Promise.reject(lost)).client);
  await expect(ship(WEB)).rejects.toMatchObject({ code: "interrupted" });
});

test("a tag stays as it is if only this machine has it, for another architecture", async () => {
  const engine = await startEngine("plain", "arm64");
  const { ship, notices } = await createLaptop(createManager(failing(404)).client, engine.env);
  expect(await ship(WEB)).toBe(WEB.image);
  expect(notices()).toMatch(/no such luck.*is for linux\/arm64, not for linux\/amd64/);
});

test.each([
  [{}, "neither this machine nor the manager has a Docker Engine"],
  [{ ssh: ["default"] }, "build.ssh needs a Docker Engine and the docker command with buildx"],
  [{ platforms: ["linux/s390x"] }, "none of the nodes' platforms. Add linux/amd64"],
])("a build with %j that is not possible says why", async (keys, message) => {
  const { ship, home } = await createLaptop(createManager().client);
  const build = { context: home, ...keys };
  await expect(ship({ kind: "build", name: "shop_api", build })).rejects.toThrow(message);
});

test("the keys of a build become options of buildx", () => {
  const build = {
    context: "/app",
    dockerfile: "docker/api",
    args: { A: "1", UNSET: null },
    extra_hosts: ["db=10.0.0.1"],
    no_cache: false,
    secrets: [{ source: "token", target: "npm" }],
    ulimits: { nofile: { soft: 1, hard: 2 } },
  };
  const plan = { build, tags: ["a", "b"], platform: undefined, onOutput: () => undefined } as const;
  expect(buildxArguments(plan, { token: { name: "token", environment: "TOKEN" } }).join(" ")).toBe(
    "buildx build --load=true --progress=plain --tag=a --tag=b --file=/app/docker/api --build-arg=A=1" +
      " --add-host=db:10.0.0.1 --ulimit=nofile=1:2 --secret=id=npm,type=env,env=TOKEN -- /app",
  );
});
