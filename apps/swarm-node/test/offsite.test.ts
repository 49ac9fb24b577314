import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OffsiteBackups, OffsiteJson } from "@waggle/client";
import { createKey, fingerprintOf } from "@waggle/node/internal/backups";
import { expect, onTestFinished, test, vi } from "vitest";
import { renderBackups, renderStatus, rowsOf } from "../src/offsite/render.ts";
import { setOffsite, updateOffsite } from "../src/offsite/settings.ts";

const key = createKey();
const Settings = {
  URL: "s3://b",
  Endpoint: "https://s3.test",
  Schedule: "0 3 * * *",
  Keep: 2,
  Exclude: ["cache"],
};
const STATUS: OffsiteJson = {
  Configured: true,
  Backups: [],
  Settings,
  KeyFingerprint: fingerprintOf(key),
};

async function open(status = STATUS) {
  const folder = await mkdtemp(join(tmpdir(), "offsite-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [keyFile, credentialsFile] = [join(folder, "key"), join(folder, "s3.env")];
  await writeFile(credentialsFile, "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret\n");
  const store = vi.fn<OffsiteBackups["update"]>(() => Promise.resolve({ KeyChanged: false }));
  const offsite = { inspect: () => Promise.resolve(status), set: store, update: store };
  const io = {
    out: vi.fn(),
    err: vi.fn(),
    env: { HOME: folder },
    signal: new AbortController().signal,
  };
  const options = { endpoint: "https://s3.test", keep: 1, schedule: "", timezone: "" };
  return {
    keyFile,
    credentialsFile,
    store,
    set: () => setOffsite(offsite, "s3://b", { ...options, keyFile, credentialsFile }, io),
    update: (changes: object) => updateOffsite(offsite, undefined, changes, io),
  };
}

test("`set` takes only the key that the backups already have", async () => {
  const { set, keyFile, store } = await open();
  await expect(set()).rejects.toThrow(/does not exist.*--new-key-file/);
  expect(existsSync(keyFile)).toBe(false);
  await writeFile(keyFile, createKey());
  await expect(set()).rejects.toThrow("has the key");
  expect(store).not.toHaveBeenCalled();
  await writeFile(keyFile, `"${key}="\r\n`);
  await set();
  expect(store.mock.lastCall?.[0].Key).toBe(key);
});

test("`update` changes only what its options name", async () => {
  const { update, credentialsFile, store } = await open();
  await update({ credentialsFile, excludeAdd: ["tmp"] });
  expect(store.mock.lastCall?.[0]).toEqual({
    ...Settings,
    AccessKeyID: "id",
    SecretAccessKey: "secret",
    Exclude: ["cache", "tmp"],
    AsIs: [],
  });
  await expect(update({ excludeRm: ["cahce"] })).rejects.toThrow("It has cache.");
});

test("the status and the list show the volumes, the key, and why a backup is kept", () => {
  const backup = { Time: "2027-01-01T00:00:00Z", Bytes: 1, Partial: false };
  const status = {
    ...STATUS,
    Backups: [
      {
        ...backup,
        Name: "s-10.backup",
        KeyFingerprint: "abc",
        Volumes: [{ Name: "rows", Bytes: 38e3 }],
      },
      { ...backup, Name: "s-8.backup", KeptFor: ["it shrank"], Shrunk: true },
    ],
    Unchecked: [{ ...backup, Name: "s-9.backup", KeyFingerprint: "abc", Volumes: [] }],
  };
  expect(renderBackups(rowsOf(status), { isTerminal: false })).toMatch(
    /complete +abc +rows \(38 kB\)\n.*unchecked +abc +none\n.*unknown +unknown; kept: it shrank\n$/,
  );
  expect(renderStatus(status)).toMatch(
    /Volumes: +rows \(38 kB\)\nKept: +s-8.backup: it shrank\n.*offsite confirm s-8.backup/,
  );
});
