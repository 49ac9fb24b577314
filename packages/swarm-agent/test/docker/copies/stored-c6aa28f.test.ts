import { closeSync, readdirSync, readFileSync } from "node:fs";
import { realpath } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, test } from "vitest";
import { CopyStore } from "../../../src/docker/copies/copy-store.ts";
import { DeltaChain } from "../../../src/docker/copies/points/delta-chain.ts";
import { changesOfPoint } from "../../../src/docker/copies/points/rewind.ts";
import { decodeWireRecords, encodeWireRecords } from "../../../src/docker/copies/records.ts";
import { type SourceContainers, streamChanges } from "../../../src/docker/copies/sender.ts";
import { unpackStore } from "../../../src/docker/copies/unpack.ts";
import { describeFolder } from "../../support/copies.ts";
import { run } from "../../support/file-kinds.ts";
import { testFolder } from "../../support/folder.ts";

/** The volumes of two Engines, as 0.30.0 left them. `e3` has the copy stores. */
const FIXTURE = join(import.meta.dirname, "../../fixtures/volumes-c6aa28f");
/** The lines of a listing, by volume and state. */
const LISTINGS = JSON.parse(readFileSync(`${FIXTURE}.json`, "utf8")) as Record<
  string,
  Record<string, string[]>
>;
/** Prints the lines of a listing, except those on extended attributes. */
const LIST = String.raw`{
  stat -c '. %a %u:%g' .
  find . -mindepth 1 -printf '%p %y %m %U:%G %Ts %l\n'
  find . -type f -links +1 -printf '%p has %n names\n'
  find . -type f -exec sha256sum {} +
} | cat -v`;

const ignoreProgress = (): void => undefined;
const storeIn = (root: string, volume: string): string => join(root, "e3", volume, "_data/store-1");

async function unpackEngines(): Promise<string> {
  const root = await testFolder();
  run(root, "tar", "-xzf", `${FIXTURE}.tgz`, "--xattrs", "--xattrs-include=*", "--numeric-owner");
  return root;
}

// Only a new copy makes points expire, so the date does not matter here.
describe("the copy stores of c6aa28f", { tags: ["root"] }, () => {
  test("are all intact: the current ones, the earlier ones, and that of a cancelled move", async () => {
    const root = await unpackEngines();
    const volumes = readdirSync(join(root, "e3")).filter((name) => name.startsWith("waggle-copy-"));
    expect(volumes).toHaveLength(7);
    for (const volume of volumes) {
      const store = await CopyStore.open(storeIn(root, volume), ignoreProgress);
      const { summary, damage } = (await store.inspect())!;
      expect(damage).toBeUndefined();
      await store.verify(summary);
    }
  });

  test("continue from the index that their sender has", async () => {
    const root = await realpath(await unpackEngines());
    const [name, storeVolume] = ["shop_data", "waggle-copy-5eh04lrp40vy3zwzz6b0lulsb"];
    const folder = join(root, "e2", name, "_data");
    const store = await CopyStore.open(storeIn(root, storeVolume), ignoreProgress);
    const { base } = (await store.inspect())!;
    const identity = readFileSync(join(root, "e2", name, "waggle-identity"), "utf8");
    const request = {
      volumes: [{ name, folder, identity, labels: {} }],
      workFolder: join(root, "e2", name, storeVolume),
      watch: { queues: new Int32Array(2) },
      base,
      maxPauseMs: 0,
      isThorough: false,
    };
    const containers = { list: () => Promise.resolve(new Map()) } as unknown as SourceContainers;
    const records = await Array.fromAsync(
      decodeWireRecords(encodeWireRecords(streamChanges(request, containers, ignoreProgress))),
      (record) => ("data" in record ? { ...record, data: Buffer.from(record.data) } : record),
    );
    for (const fd of request.watch.queues) if (fd !== 0) closeSync(fd);
    expect(records[0]).toMatchObject({ type: "head", base });
    expect(readdirSync(request.workFolder)).toEqual(["index-1"]);

    await store.receive(Readable.from(records), { isTemporary: false, isThorough: true });
    const [stage] = await unpackStore(store, [{ name, moveId: "m", attempt: 1 }], ignoreProgress);
    run(root, "sh", "-ec", 'mv "$0" restored; rm -r e3', stage!.folder);
    expect(describeFolder(join(root, "restored"))).toBe(describeFolder(folder));
  });

  test.each([
    ["shop_data", "before-revision-2", "a2lcoaze7ydgn3or0gk2wwka2", "before-failover"],
    ["shop_data", "before-revision-3", "5eh04lrp40vy3zwzz6b0lulsb", "before-revision-3"],
    ["shop_data", "before-revision-4", "5eh04lrp40vy3zwzz6b0lulsb", "before-revision-4"],
    ["shop_uploads", "before-revision-3", "36bwjkqv7imofz1aim4vetman", "before-revision-3"],
    ["shop_uploads", "before-revision-4", "36bwjkqv7imofz1aim4vetman", "before-revision-4"],
  ])("give the files of %s at the point %s", async (name, point, storeId, state) => {
    const root = await unpackEngines();
    const source = storeIn(root, `waggle-copy-${storeId}`);
    const { points } = (await new DeltaChain(source).history())!;
    const pointId = points.find((each) => each.name === point)!.id;
    const changes = decodeWireRecords(
      encodeWireRecords(changesOfPoint(source, { pointId, name }, ignoreProgress)),
    );
    const target = await CopyStore.open(join(root, "target"), ignoreProgress);
    await target.receive(changes, { isTemporary: true, isThorough: true });
    const moves = [{ name, moveId: "restore", attempt: 1 }];
    const [stage] = await unpackStore(target, moves, ignoreProgress);
    // The store has further links to the files.
    run(root, "sh", "-ec", 'mv "$0" restored; rm -r target', stage!.folder);
    const listing = run(join(root, "restored"), "sh", "-c", LIST).split("\n").filter(Boolean);
    expect(listing.sort()).toEqual(
      LISTINGS[name]![state]!.filter((line) => !line.startsWith("user.")).sort(),
    );
  });
});
