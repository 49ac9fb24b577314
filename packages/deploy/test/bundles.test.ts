import { randomBytes } from "node:crypto";
import { chmod, symlink, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ClientError } from "@waggle/client";
import { extract } from "tar-stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { createDeployment, repeatWhileDown } from "../src/deployment.ts";
import { createLaptop, createManager, folderWith } from "./shipping.ts";

const FILES = {
  "server.js": "one",
  "bin/run": "#!/bin/sh",
  "node_modules/a/index.js": "x".repeat(600_000),
};

async function setup() {
  const manager = createManager();
  const { ship, notices } = await createLaptop(manager.client);
  const shipFolder = (path: string, options = {}) =>
    ship({ kind: "folder", name: "shop_api", path }, options);
  const layersOf = (digest: string): Promise<string[][]> =>
    Promise.all(
      manager.manifestOf(digest).layers.map((each) => list(manager.blobs.get(each.digest)!)),
    );
  return { ...manager, shipFolder, layersOf, ship, notices };
}

async function list(archive: Buffer): Promise<string[]> {
  const parser = extract();
  parser.end(archive);
  const lines = [];
  for await (const entry of parser) {
    const { name, type, mode, linkname } = entry.header;
    if (type === "symlink") lines.push(`${name} -> ${linkname}`);
    else if (type === "file") {
      lines.push(name + ({ [0o755]: "*", [0o644]: "" }[mode] ?? ` ${mode.toString(8)}`));
    }
    entry.resume();
  }
  return lines;
}

test("two copies of a folder are the same bundle, which is uploaded once", async () => {
  const { shipFolder, uploads } = await setup();
  const [first, second] = [await folderWith(FILES), await folderWith(FILES)];
  await utimes(join(second, "server.js"), 1, 1);
  await chmod(join(second, "server.js"), 0o600);
  const planned = await shipFolder(first, { dryRun: true });
  expect(uploads).toEqual([]);
  expect([await shipFolder(first), await shipFolder(second)]).toEqual([planned, planned]);
  expect(uploads).toHaveLength(4);
});

test("bundles that are shipped together upload each blob once", async () => {
  const { client, uploads } = createManager();
  const paths = await Promise.all(
    [FILES, FILES, { ...FILES, "server.js": "two" }].map((files) => folderWith(files)),
  );
  const { shipAll } = await createLaptop(client);
  await shipAll(paths.map((path, at) => ({ kind: "folder", name: `shop_${at}`, path })));
  // The dependencies, the configuration, and twice the code and a manifest.
  expect(uploads).toHaveLength(6);
});

test("a change of code does not upload the dependencies again", async () => {
  const { shipFolder, uploads, manifestOf, layersOf } = await setup();
  const folder = await folderWith(FILES);
  const before = await shipFolder(folder);
  await writeFile(join(folder, "server.js"), "two");
  uploads.length = 0;
  const after = await shipFolder(folder);
  expect(after).not.toBe(before);
  expect(await layersOf(after)).toEqual([["node_modules/a/index.js"], ["bin/run*", "server.js"]]);
  expect(manifestOf(after).layers.map(({ digest }) => uploads.includes(digest))).toEqual([
    false,
    true,
  ]);
});

test("a change of code does not upload a large file beside it again", async () => {
  const { shipFolder, uploads, blobs, layersOf } = await setup();
  const folder = await folderWith({ "a.js": "one", "model.bin": "x".repeat(34e6), "z.js": "" });
  await shipFolder(folder);
  await writeFile(join(folder, "a.js"), "two");
  uploads.length = 0;
  expect(await layersOf(await shipFolder(folder))).toEqual([["a.js"], ["model.bin"], ["z.js"]]);
  expect(Math.max(...uploads.map((digest) => blobs.get(digest)!.length))).toBeLessThan(10_000);
});

test("a remembered digest is not used for a file that has changed", async () => {
  const { shipFolder } = await setup();
  const folder = await folderWith(FILES);
  // Digests of new files are not remembered.
  vi.setSystemTime(Date.now() + 3_600_000);
  onTestFinished(() => void vi.useRealTimers());
  const before = await shipFolder(folder);
  expect(await shipFolder(folder)).toBe(before);
  await writeFile(join(folder, "server.js"), "another");
  expect(await shipFolder(folder)).not.toBe(before);
});

test("a bundle lacks what .dockerignore names, files of variables and secrets, and .git", async () => {
  const { shipFolder, layersOf } = await setup();
  const names = ["a.log", "src/b.log", "docs/x", "docs/keep/y", "password.txt", ".git/HEAD"];
  const folder = await folderWith({
    ...Object.fromEntries([...names, ".env", "src/.env.local"].map((name) => [name, ""])),
    ".dockerignore": "\uFEFF*.log\r\ndocs\r\n!docs/keep\r\n!.env\r\n",
  });
  const digest = await shipFolder(folder, { leaveOut: [join(folder, "password.txt")] });
  expect(await layersOf(digest)).toEqual([[".dockerignore", "docs/keep/y", "src/b.log"]]);
});

