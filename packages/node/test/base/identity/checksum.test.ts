import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import { expect, onTestFinished, test } from "vitest";
import { encodeIdentity, readIdentity } from "../../../src/base/identity/identity-file.ts";
import { addChecksum } from "../../../src/migrations/add-checksum.ts";
import { createLogKey, type Identity } from "../../../src/base/identity/identity.ts";
import { systemDisk } from "../../../src/system/disk.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { nodeId } from "../../support/local-store.ts";
import { credentialsOf, ROOT, TRUST } from "../../support/test-authority.ts";

const rootKey = new X509Certificate(ROOT.certificate).publicKey.export({
  type: "spki",
  format: "der",
});
const credentials = {
  ...credentialsOf("manager"),
  issuer: { subject: "", publicKey: rootKey.toString("base64") },
};
const MANAGER: Identity = {
  version: 2,
  nodeId: nodeId(1),
  manager: { raftId: 12, logKey: createLogKey(systemPlatform.random) },
  credentials,
  trust: TRUST,
  listenAddress: "127.0.0.1:2377",
  advertiseAddress: "127.0.0.1:2377",
  managers: [],
};
const LOCKED = {
  ...MANAGER,
  manager: { raftId: 12, unlockKey: Buffer.alloc(32).toString("base64") },
};
const DAMAGED = /identity\.json is damaged.*Restore the file/;

async function setup() {
  const directory = await mkdtemp(join(tmpdir(), "waggle-identity-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, "identity.json");
  const read = (text: string) =>
    writeFile(path, text).then(() => readIdentity(systemDisk, directory));
  return { directory, path, read };
}

function changed(text: string, at: number): string {
  return text.slice(0, at) + (text[at] === "1" ? "2" : "1") + text.slice(at + 1);
}

function ofEarlierRelease(identity: Identity): string {
  return JSON.stringify({
    ...(JSON.parse(encodeIdentity(identity)) as object),
    checksum: undefined,
  });
}

test.each([
  ["plain", MANAGER],
  ["locked", LOCKED],
])("a changed letter in any line of a %s identity file is noticed", async (_what, identity) => {
  const { read } = await setup();
  const text = encodeIdentity(identity);
  expect(await read(JSON.stringify(JSON.parse(text)))).toMatchObject({ nodeId: nodeId(1) });
  for (const { index, 0: word } of text.matchAll(/[\w+/]{2,}/g)) {
    await expect(read(changed(text, index + (word.length >> 1)))).rejects.toThrow(DAMAGED);
  }
});

test("without a checksum, a changed id, key, certificate or root is noticed", async () => {
  const { read } = await setup();
  const { key, chain } = credentials;
  const changes: Partial<Identity>[] = [
    { nodeId: nodeId(2) },
    { credentials: { ...credentials, key: changed(key, 85) } },
    { credentials: { ...credentials, chain: changed(chain, 60) } },
    { trust: { ...TRUST, root: changed(TRUST.root, 60) } },
  ];
  for (const change of changes) {
    await expect(read(ofEarlierRelease({ ...MANAGER, ...change }))).rejects.toThrow(DAMAGED);
  }
});

test("the file from before 0.2.0 is read, and gets a checksum", async () => {
  const { directory, path, read } = await setup();
  expect(await read(ofEarlierRelease(MANAGER))).toEqual(MANAGER);
  await addChecksum(systemDisk, directory, MANAGER);
  expect(JSON.parse(await readFile(path, "utf8"))).toHaveProperty("checksum");
});
