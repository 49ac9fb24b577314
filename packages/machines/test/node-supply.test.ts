import { execFileSync } from "node:child_process";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { NODE_RELEASE } from "../src/install/node-download.ts";
import { NodeJsProvisioner } from "../src/install/nodejs-provisioner.ts";
import type { MachineFacts } from "../src/install/machine-facts.ts";
import { createMachine, nodeArchive } from "./machine.ts";

async function setUp(archive?: Uint8Array | string) {
  const machine = await createMachine();
  const file = archive === undefined ? undefined : join(machine.home, "node.tar.gz");
  if (file !== undefined) await writeFile(file, archive ?? "");
  const supply = new NodeJsProvisioner(machine.session, file);
  const provide = async (found?: Partial<MachineFacts>) =>
    supply.provide(await machine.logIn(found));
  return { ...machine, provide, own: join(machine.home, ".local/lib/waggle/bin/node") };
}

describe("the Node of an archive file", () => {
  test("is sent to the machine, also if that has another", async () => {
    const { provide, own, said } = await setUp(await nodeArchive("24.1.0"));
    const path = await provide({ nodes: [{ version: "26.0.0", path: "/usr/bin/node" }] });
    expect([path, String(execFileSync(path))]).toEqual([`${own}.new`, "v24.1.0\n"]);
    expect(said[0]).toMatch(/does not know the checksum.*[\da-f]{64}/);
    expect(await provide({ nodes: [{ version: "24.1.0", path: own }] })).toBe(own);
  });

  test("leaves nothing if it does not run there", async () => {
    const { provide, own } = await setUp(
      await nodeArchive("24.1.0", "x64", "echo old glibc; exit 1"),
    );
    await expect(provide()).rejects.toThrow("Node 24.1.0 cannot be used there: old glibc");
    expect(await readdir(join(own, "../../.."))).toEqual([]);
  });

  test.for([
    ["for another processor", () => nodeArchive("24.1.0", "arm64"), "needs Node for x64"],
    ["too old", () => nodeArchive("18.20.0"), "Node 18.20.0 is too old"],
    ["no .tar.gz", () => Promise.resolve("\u00fd7zXZ"), "--node-archive takes a .tar.gz"],
    ["cut off", async () => (await nodeArchive("24.1.0")).subarray(0, 99), "unexpected end"],
  ] as const)("is refused if it is %s", async ([, create, message]) => {
    await expect((await setUp(await create())).provide()).rejects.toThrow(message);
  });
});

describe("without access to the download", () => {
  test("the newest Node of the machine serves", async () => {
    const { provide, said } = await setUp();
    const nodes = ["18.20.0", "20.9.0", "20.10.0"].map((version) => ({
      version,
      path: `/${version}`,
    }));
    expect(await provide({ nodes })).toBe("/20.10.0");
    expect(said.at(-1)).toMatch(/cannot be downloaded.*runs on Node 20.10.0/);
    await expect(provide({ nodes: nodes.slice(0, 1) })).rejects.toThrow(
      /only 18.20.0.*--node-archive/,
    );
  });

  test("none is tried for a machine that has this Node, or cannot run it", async () => {
    const { provide, said, own } = await setUp();
    expect(await provide({ nodes: [{ version: NODE_RELEASE.version, path: own }] })).toBe(own);
    await expect(provide({ platform: "Linux x86_64 musl" })).rejects.toThrow("apk add nodejs");
    expect(said).toEqual([]);
  });
});
