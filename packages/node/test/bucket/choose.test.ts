import { describe, expect, test } from "vitest";
import { encodeMarker, fingerprintOf } from "../../src/backups/bucket/contents.ts";
import {
  createKey,
  describeBackups,
  findBackup,
  listBackups,
  listOriginals,
  type WantedBackup,
} from "../../src/internal-backups.ts";
import { refuse, scriptedBucket, tag } from "./scripted.ts";

const key = createKey();
const DELETED = "a delete marker";
const FAILING = "answers with 500";

/** The versions of each object, oldest first. */
type Objects = Record<string, readonly string[]>;

const nameOf = (id: string, year = 2027) => `${year}0115T030000Z-${id}.backup`;

function marker(...names: string[]): string {
  const volumes = names.map((name) => ({ name, bytes: 1 }));
  return String(encodeMarker({ keyFingerprint: fingerprintOf(key), volumes }));
}

function backup(id: string, status = "complete", body = "checked\n", year = 2027): Objects {
  return { [nameOf(id, year)]: ["data"], [`${nameOf(id, year)}.${status}`]: [body] };
}

function after(change: string, objects: Objects): Objects {
  return Object.fromEntries(Object.entries(objects).map(([name, old]) => [name, [...old, change]]));
}

/** @param versionsStatus - The answer to a request for versions. */
async function bucketWith(parts: readonly Objects[], versionsStatus = 200) {
  const objects = Object.assign({}, ...parts) as Objects;
  const versions = Object.entries(objects).flatMap(([name, all]) =>
    all.map((body, id) => ({ name, body, id, isLatest: id === all.length - 1 })).reverse(),
  );
  const entry = (kind: string, { name, body, id, isLatest }: (typeof versions)[number]) =>
    body === DELETED
      ? tag("DeleteMarker", tag("Key", `prod/${name}`))
      : tag(
          kind,
          tag("Key", `prod/${name}`),
          tag("Size", body.length),
          tag("VersionId", id),
          tag("IsLatest", isLatest),
        );
  const { bucket } = await scriptedBucket(({ url }, response) => {
    const { pathname, searchParams: query } = new URL(url!, "http://s3");
    if (query.has("list-type")) {
      const current = versions.filter(({ isLatest }) => isLatest);
      return response.end(
        tag("ListBucketResult", ...current.map((each) => entry("Contents", each))),
      );
    }
    if (query.has("versions")) {
      if (versionsStatus !== 200) return refuse(response, versionsStatus, "No");
      // Each page has one version.
      const at = Number(query.get("version-id-marker"));
      const next = [
        tag("IsTruncated", at + 1 < versions.length),
        tag("NextVersionIdMarker", at + 1),
      ];
      return response.end(tag("ListVersionsResult", entry("Version", versions[at]!), ...next));
    }
    const body = objects[pathname.slice("/b/prod/".length)]!.at(
      Number(query.get("versionId") ?? -1),
    );
    return body === FAILING ? refuse(response, 500, "InternalError") : response.end(body);
  });
  const said: string[] = [];
  const find = (wanted: Partial<WantedBackup> = {}) =>
    findBackup(bucket, { url: "s3://b/prod", key, say: (line) => said.push(line), ...wanted });
  return { bucket, find, said };
}

test("the last checked backup is chosen by its number, whatever the clocks said", async () => {
  const { find } = await bucketWith([
    backup("a-9", "complete", "", 2099),
    backup("a-10"),
    backup("a-11", "none"),
  ]);
  expect(await find()).toMatchObject({ Name: nameOf("a-10") });
});

test.each([
  [[backup("a-1"), backup("b-2")], /several swarms.*a-1.* or .*b-2/],
  [[backup("a-1"), backup("a-2", "partial")], /is partial.*a-2.* or .*a-1/],
  [[backup("a-1", "none")], /no checked backup/],
])("in doubt, the user must name the backup (%#)", async (all, message) => {
  const { find } = await bucketWith(all);
  await expect(find()).rejects.toThrow(message);
  await expect(find({ volume: "rows" })).rejects.toThrow(message);
  expect(await find({ name: nameOf("a-1") })).toMatchObject({ Name: nameOf("a-1") });
  await expect(find({ name: "x.backup" })).rejects.toThrow("has no backup x.backup");
});

