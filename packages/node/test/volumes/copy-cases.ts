// Copy stores and their recovery points.
import type { CopyRequest, CopyStage, UnpackOptions } from "@waggle/swarm-state";
import { expect, vi } from "vitest";
import {
  collect,
  copyRequest,
  idOf,
  ignoreProgress,
  interrupted,
  MOVE,
  OTHER_MOVE,
  OTHER_STORE,
  outcomeOf,
  overtake,
  STORE,
  type VolumeCases,
  type VolumeNode,
} from "./volume-node.ts";

const HOUR_MS = 3_600_000;
const DB_STAGE = { name: "db", moveId: MOVE, attempt: 1 };

function unpack({ copies }: VolumeNode, stages: CopyStage[], options?: UnpackOptions) {
  return outcomeOf(copies.unpack(STORE, stages, ignoreProgress, options));
}

function receive({ copies }: VolumeNode, changes: AsyncIterable<Uint8Array>) {
  return copies.receive(copyRequest(), changes, ignoreProgress);
}

/** Reads the changes of the volume `db` once, for any number of receivers. */
async function recordChanges({ copies }: VolumeNode, base: string) {
  const parts = await collect(copies.changes({ ...copyRequest(), base }));
  return async function* replay(): AsyncGenerator<Uint8Array> {
    yield* await Promise.resolve(parts);
  };
}

async function pointsIn({ points }: VolumeNode, storeId = STORE) {
  return (await points.history(storeId))?.points ?? [];
}

export const storeCases: VolumeCases = {
  async "a missing store has no copy, and is not created"(node) {
    const { copies, points, disk } = node;
    expect(await copies.inspect(STORE)).toBeUndefined();
    expect(await points.history(STORE)).toBeUndefined();
    expect(await unpack(node, [DB_STAGE])).toBe("not-found");
    expect(await outcomeOf(points.sendStore(STORE))).toBe("not-found");
    const point = { storeId: STORE, pointId: "00000000", name: "db" };
    expect(await outcomeOf(points.read(point))).toBe("not-found");
    await points.check(STORE, ignoreProgress);
    await copies.remove(STORE);
    expect(await disk.reportedStores()).toEqual([]);
  },

  async "a failed first copy leaves a store without a copy, until it is removed"(node) {
    const { copies, points, disk } = node;
    expect(await outcomeOf(node.copy())).toBe("not-found");
    expect(await disk.reportedStores()).toEqual([STORE]);
    expect(await copies.inspect(STORE)).toBeUndefined();
    expect(await outcomeOf(points.sendStore(STORE))).toBe("not-found");
    await copies.remove(STORE);
    expect(await disk.reportedStores()).toEqual([]);
  },

  async "a store takes all changes or none, and only those for its copy"(node) {
    const { copies, disk } = node;
    await disk.write("db", "one");
    expect(await node.copy()).toMatchObject({ bytes: 3, pauseMs: 0, volumes: [{ name: "db" }] });
    const first = (await copies.inspect(STORE))!;
    expect(first).toMatchObject({ names: ["db"], damage: undefined });
    await disk.write("db", disk.largeContent);
    const changes = await recordChanges(node, first.base);

    expect(await outcomeOf(receive(node, interrupted(changes())))).toBe("unavailable");
    const inspect = async () => expect(await copies.inspect(STORE)).toEqual(first);
    const outcomes = await overtake(changes(), (stream) => receive(node, stream), inspect);
    expect(outcomes).toEqual({ first: "unavailable", second: "ok" });

    await receive(node, changes());
    expect(await outcomeOf(receive(node, changes()))).toBe("unavailable");
    await node.restore(STORE, "db", "media");
    await copies.remove(STORE);
    expect((await disk.contents())["media"] === disk.largeContent).toBe(true);
  },

  async "a volume that was created again does not overwrite its copy"(node) {
    const { files, copies, disk } = node;
    await disk.write("db", "one");
    const { volumes: known } = await node.copy();
    // The steps of a restore keep the volume.
    await node.stage("db", "db");
    await copies.setAside("db", { moveId: MOVE, as: "media", keepsVolume: true });
    await files.swap(MOVE, { replaces: true });
    expect((await node.copy({ known })).volumes).toEqual(known);

    await disk.delete("db");
    await disk.write("db", "two");
    expect(await outcomeOf(node.copy())).toBe("not-found");
    expect(await outcomeOf(node.copy({ storeId: OTHER_STORE, known }))).toBe("not-found");
    expect((await node.copy({ restored: ["db"] })).volumes).not.toEqual(known);
  },

  async "a store stages all volumes or none, and leaves a swapped one alone"(node) {
    const { files, disk } = node;
    await disk.write("db", "one");
    await disk.write("media", "two");
    const { volumes } = await node.copy({ names: ["media", "db"], isTemporary: true });
    expect(volumes.map(({ name }) => name)).toEqual(["db", "media"]);
    expect(volumes[0]?.identity).not.toBe(volumes[1]?.identity);
    expect(await disk.reportedStores()).toEqual([]);
    const mediaStage = { name: "media", into: { name: "logs" }, moveId: OTHER_MOVE, attempt: 1 };
    expect(await unpack(node, [DB_STAGE, { ...mediaStage, name: "missing" }])).toBe("not-found");
    expect(await files.stateOf(MOVE)).toBeUndefined();

    expect(await unpack(node, [DB_STAGE, mediaStage])).toBe("ok");
    await disk.write("db", "newer");
    await files.swap(MOVE, { replaces: true });
    const again = [DB_STAGE, mediaStage].map((stage) => ({ ...stage, attempt: 2 }));
    expect(await unpack(node, again)).toBe("ok");
    expect(await files.stateOf(MOVE)).toBe("swapping");
    await files.swap(OTHER_MOVE, { replaces: false });
    expect(await disk.contents()).toEqual({ db: "one", media: "two", logs: "two" });
  },

  async "a store without points shares its files with the volume that it brought"(node) {
    const { copies, disk } = node;
    await disk.write("db", "one");
    await disk.write("media", "two");
    await node.copy({ names: ["db", "media"] });
    await disk.delete("db");
    await node.restore(STORE, "db", "db");
    await disk.delete("db");
    expect(await copies.inspect(STORE)).toMatchObject({ base: "", damage: undefined });

    await disk.delete("media");
    await node.restore(STORE, "media", "media");
    await disk.write("media", "written by a task");
    expect((await copies.inspect(STORE))?.damage).toBeDefined();
    expect(await unpack(node, [DB_STAGE])).toBe("unavailable: damaged");
  },

  async "a damaged copy is unpacked only on request, and the next copy repairs it"(node) {
    const { files, copies, disk } = node;
    await disk.write("db", "one");
    await node.copy();
    await disk.damage(STORE);
    expect(await unpack(node, [DB_STAGE], { check: "all" })).toBe("unavailable: damaged");
    expect(await copies.inspect(STORE)).toMatchObject({
      base: "",
      damage: expect.any(String) as string,
    });
    expect(await unpack(node, [{ ...DB_STAGE, into: { name: "media" } }], { check: "none" })).toBe(
      "ok",
    );
    await files.swap(MOVE, { replaces: false });
    await node.copy({ isThorough: true });
    await node.restore(STORE, "db", "logs");
    expect(await disk.contents()).toEqual({
      db: "one",
      media: expect.stringContaining("?") as string,
      logs: "one",
    });
  },

  async "a copy waits at each barrier, and shows the instant of its pause"(node) {
    const { copies, disk } = node;
    await disk.write("db", "one");
    await node.startTask("db");
    const copy = { storeId: STORE, moment: idOf("moment") };
    const arrived = copies.advance({ ...copy, until: "sent" });
    const result = node.copy({ ...copy, mustPause: true });
    await arrived;
    await copies.advance({ ...copy, pass: "sent", until: "ready" });
    await disk.write("db", "before the pause");
    await copies.advance({ ...copy, pass: "ready", until: "paused" });
    expect(await pointsIn(node)).toEqual([]);
    await copies.advance({ ...copy, pass: "paused" });
    expect((await result).pauseMs).toBeGreaterThan(0);
    expect(await pointsIn(node)).toMatchObject([{ moment: copy.moment, bytes: 16 }]);
  },
};

