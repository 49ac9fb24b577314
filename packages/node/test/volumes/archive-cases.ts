// Whole volumes: those that go through the Engine, and staging volumes.
import { stagingVolumeName } from "@waggle/swarm-state/internal";
import { expect } from "vitest";
import {
  collect,
  copyRequest,
  interrupted,
  MOVE,
  OTHER_MOVE,
  outcomeOf,
  overtake,
  STORE,
  type VolumeCases,
} from "./volume-node.ts";

const STAGE = stagingVolumeName(MOVE);
const FIRST = { moveId: MOVE, attempt: 1, labels: {}, replaces: false };
const SECOND = { ...FIRST, attempt: 2 };

const lastOf = async (sums: AsyncIterable<string>) => (await collect(sums)).at(-1);

export const generalCases: VolumeCases = {
  async "a missing volume cannot be read, and is not created"({ access, files, data, disk }) {
    expect(await access.inspect("db")).toBeUndefined();
    expect(await data.measure("db")).toBeUndefined();
    const reads = [
      access.read("db"),
      access.checksums("db"),
      files.pack("db"),
      files.digests("db"),
    ];
    for (const read of reads) expect(await outcomeOf(read)).toBe("not-found");
    await access.discard("db", MOVE);
    await files.leave("db", { sinceMs: 1, to: "h2" });
    await data.remove("db");
    expect(await disk.contents()).toEqual({});
  },

  async "a volume is neither replaced nor removed while a task runs on it"(node) {
    const { access, files, copies, data, disk } = node;
    await disk.write("db", "old");
    await disk.write("media", "new");
    await node.stage("db", "media");
    const task = await node.startTask("db");
    expect(await access.inspect("db")).toMatchObject({
      users: [expect.stringMatching(/^db\.1\./)],
    });
    const options = { ...FIRST, moveId: OTHER_MOVE, replaces: true };
    expect(await outcomeOf(access.write("db", access.read("media"), options))).toBe("failed");
    expect(await outcomeOf(files.swap(MOVE, { replaces: true }))).toBe("failed");
    expect(await outcomeOf(copies.setAside("db", { moveId: MOVE, as: "logs" }))).toBe("failed");
    expect(await outcomeOf(data.remove("db"))).toBe("unavailable");
    expect(await files.stateOf(MOVE)).toBe("complete");
    expect(await disk.contents()).toEqual({ db: "old", media: "new" });

    await task.terminate();
    await files.swap(MOVE, { replaces: true });
    expect(await data.measure("db")).toMatchObject({ isEmpty: false });
    await data.remove("media");
    expect(await disk.contents()).toEqual({ db: "new" });
  },

  async "an old copy rejects the tasks of its pin, until it is deleted"(node) {
    const { files, disk } = node;
    await files.leave("db", { sinceMs: 1, to: "h2" });
    await disk.write("db", "one");
    await files.leave("db", { sinceMs: 10, to: "h2" });
    await files.leave("db", { sinceMs: 10, to: "h2" });
    expect(await outcomeOf(node.tryTask("db", 10))).toBe("failed");
    await node.tryTask("db", 1);
    await disk.delete("db");
    await disk.write("db", "two");
    await node.tryTask("db", 10);
  },

  async "a node with an obstacle refuses to copy changes"({ files, copies, points, disk }) {
    disk.removeTar();
    await disk.write("db", "one");
    expect(await files.obstacle()).toBe("it has no GNU tar");
    const refusal = "unimplemented: cannot-copy-changes";
    expect(await outcomeOf(copies.inspect(STORE))).toBe(refusal);
    expect(await outcomeOf(copies.changes({ ...copyRequest(), base: "" }))).toBe(refusal);
    expect(await outcomeOf(copies.remove(STORE))).toBe(refusal);
    expect(await points.history(STORE)).toBeUndefined();
  },
};

