import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DeltaChain } from "../../../src/docker/copies/points/delta-chain.ts";
import { changesOfPoint } from "../../../src/docker/copies/points/rewind.ts";
import { encodeWireRecords, decodeWireRecords } from "../../../src/docker/copies/records.ts";
import { CopyStore } from "../../../src/docker/copies/copy-store.ts";
import { unpackStore } from "../../../src/docker/copies/unpack.ts";
import { run } from "../../support/file-kinds.ts";
import { testFolder } from "../../support/folder.ts";

/** The volumes of two Engines, as that release left them. `e2` has the points of `shop_data`. */
const ARCHIVE = join(import.meta.dirname, "../../fixtures/volumes-4f4a008.tgz");
const STORE = "e2/waggle-copy-2nafkq9lt9saffmp9g9sttipo/store-1";
const LISTINGS = JSON.parse(
  readFileSync(join(import.meta.dirname, "../../fixtures/volumes-4f4a008.json"), "utf8"),
) as Record<string, string[]>;
/** Prints the lines of a listing, except those on holes and extended attributes. */
const LIST = String.raw`{
  stat -c '. %a %u:%g' .
  find . -mindepth 1 -printf '%p %y %m %U:%G %Ts %l\n'
  find . -type f -links +1 -printf '%p has %n names\n'
  find . -type f -exec sha256sum {} +
} | cat -v`;

const ignoreProgress = (): void => undefined;

// Only a new copy makes points expire, so the date does not matter here.
test.each(["before-revision-2", "before-revision-3"])(
  "the point %s of 4f4a008 gives its files",
  { tags: ["root"] },
  async (point) => {
    const root = await testFolder();
    run(root, "tar", "-xzf", ARCHIVE, "--xattrs", "--xattrs-include=*", "--numeric-owner");
    const [source, name] = [join(root, STORE), "shop_data"];
    const store = await CopyStore.open(source, ignoreProgress);
    await store.verify((await store.inspect())!.summary);
    const { points } = (await new DeltaChain(source).history())!;
    expect(points).toHaveLength(4);

    const pointId = points.find((each) => each.name === point)!.id;
    const changes = decodeWireRecords(
      encodeWireRecords(changesOfPoint(source, { pointId, name }, ignoreProgress)),
    );
    const target = await CopyStore.open(join(root, "target"), ignoreProgress);
    await target.receive(changes, { isTemporary: true, isThorough: true });
    const [stage] = await unpackStore(
      target,
      [{ name, moveId: "restore", attempt: 1 }],
      ignoreProgress,
    );
    // The store has further links to the files.
    run(root, "sh", "-ec", 'mv "$0" restored; rm -r target', stage!.folder);
    const listing = run(join(root, "restored"), "sh", "-c", LIST).trimEnd().split("\n");
    expect(listing.sort()).toEqual(
      LISTINGS[point]!.filter((line) => !/has holes|^user\./.test(line)).sort(),
    );
  },
);
