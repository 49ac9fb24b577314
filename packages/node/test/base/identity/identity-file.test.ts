import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  unlockIdentity,
  readIdentity,
  removeIdentity,
  writeIdentity,
} from "../../../src/base/identity/identity-file.ts";
import type { Identity } from "../../../src/base/identity/identity.ts";
import { IDENTITY_FILE_BYTES_MAX } from "../../../src/base/limits.ts";
import { systemDisk } from "../../../src/system/disk.ts";

const WORKER: Identity = {
  version: 1,
  nodeId: "n".repeat(25),
  nodeKey: new Uint8Array(32).fill(7),
  listenAddress: "127.0.0.1:2377",
  advertiseAddress: "127.0.0.1:2377",
  managers: [{ nodeId: "m".repeat(25), raftId: 11, address: "10.0.0.1:2377" }],
};
const EARLIER_MANAGER: Identity = {
  ...WORKER,
  manager: { raftId: 12, swarmSecret: new Uint8Array(32).fill(9) },
};
const MANAGER: Identity = {
  ...WORKER,
  manager: { ...EARLIER_MANAGER.manager!, logKey: new Uint8Array(32).fill(8) },
};

describe("the identity file", () => {
  let directory: string;
  let path: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "waggle-identity-"));
    path = join(directory, "identity.json");
  });
  afterEach(() => rm(directory, { recursive: true, force: true }));

  const modeOf = async (file: string): Promise<number> => (await stat(file)).mode & 0o777;

  it("does not exist on a node without a swarm", async () => {
    expect(await readIdentity(systemDisk, directory)).toBeUndefined();
    expect(await readIdentity(systemDisk, join(directory, "missing"))).toBeUndefined();
  });

  it.each([
    ["worker", WORKER],
    ["manager", MANAGER],
    ["manager with the shared secret", EARLIER_MANAGER],
  ])("is read as it was written: a %s", async (_what, identity) => {
    await writeIdentity(systemDisk, directory, identity);
    expect(await readIdentity(systemDisk, directory)).toEqual(identity);
    expect(await readdir(directory)).toEqual(["identity.json"]);
  });

  it("can be read with the maximum number of managers", async () => {
    const managers = Array.from({ length: 1_000 }, (_, index) => ({
      nodeId: "m".repeat(25),
      raftId: Number.MAX_SAFE_INTEGER - index,
      address: "a".repeat(300),
    }));
    await writeIdentity(systemDisk, directory, { ...MANAGER, managers });
    expect(unlockIdentity((await readIdentity(systemDisk, directory))!).managers).toHaveLength(
      1_000,
    );
  });

  it("is replaced as a whole", async () => {
    await writeIdentity(systemDisk, directory, MANAGER);
    await writeIdentity(systemDisk, directory, WORKER);
    expect(await readIdentity(systemDisk, directory)).toEqual(WORKER);
  });

  it("can be read only by its owner, also if an old unfinished file had other rights", async () => {
    await writeFile(`${path}.new`, "half of an iden", { mode: 0o644 });
    await chmod(`${path}.new`, 0o644);
    await writeIdentity(systemDisk, directory, MANAGER);
    expect(await modeOf(path)).toBe(0o600);
    await writeIdentity(systemDisk, directory, WORKER);
    expect(await modeOf(path)).toBe(0o600);
  });

  it("can be written after a crash left an unfinished file", async () => {
    await writeIdentity(systemDisk, directory, WORKER);
    await writeFile(`${path}.new`, '{"version":1,');
    expect(await readIdentity(systemDisk, directory)).toEqual(WORKER);
    await writeIdentity(systemDisk, directory, MANAGER);
    expect(await readIdentity(systemDisk, directory)).toEqual(MANAGER);
    expect(await readdir(directory)).toEqual(["identity.json"]);
  });

  it.each([
    ["empty", ""],
    ["incomplete", '{"version":1,"nodeId":"nnnn'],
    ["of a later version", JSON.stringify({ ...plain(), version: 3 })],
    ["without a key", JSON.stringify({ ...plain(), nodeKey: undefined })],
    ["with half a key", JSON.stringify({ ...plain(), nodeKey: "BwcHBw==" })],
    ["with another id", JSON.stringify({ ...plain(), nodeId: "../../etc" })],
    ["too large", JSON.stringify(plain()) + " ".repeat(IDENTITY_FILE_BYTES_MAX)],
  ])("that is %s is refused as damaged, and not changed", async (_what, text) => {
    await writeFile(path, text);
    await expect(readIdentity(systemDisk, directory)).rejects.toMatchObject({
      name: "NodeError",
      code: "damaged",
      message: expect.stringContaining(path) as string,
    });
    expect(await readFile(path, "utf8")).toBe(text);
  });

  it("that cannot be read is refused as damaged", async () => {
    await mkdir(path);
    await expect(readIdentity(systemDisk, directory)).rejects.toMatchObject({ code: "damaged" });
  });

  it("is removed with all keys, including an unfinished file", async () => {
    await writeIdentity(systemDisk, directory, MANAGER);
    await writeFile(`${path}.new`, "with the swarm's secret in it");
    await removeIdentity(systemDisk, directory);
    expect(await readdir(directory)).toEqual([]);
    await removeIdentity(systemDisk, directory);
  });
});

function plain(): Record<string, unknown> {
  return { ...WORKER, nodeKey: Buffer.from(WORKER.nodeKey!).toString("base64") };
}