export const writeCases: VolumeCases = {
  async "a write replaces only an earlier attempt, unless it may replace any volume"(node) {
    const { access, disk } = node;
    await disk.write("db", "one");
    await disk.write("media", "old");
    const write = (options: typeof FIRST) =>
      outcomeOf(access.write("media", access.read("db"), options));
    expect(await write(FIRST)).toBe("failed");
    expect(await lastOf(access.checksums("media"))).not.toBe(await lastOf(access.checksums("db")));
    expect(await write({ ...FIRST, replaces: true })).toBe("ok");
    expect(await lastOf(access.checksums("media"))).toBe(await lastOf(access.checksums("db")));
    expect(await access.inspect("media")).toMatchObject({ moveId: MOVE, isLocal: true, users: [] });
    await disk.write("db", "two");
    expect(await write(SECOND)).toBe("ok");
    expect(await write({ ...SECOND, replaces: true })).toBe("failed");
    expect(await disk.contents()).toEqual({ db: "two", media: "two" });
  },

  async "a failed write leaves no part of a volume"({ access, disk }) {
    await disk.write("db", disk.largeContent);
    await disk.write("media", "old");
    const options = { ...FIRST, replaces: true };
    expect(await outcomeOf(access.write("media", access.read("missing"), options))).toBe(
      "not-found",
    );
    expect((await disk.contents())["media"]).toBe("old");
    const archive = interrupted(access.read("db"));
    expect(await outcomeOf(access.write("media", archive, options))).toBe("unavailable");
    expect(await access.inspect("media")).toBeUndefined();
  },

  async "a later attempt ends a write"({ access, disk }) {
    await disk.write("db", disk.largeContent);
    await disk.write("media", "later");
    const outcomes = await overtake(
      access.read("db"),
      (archive) => access.write("logs", archive, FIRST),
      () => access.write("logs", access.read("media"), SECOND),
    );
    expect(outcomes).toEqual({ first: "failed", second: "ok" });
    expect((await disk.contents())["logs"]).toBe("later");
  },

  async "a move discards only the volume that it wrote"(node) {
    const { access, files, disk } = node;
    await disk.write("db", "one");
    for (const name of ["media", "logs", "mail"]) {
      await access.write(name, access.read("db"), FIRST);
    }
    await disk.delete("media");
    await disk.write("media", "of a user");
    await node.stage("logs", "media", 1, OTHER_MOVE);
    await files.swap(OTHER_MOVE, { replaces: true });
    for (const name of ["db", "media", "logs"]) {
      expect((await access.inspect(name))?.moveId).toBeUndefined();
      await access.discard(name, MOVE);
    }
    await access.discard("mail", OTHER_MOVE);
    expect(await access.inspect("mail")).toBeDefined();
    await access.discard("mail", MOVE);
    expect(await disk.contents()).toEqual({ db: "one", media: "of a user", logs: "of a user" });
  },

  async "a move keeps the volume that it wrote, once a task has had it"(node) {
    const { access, disk } = node;
    await disk.write("db", "one");
    await access.write("media", access.read("db"), FIRST);
    await node.tryTask("media");
    expect(await outcomeOf(access.write("media", access.read("db"), SECOND))).toBe("failed");
    expect(await outcomeOf(access.discard("media", MOVE))).toBe("failed");
    expect(await disk.contents()).toEqual({ db: "one", media: "one" });
  },
};

