import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { quote } from "@waggle/client/internal";
import { Installer, UNPACK } from "../src/install/installer.ts";
import { stagedNodeOf } from "../src/install/nodejs-provisioner.ts";
import { createMachine, folderWith, nodeArchive } from "./machine.ts";

test("a release is unpacked once, and a failure leaves nothing", async () => {
  const releases = join(await folderWith(), `Ann's "own" $HOME`);
  const script = [process.execPath, "-e", UNPACK, join(releases, "1")].map(quote).join(" ");
  const unpack = (...names: string[]) => {
    const input = gzipSync(JSON.stringify(names.map((name) => [name, btoa(name)])));
    return spawnSync("sh", ["-c", script], { input }).status;
  };
  expect([unpack("a", "a/b"), await readdir(releases)]).toEqual([1, []]);
  expect([unpack("a/b"), unpack("c"), await readdir(join(releases, "1"))]).toEqual([0, 0, ["a"]]);
  expect(await readFile(join(releases, "1/a/b"), "utf8")).toBe("a/b");
});

test.for([
  ["off", "setsebool -P allow_execmem on"],
  ["on", "its stack"],
])("a crash of Node under SELinux, with allow_execmem %s", async ([value, message]) => {
  const { home, session, logIn } = await createMachine({
    "bin/node": "#!/bin/sh\necho its stack >&2; exit 133\n",
    "bin/getenforce": "#!/bin/sh\necho Enforcing\n",
    "bin/getsebool": `#!/bin/sh\necho "$1 --> ${value}"\n`,
  });
  const login = await logIn({ nodes: [{ version: "26.1.0", path: `${home}/bin/node` }] });
  const installer = new Installer(session, { release: { name: "1", archive: new Uint8Array() } });
  await expect(installer.install(login, () => ({ members: undefined }))).rejects.toThrow(message);
});

test("a machine with the Node 24 of 0.29.0 is uninstalled without a download", async () => {
  const { home, session, logIn, said } = await createMachine({
    ".local/lib/waggle/bin/node": "#!/bin/sh\necho ran on 24 >&2; exit 1\n",
  });
  const nodes = [{ version: "24.22.3", path: `${home}/.local/lib/waggle/bin/node` }];
  const installer = new Installer(session, { release: { name: "1", archive: new Uint8Array() } });
  await expect(installer.uninstall(await logIn({ nodes }))).rejects.toThrow("ran on 24");
  expect(said.join()).not.toContain("Download");
});

/** The Node of the archive does not start on the machines that have the file `bare`. */
async function stageOn(...files: Record<string, string>[]) {
  const machines = await Promise.all(files.map((each) => createMachine(each)));
  const file = join(await folderWith(), "node.tar.gz");
  const script = `if [ -e "$HOME/bare" ]; then echo "$(cat "$HOME/bare") is missing"; exit 127; fi`;
  await writeFile(file, await nodeArchive("26.1.0", "x64", script));
  const release = { name: "1", archive: new Uint8Array() };
  const installer = new Installer(machines[0]!.session, { release, nodeArchive: file });
  const logins = await Promise.all(
    machines.map(({ logIn }, at) => logIn({ lacksLibatomic: files[at]!["bare"] === "libatomic" })),
  );
  const listStaged = () => logins.map((login) => existsSync(stagedNodeOf(login)));
  return { staging: installer.stageNodeJs(logins), listStaged };
}

test("Node is tried on all machines, and deleted if some cannot run it", async () => {
  const { staging, listStaged } = await stageOn({}, { bare: "glibc" }, { bare: "libatomic" });
  await expect(staging).rejects.toThrow(/no node was changed.*libatomic is.*glibc is missing/s);
  expect(listStaged()).toEqual([false, false, false]);
});

test("a Node that no update has used is deleted afterwards", async () => {
  const { staging, listStaged } = await stageOn({}, {});
  const staged = await staging;
  expect(listStaged()).toEqual([true, true]);
  await staged[Symbol.asyncDispose]();
  expect(listStaged()).toEqual([false, false]);
});
