// @module-tag root
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { changesOfPoint } from "../../src/docker/copies/points/rewind.ts";
import type { CopyRecord } from "../../src/docker/copies/records.ts";
import { CopyStore } from "../../src/docker/copies/copy-store.ts";
import { type CopyOptions, openCopies } from "../support/copies.ts";
import { failEachOperation, FaultyDisk } from "../support/disk-faults.ts";

const HOUR_MS = 3_600_000;
const KEEP = { keepMs: 100 * HOUR_MS, isRunning: false };
const SLOW = { timeout: 240_000 };
const ignoreProgress = (): void => undefined;

const COMMIT = /^rename store\/incoming store\/complete$/;
const CONTENTS = /^(write|rename \S+) store\/data\//;
const NEW_MANIFEST = /^rename \S+ store\/manifest$/;
const MERGE = /^rename store\/points\/merged \S+$/;
const COPY_RULES = [
  { synced: /^write store\/(incoming|points)\//, before: COMMIT },
  { synced: COMMIT, before: CONTENTS },
  { synced: CONTENTS, before: NEW_MANIFEST },
  { synced: NEW_MANIFEST, before: /^remove store\/complete$|^end/ },
];
const THINNING_RULES = [
  { synced: /^write store\/points\/merged/, before: MERGE },
  { synced: MERGE, before: /^remove store\/points\/\w{32}/ },
];

async function setup() {
  const copies = await openCopies();
  const { root, store, sh } = copies;
  const write = (text: string) => writeFileSync(join(copies.a, "db"), text);
  const copy = (text: string, options: CopyOptions) => {
    write(text);
    return new FaultyDisk(root).run(() => copies.copy(options));
  };
  /**
   * Makes a copy, and returns a function that lets the store receive it again, unless it has it.
   */
  async function record(text: string, options: CopyOptions) {
    const changes: CopyRecord[] = [];
    const onRecord = (change: CopyRecord) =>
      changes.push(
        change.type === "blocks" ? { ...change, data: Buffer.from(change.data) } : change,
      );
    await copy(text, { ...options, onRecord });
    const latestId = async () => (await copies.points()).at(-1)!.id;
    const id = await latestId();
    return async () => {
      const opened = await CopyStore.open(store, ignoreProgress);
      if ((await latestId()) === id) return;
      await opened.receive(Readable.from(changes), {
        ...options,
        isTemporary: false,
        isThorough: false,
      });
    };
  }
  /** The text of each point. Reading a point verifies its digests. */
  async function readPoints() {
    await CopyStore.open(store, ignoreProgress);
    const texts: string[] = [];
    for (const { id: pointId } of await copies.points()) {
      for await (const change of changesOfPoint(store, { pointId, name: "a" }, ignoreProgress)) {
        if (change.type === "blocks") texts.push(change.data.toString().replaceAll("\0", ""));
      }
    }
    return texts.join();
  }
  /** Returns a function that brings these folders back. Hard links between them stay. */
  function save(folders: string) {
    sh(`mkdir saved; cp -a ${folders} saved`);
    return () => sh(`rm -rf ${folders}; cp -a saved/* .`);
  }
  return { ...copies, copyAgain: copies.copy, write, copy, record, readPoints, save };
}

test.for(["changes", "everything"])(
  "a store that receives %s and thins its points loses none to a fault",
  SLOW,
  async (sent) => {
    const { root, sh, copy, record, readPoints, save } = await setup();
    await copy("one", { ...KEEP, nowMs: 0 });
    await copy("two", { ...KEEP, nowMs: HOUR_MS / 2 });
    const reset = save("store");
    sh(sent === "changes" ? "echo new >b/new" : "rm -r work");
    const work = await record("three", { ...KEEP, nowMs: 5 * HOUR_MS });
    expect(await readPoints()).toBe("one,three");
    await failEachOperation({
      root,
      reset,
      work,
      // Both kinds of copies read their points in the same way.
      only: sent === "changes" ? /./ : /^(?!read store\/points)/,
      rules: [...COPY_RULES, ...THINNING_RULES],
      afterFailure: async () => expect(await readPoints()).toMatch(/^one,two(,three)?$/),
      afterSuccess: async () => expect(await readPoints()).toMatch(/^one,(two,)?three$/),
    });
  },
);

test("a committed copy is applied whole after a crash, whatever fails", SLOW, async () => {
  const { root, store, write, copy, copyAgain, readPoints, save } = await setup();
  await copy("one", KEEP);
  write("two");
  const crashed = new FaultyDisk(root).run(
    () => copyAgain(KEEP),
    (operation) => NEW_MANIFEST.test(operation),
  );
  await expect(crashed).rejects.toThrow("EIO");
  await failEachOperation({
    root,
    reset: save("store"),
    work: () => CopyStore.open(store, ignoreProgress),
    rules: COPY_RULES.slice(2),
    afterSuccess: async () => expect(await readPoints()).toBe("one,two"),
  });
});

test("a fault of the sender never gives a wrong copy", SLOW, async () => {
  const { root, write, copy, copyAgain, readPoints, save } = await setup();
  await copy("one", {});
  const restore = save("store work");
  await failEachOperation({
    root,
    only: /^\w+ (a|work)\b/,
    reset: () => {
      restore();
      write("two");
    },
    work: () => copyAgain({ isRunning: false }),
    rules: [],
    afterFailure: async () => expect(await readPoints()).toBe("one"),
    afterSuccess: async () => expect(await readPoints()).toBe("two"),
  });
});

test("no fault lets a copy write into the files of an unpacked volume", SLOW, async () => {
  const { root, write, copy, copyAgain, unpack, inspect, save } = await setup();
  await copy("one", {});
  write("two");
  await failEachOperation({
    root,
    reset: save("store"),
    work: () => unpack(),
    only: /^\w+ store(\/|$)/,
    rules: [
      { synced: /^write store\/note/, before: /^rename store\/note/ },
      { synced: /^rename store\/note/, before: /^tar / },
    ],
    afterSuccess: async () => expect((await inspect())?.base).toBe(""),
  });
  const copying = new FaultyDisk(root).run(
    copyAgain,
    (operation) => operation === "read store/note",
  );
  await expect(copying).rejects.toThrow("EIO");
  await copy("two", {});
  expect(readFileSync(join(root, "store-move/a/db"), "utf8")).toBe("one");
});

test("a copy succeeds although thinning fails, and reports that", async () => {
  const { root, copy, copyAgain } = await setup();
  for (const nowMs of [0, HOUR_MS / 2]) await copy("one", { ...KEEP, nowMs });
  const { thinningError } = await new FaultyDisk(root).run(
    () => copyAgain({ ...KEEP, nowMs: 5 * HOUR_MS }),
    (operation) => MERGE.test(operation),
  );
  expect(thinningError).toContain("EIO");
});

test("both ends flush early: the sender before it reads or pauses, and the store before it measures its disk", async () => {
  const { root, write, copyAgain } = await setup();
  let writes = 0;
  write("0");
  const disk = new FaultyDisk(root);
  await disk.run(() =>
    copyAgain({
      onRecord: () =>
        disk.trace.includes("pause") || disk.unobserved(() => write("x".repeat(++writes))),
      onPause: () => disk.trace.push("pause"),
    }),
  );
  const steps = (pattern: RegExp) => disk.trace.filter((each) => pattern.test(each)).join();
  expect(steps(/^(syncfs a|read a\/db|pause)$/)).toMatch(/^syncfs a,read.*syncfs a,pause/);
  // The first read opens the folder for the sync.
  expect(steps(/^(syncfs|read) store$/)).toMatch(/^read store,syncfs store,read store/);
});