export const stagingCases: VolumeCases = {
  async "a staging volume changes its volume only in the swap, which can be repeated"(node) {
    const { access, files, disk } = node;
    await disk.write("db", "new");
    await disk.write("media", "old");
    expect(await files.obstacle()).toBeUndefined();
    expect(await outcomeOf(files.swap(MOVE, { replaces: true }))).toBe("failed");
    expect(await node.stage("media", "db")).toEqual([]);
    expect(await lastOf(files.digests(STAGE))).toBe(await lastOf(files.digests("db")));
    expect(await outcomeOf(files.swap(MOVE, { replaces: false }))).toBe("failed");
    expect(await files.stateOf(MOVE)).toBe("complete");
    expect(await disk.contents()).toEqual({ db: "new", media: "old" });

    await files.swap(MOVE, { replaces: true });
    expect(await disk.contents()).toEqual({ db: "new", media: "new" });
    await disk.write("media", "newer");
    await files.swap(MOVE, { replaces: false });
    expect(await outcomeOf(node.stage("media", "db", 2))).toBe("unavailable");
    expect(await files.stateOf(MOVE)).toBe("swapping");
    expect(await access.inspect(STAGE)).toMatchObject({ moveId: MOVE });

    await access.discard(STAGE, MOVE);
    expect(await files.stateOf(MOVE)).toBeUndefined();
    expect(await access.inspect(STAGE)).toBeUndefined();
    expect(await disk.contents()).toEqual({ db: "new", media: "newer" });
  },

  async "a staging volume can be filled and compared through the Engine"({ access, files, disk }) {
    await disk.write("db", "one");
    await files.stage("media", access.read("db"), FIRST);
    expect(await lastOf(access.checksums(STAGE))).toBe(await lastOf(access.checksums("db")));
  },

  async "only a later attempt replaces a staging volume"(node) {
    const { files, disk } = node;
    await disk.write("db", "one");
    await node.stage("media", "db", 2);
    await disk.write("db", "two");
    expect(await outcomeOf(node.stage("media", "db", 1))).toBe("unavailable");
    expect(await outcomeOf(node.stage("media", "db", 2))).toBe("unavailable");
    await node.stage("media", "db", 3);
    await files.swap(MOVE, { replaces: false });
    expect(await disk.contents()).toEqual({ db: "two", media: "two" });
  },

  async "an interrupted upload leaves no staging volume, not even the earlier one"(node) {
    const { access, files, disk } = node;
    await disk.write("db", "one");
    await node.stage("media", "db");
    const archive = interrupted(files.pack("db"));
    expect(await outcomeOf(files.stage("media", archive, SECOND))).toBe("unavailable");
    expect(await access.inspect(STAGE)).toBeUndefined();
    expect(await outcomeOf(files.swap(MOVE, { replaces: false }))).toBe("failed");
    await node.stage("media", "db", 2);
  },

  async "a later attempt, or a question for its state, ends an upload"(node) {
    const { files, disk } = node;
    await disk.write("db", disk.largeContent);
    await disk.write("media", "later");
    const upload = (archive: AsyncIterable<Uint8Array>) => files.stage("logs", archive, FIRST);
    const ended = { first: "unavailable", second: "ok" };
    expect(await overtake(files.pack("db"), upload, () => files.stateOf(MOVE))).toEqual(ended);
    expect(await overtake(files.pack("db"), upload, () => node.stage("logs", "media", 2))).toEqual(
      ended,
    );
    await files.swap(MOVE, { replaces: false });
    expect((await disk.contents())["logs"]).toBe("later");
  },

  async "a move that is repeated after its end does not replace its volume"(node) {
    const { access, files, copies, disk } = node;
    await disk.write("db", "one");
    await node.stage("media", "db");
    await files.swap(MOVE, { replaces: false });
    await access.discard(STAGE, MOVE);
    await disk.write("media", "newer");
    await node.stage("media", "db", 2);
    expect(await outcomeOf(files.swap(MOVE, { replaces: true }))).toBe("failed");
    await copies.setAside("media", { moveId: MOVE, as: "logs" });
    await access.discard("media", MOVE);
    expect(await disk.contents()).toEqual({ db: "one", media: "newer" });

    await disk.delete("media");
    await disk.write("media", "of a user");
    await files.swap(MOVE, { replaces: true });
    expect(await disk.contents()).toEqual({ db: "one", media: "one" });
  },

  async "setting a volume aside can be repeated, and overwrites no data"({ copies, disk }) {
    await disk.write("db", "one");
    await disk.write("media", "two");
    await disk.write("empty", "");
    const setAside = (name: string, as: string, keepsVolume = false) =>
      outcomeOf(copies.setAside(name, { moveId: MOVE, as, keepsVolume }));
    for (let round = 0; round < 2; round++) {
      expect(await setAside("db", "db-aside")).toBe("ok");
      expect(await setAside("empty", "db-aside")).toBe("ok");
      expect(await setAside("media", "media-aside", true)).toBe("ok");
    }
    expect(await setAside("media-aside", "db-aside")).toBe("failed");
    expect(await disk.contents()).toEqual({ "db-aside": "one", media: "", "media-aside": "two" });
  },
};