export const pointCases: VolumeCases = {
  async "earlier copies stay as points, also after a task has got the latest"(node) {
    const { points, disk } = node;
    const copy = async (content: string, changes: Partial<CopyRequest>) => {
      await disk.write("db", content);
      await node.copy({ keepMs: 24 * HOUR_MS, ...changes });
    };
    await copy("one", { nowMs: HOUR_MS, name: "first" });
    await copy("second", { nowMs: 2 * HOUR_MS });
    await node.restore(STORE, "db", "media");
    await disk.write("media", "written by a task");
    const kept = await pointsIn(node);
    expect(kept).toMatchObject([
      { name: "first", bytes: 3, damage: undefined },
      { name: undefined, bytes: 6, damage: undefined },
    ]);
    expect(kept.map(({ atMs }) => Math.floor(atMs / HOUR_MS))).toEqual([1, 2]);
    const point = { storeId: STORE, pointId: kept[0]!.id, name: "db" };
    await node.copyPoint(STORE, point.pointId, "db");
    await node.restore(MOVE, "db", "logs");
    expect((await disk.contents())["logs"]).toBe("one");

    await copy("third", { nowMs: 3 * HOUR_MS, keepMs: undefined });
    expect(await pointsIn(node)).toMatchObject([{ bytes: 5 }]);
    expect(await outcomeOf(points.read(point))).toBe("not-found");
  },

  async "the read of a point blocks changes of its store, and gives way to a failover"(node) {
    const { copies, points, disk } = node;
    await disk.write("db", disk.largeContent);
    await node.copy();
    const [{ id: pointId } = { id: "" }] = await pointsIn(node);
    const read = points.read({ storeId: STORE, pointId, name: "db" })[Symbol.asyncIterator]();
    await read.next();
    const refusal = "unavailable: store-is-read";
    expect(await outcomeOf(node.copy())).toBe(refusal);
    expect(await outcomeOf(copies.inspect(STORE))).toBe(refusal);
    expect(await outcomeOf(copies.remove(STORE))).toBe(refusal);
    expect(await outcomeOf(points.check(STORE, ignoreProgress))).toBe(refusal);
    expect(await pointsIn(node)).toHaveLength(1);
    expect(await unpack(node, [DB_STAGE])).toBe("ok");
    expect(await outcomeOf({ [Symbol.asyncIterator]: () => read })).toBe("unavailable");
  },

  async "a damaged point cannot be read, and a check records the damage"(node) {
    const { points, disk } = node;
    await disk.write("db", "one");
    await node.copy();
    await disk.damage(STORE);
    const [{ id: pointId } = { id: "" }] = await pointsIn(node);
    const read = points.read({ storeId: STORE, pointId, name: "db" });
    expect(await outcomeOf(read)).toBe("failed: damaged");
    expect(await pointsIn(node)).toMatchObject([{ damage: undefined }]);
    expect(await outcomeOf(points.check(STORE, ignoreProgress))).toBe("unavailable: damaged");
    expect((await pointsIn(node))[0]?.damage).toBeDefined();
    await points.check(STORE, ignoreProgress);
  },

  async "a store arrives with all its points or not at all, and replaces no other"(node) {
    const { points, disk } = node;
    for (const content of ["one", "second"]) {
      await disk.write("db", content);
      await node.copy({ keepMs: HOUR_MS });
    }
    const send = (data: AsyncIterable<Uint8Array>) =>
      outcomeOf(points.receiveStore({ storeId: OTHER_STORE, names: ["db"] }, data, ignoreProgress));
    expect(await send(interrupted(points.sendStore(STORE)))).toBe("unavailable");
    expect(await points.history(OTHER_STORE)).toBeUndefined();
    expect(await disk.reportedStores()).toEqual([OTHER_STORE, STORE]);
    expect(await send(points.sendStore(STORE))).toBe("ok");
    expect(await points.history(OTHER_STORE)).toEqual(await points.history(STORE));
    expect(await send(points.sendStore(STORE))).toBe("failed");
  },
};