test("a mounted folder is whole, and a notice names all that differs", async () => {
  const { ship, layersOf, notices } = await setup();
  const names = ["vendor/a", "server.key", ".env", "password.txt", "data/rows"];
  const path = await folderWith({
    ...Object.fromEntries(names.map((name) => [name, ""])),
    ".dockerignore": "vendor",
  });
  await chmod(join(path, "server.key"), 0o600);
  await symlink("/usr/bin/python3", join(path, "python"));
  const mounted = { volumes: ["data"], keepsOwners: true };
  const source = { kind: "folder", name: "shop_api", path, mounted } as const;
  const digest = await ship(source, { leaveOut: [join(path, "password.txt")] });
  expect(await layersOf(digest)).toEqual([[".dockerignore", "server.key 600", "vendor/a"]]);
  expect(notices()).toMatch(
    /passwords: \.env, password\.txt\n.*lead out of it: python\n.*keep their owner and mode.*: server\.key\n/,
  );
  // Once the service is deployed, only what is new is said.
  const earlier = notices();
  await symlink("/etc", join(path, "etc"));
  const running = new Map([["shop_api", {}]]);
  await ship(source, { leaveOut: [join(path, "password.txt")], running });
  expect(notices().slice(earlier.length)).toMatch(/^.*lead out of it: etc, python\n$/);
});

test("links inside the folder stay, and others are refused", async () => {
  const { shipFolder, layersOf } = await setup();
  const folder = await folderWith({ "lib/a": "" });
  await symlink(join(folder, "lib/a"), join(folder, "lib/absolute"));
  await symlink("./lib", join(folder, "relative"));
  expect(await layersOf(await shipFolder(folder))).toEqual([
    ["lib/a", "lib/absolute -> a", "relative -> lib"],
  ]);
  await symlink("../..", join(folder, "lib/out"));
  await expect(shipFolder(folder)).rejects.toThrow(
    /^shop_api: the link .*lib\/out leads out of the folder.*\.dockerignore\. No service was changed\.$/,
  );
});

test("an upload is repeated after a lost connection or leader, but not after a refusal", async () => {
  const { client, shipFolder, layersOf } = await setup();
  const folder = await folderWith({ "a b/größe.txt": "", [`${"long".repeat(50)}/x`]: "" });
  const ship = (): Promise<string> =>
    repeatWhileDown(createDeployment(client, "shop", {}), () => shipFolder(folder));
  const upload = vi.spyOn(client.artifacts, "upload");
  upload.mockRejectedValueOnce(new ClientError("refused", "no room", { status: 503 }));
  await expect(ship()).rejects.toThrow("shop_api: no room. No service was changed.");
  upload.mockRejectedValueOnce(new ClientError("interrupted", "the connection ended"));
  const noLeader = "rpc error: code = Unavailable desc = the swarm has no leader";
  vi.spyOn(client.artifacts, "create").mockRejectedValueOnce(
    new ClientError("refused", noLeader, { status: 503, reason: "leader-unavailable" }),
  );
  expect(await layersOf(await ship())).toEqual([["a b/größe.txt", `${"long".repeat(50)}/x`]]);
});

test("Ctrl-C ends the reading of a folder", async () => {
  const { client, shipFolder } = await setup();
  const interrupt = new AbortController();
  const missing = vi.spyOn(client.artifacts, "missing").mockImplementation(() => {
    interrupt.abort();
    return Promise.resolve([]);
  });
  await expect(
    shipFolder(await folderWith(FILES), { signal: interrupt.signal }),
  ).rejects.toMatchObject({ code: "aborted", message: "interrupted. No service was changed." });
  expect(missing).toHaveBeenCalledOnce();
});

test.each(["running", "last"])(
  "a change sends only what differs from the %s bundle",
  async (base) => {
    const { shipFolder, link, client, manifestOf } = await setup();
    const folder = await folderWith({ ...FILES, "large.js": randomBytes(200_000).toString("hex") });
    const first = await shipFolder(folder);
    expect(link.packedBytes).toBeGreaterThan(200_000);
    expect(link.packedBytes).toBeLessThan(220_000);
    await writeFile(join(folder, "server.js"), "two");
    const running = new Map([["shop_api", { image: "", given: undefined, bundles: [first] }]]);
    const source = { kind: "folder", name: "shop_api", path: folder } as const;
    // Another machine knows only what runs.
    if (base === "running") await (await createLaptop(client)).ship(source, { running });
    else await shipFolder(folder);
    expect(link.packedBytes).toBeLessThan(500);
    expect(link.indexed).toEqual([manifestOf(first).layers[1]!.digest]);
  },
);

test("a manager that refuses its index gets whole layers", async () => {
  const { shipFolder, link, uploads } = await setup();
  link.knowsPacking = false;
  await shipFolder(await folderWith(FILES));
  expect([uploads.length, link.packedBytes]).toEqual([4, 0]);
});

test("a missing folder that was empty gives the same bundle, so no task restarts", async () => {
  const { ship } = await setup();
  const path = await folderWith();
  const source = { kind: "folder", name: "shop_api" } as const;
  const mounted = { volumes: ["data"], keepsOwners: true };
  const missing = { path: join(path, "gone"), mounted: { ...mounted, isMissing: true } };
  expect(await ship({ ...source, ...missing })).toBe(await ship({ ...source, path, mounted }));
});
