import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { CopyStore } from "../../../src/docker/copies/copy-store.ts";
import { DeltaChain } from "../../../src/docker/copies/points/delta-chain.ts";
import { changesOfPoint } from "../../../src/docker/copies/points/rewind.ts";
import { decodeWireRecords, encodeWireRecords } from "../../../src/docker/copies/records.ts";
import { unpackStore } from "../../../src/docker/copies/unpack.ts";
import { run } from "../../support/file-kinds.ts";
import { testFolder } from "../../support/folder.ts";

/** The volumes of two Engines, as that release left them. `e2` has the points of `shop_data`. */
const ARCHIVE = join(import.meta.dirname, "../../fixtures/volumes-9127566.tgz");
const STORE = "e2/waggle-copy-5jcw09a6vvf0w9h8fhgnoolb8/store-1";

const ignoreProgress = (): void => undefined;

// Only a new copy makes points expire, so the date does not matter here.
test("a point of 9127566 gives its files", { tags: ["root"] }, async () => {
  const root = await testFolder();
  run(root, "tar", "-xzf", ARCHIVE, "--xattrs", "--xattrs-include=*", "--numeric-owner");
  const [source, name] = [join(root, STORE), "shop_data"];
  const store = await CopyStore.open(source, ignoreProgress);
  await store.verify((await store.inspect())!.summary);
  const { points } = (await new DeltaChain(source).history())!;

  const pointId = points.find((point) => point.name === "before-revision-2")!.id;
  const changes = decodeWireRecords(
    encodeWireRecords(changesOfPoint(source, { pointId, name }, ignoreProgress)),
  );
  const target = await CopyStore.open(join(root, "target"), ignoreProgress);
  await target.receive(changes, { isTemporary: true, isThorough: true });
  const moves = [{ name, moveId: "restore", attempt: 1 }];
  const [stage] = await unpackStore(target, moves, ignoreProgress);
  expect(readFileSync(join(stage!.folder, "orders"), "utf8")).toBe("1 jar of honey\n");
});