describe("markers", () => {
  test("tell the volumes and the key, unless they are old or cannot be read", async () => {
    const { bucket, find } = await bucketWith([
      backup("a-1"),
      backup("a-2", "complete", marker("rows")),
      backup("a-3", "complete", FAILING),
    ]);
    const listed = await describeBackups(bucket, await listBackups(bucket));
    expect(listed.map(({ Volumes, KeyFingerprint }) => [Volumes, KeyFingerprint])).toEqual([
      [undefined, undefined],
      [[{ Name: "rows", Bytes: 1 }], fingerprintOf(key)],
      [undefined, undefined],
    ]);
    expect(await find()).toMatchObject({ Name: nameOf("a-3") });
  });

  test("lead to the newest backup that has a volume", async () => {
    const { find, said } = await bucketWith([
      backup("a-1", "complete", marker("rows", "files")),
      backup("a-2", "partial", marker("files")),
    ]);
    expect(await find({ volume: "files" })).toMatchObject({ Name: nameOf("a-2") });
    expect(await find({ volume: "rows" })).toMatchObject({ Name: nameOf("a-1") });
    expect(said).toEqual(["The last backup lacks volume rows, so an earlier one is used."]);
    await expect(find({ volume: "x" })).rejects.toThrow("is recorded to have volume x");
    await expect(find()).rejects.toThrow("the last backup is partial");
  });

  test("tell a wrong key, but never rule out a named backup", async () => {
    const { find, said } = await bucketWith([backup("a-1", "complete", marker())]);
    const other = createKey();
    const both = new RegExp(`${fingerprintOf(key)}.*${fingerprintOf(other)}`);
    await expect(find({ key: other })).rejects.toThrow(both);
    await find({ key: other, name: nameOf("a-1"), volume: "rows" });
    expect(said).toEqual([expect.stringMatching(both)]);
  });
});

describe("in a bucket with versions", () => {
  const saved = backup("a-2", "complete", marker("rows"));
  const name = nameOf("a-2");

  test("a deleted backup is listed, and restored by name", async () => {
    const { bucket, find } = await bucketWith([after(DELETED, after("junk!", saved))]);
    const found = { Bytes: 4, Status: "complete", Hidden: "deleted", VersionID: "0" };
    expect(await describeBackups(bucket, await listOriginals(bucket))).toMatchObject([
      { ...found, Volumes: [{ Name: "rows" }] },
    ]);
    await expect(find()).rejects.toThrow(/no checked backup.*--deleted/);
    expect(await find({ name })).toMatchObject(found);
  });

  test("an overwritten backup is read from its first version", async () => {
    const { find, said } = await bucketWith([after("junk!", saved)]);
    expect(await find()).toMatchObject({ Bytes: 4, VersionID: "0" });
    expect(said).toEqual([expect.stringContaining("@current")]);
    expect(await find({ name, isCurrent: true })).not.toHaveProperty("VersionID");
  });

  test("a deleted backup gets a warning only if it is newer", async () => {
    const older = await bucketWith([after(DELETED, saved), backup("a-3")]);
    const newer = await bucketWith([after(DELETED, saved), backup("a-1")]);
    await Promise.all([older.find(), newer.find()]);
    expect([older.said, newer.said]).toEqual([[], [expect.stringContaining(name)]]);
  });

  test.each([403, 500, 501])("a restore works if their list gets status %i", async (status) => {
    const { find } = await bucketWith([after(DELETED, saved), backup("a-1")], status);
    expect(await find()).toMatchObject({ Name: nameOf("a-1") });
    await expect(find({ name })).rejects.toThrow(`cannot list the versions of objects`);
  });
});