const HOLD = { storeId: STORE, holdId: idOf("hold") };

export const holdCases: VolumeCases = {
  async "a held copy keeps its instant, blocks no copy, and gives way to a failover"(node) {
    const { points, files, disk } = node;
    await disk.write("db", disk.largeContent);
    await node.copy();
    const hold = await points.holdCopy(HOLD, ignoreProgress);
    expect(await pointsIn(node)).toMatchObject([{ atMs: hold.atMs }]);
    const pack = () => points.packHeld({ ...HOLD, name: "db" }, ignoreProgress);
    const stalled = pack()[Symbol.asyncIterator]();
    await stalled.next();

    await disk.write("db", "two");
    await node.copy();
    await files.stage("saved", pack(), { moveId: OTHER_MOVE, attempt: 1, labels: {} });
    await files.swap(OTHER_MOVE, { replaces: false });
    await node.restore(STORE, "db", "rescued");
    expect(await disk.contents()).toEqual({ db: "two", saved: disk.largeContent, rescued: "two" });
    expect(await outcomeOf({ [Symbol.asyncIterator]: () => stalled })).toBe("unavailable");
    await hold.release();
  },

  async "a damaged copy is not packed, and cannot be held again"(node) {
    const { points, disk } = node;
    await disk.write("db", "one");
    await node.copy();
    await disk.damage(STORE);
    const hold = await points.holdCopy(HOLD, ignoreProgress);
    const pack = points.packHeld({ ...HOLD, name: "db" }, ignoreProgress);
    expect(await outcomeOf(pack)).toBe("unavailable: damaged");
    await hold.release();
    expect(await outcomeOf(points.holdCopy(HOLD, ignoreProgress))).toBe("unavailable: damaged");
  },

  async "a temporary copy and its stage last as long as their hold"(node) {
    const { points, copies, files, access, disk } = node;
    await disk.write("db", "one");
    const request = { storeId: STORE, moveIds: [MOVE] };
    const tooLarge = points.holdTemporary({ ...request, bytes: 1e15 }, ignoreProgress);
    expect(await outcomeOf(tooLarge)).toBe("failed: disk-full");
    expect((await points.space())?.freeBytes).toBeGreaterThan(0);

    const hold = await points.holdTemporary({ ...request, bytes: 3 }, ignoreProgress);
    await node.copy({ isTemporary: true });
    await unpack(node, [DB_STAGE]);
    const later = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 48 * HOUR_MS);
    await access.inspect("db").finally(() => later.mockRestore());
    expect(await points.space()).toBeUndefined();
    expect(await files.stateOf(MOVE)).toBe("complete");
    expect(await copies.inspect(STORE)).toBeDefined();
    await hold.release();
    expect([await files.stateOf(MOVE), await copies.inspect(STORE)]).toEqual([
      undefined,
      undefined,
    ]);
  },
};
