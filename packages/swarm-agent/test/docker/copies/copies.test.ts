import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { readBlockHashes } from "../../../src/docker/copies/blocks.ts";
import { writeRecords } from "../../../src/docker/copies/records.ts";
import { openCopies } from "../../support/copies.ts";
import { ATTRIBUTES, FILL, run, SHOW } from "../../support/file-kinds.ts";
import { testFolder } from "../../support/folder.ts";

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => void vi.restoreAllMocks());

/** Makes all files count as old, as they do after two seconds. */
function age(): void {
  const now = Date.now.bind(Date);
  vi.spyOn(Date, "now").mockImplementation(() => now() + 5_000);
}

const patch = (file: string, at: number) =>
  `printf changed | dd of=${file} bs=1 seek=${at} conv=notrunc status=none`;

describe("a copy of changes", { tags: ["root", "python3"] }, () => {
  test("keeps every kind of file and its attributes, also when only those change", async () => {
    const { a, copy, unpack, sh } = await openCopies();
    run(a, "sh", "-ec", FILL, ATTRIBUTES, "200M");
    await copy();
    sh(`cd a; python3 -c 'import os; os.removexattr("orders", "user.a=b"); os.setxattr("sparse", "user.b", b"2")'
      mknod disk b 259 70000; chmod 1777 uploads; mv uploads/plain plain`);
    expect((await copy({ isThorough: true })).blockBytes).toBe(0);
    const out = await unpack();
    sh("rm -r store");
    expect(run(join(out, "a"), "python3", "-c", SHOW)).toBe(run(a, "python3", "-c", SHOW));
  });

  test("sends only changed blocks, also of a file that was renamed or replaced", async () => {
    const { copy, sh, describe, stored } = await openCopies();
    sh("head -c 3000000 /dev/urandom >a/db; head -c 3000000 /dev/urandom >b/log");
    expect((await copy()).blockBytes).toBe(6_000_000);
    sh(`${patch("a/db", 2_000_000)}; mv b/log b/log.1; echo new >b/log`);
    expect((await copy()).blockBytes).toBe(8_192 + 4);
    sh(`cp a/db a/tmp; ${patch("a/tmp", 5)}; mv a/tmp a/db`);
    expect((await copy()).blockBytes).toBe(8_192);
    expect(await stored()).toBe(describe());
  });

  test("needs no pause if nothing changes meanwhile, or no container runs", async () => {
    const { copy, sh } = await openCopies();
    sh("echo 1 >a/one");
    expect(await copy({ isRunning: false })).toMatchObject({ pauses: 0 });
    age();
    expect(await copy()).toMatchObject({ pauses: 0 });
    expect(await copy()).toMatchObject({ pauses: 0, entries: 0 });
  });

  test("notices a write through mmap to a page that was dirty already", async () => {
    const { a, copy, sh, describe, stored } = await openCopies();
    sh("head -c 9000 /dev/zero >a/mapped");
    const program = `
import mmap, os, sys
pages = mmap.mmap(os.open("mapped", os.O_RDWR), 0)
for line in sys.stdin: pages[0] = int(line); print(flush=True)`;
    const writer = spawn("python3", ["-c", program], { cwd: a });
    onTestFinished(() => void writer.kill());
    age();
    for (const value of [1, 2, 3]) {
      writer.stdin.write(`${value}\n`);
      await once(writer.stdout, "data");
      await copy();
      expect(await stored()).toBe(describe());
    }
  });

  test("reads nothing outside when a folder becomes a link during the copy", async () => {
    const { copy, sh, store, describe, stored } = await openCopies();
    const outside = await testFolder();
    sh(`echo secret >${outside}/file; mkdir b/sub; echo 1 >b/sub/file; cd a; touch $(seq 1100)`);
    let isSwapped = false;
    await copy({
      onRecord: (change) => {
        if (change.type === "blocks") expect(change.data.toString()).not.toContain("secret");
        if (change.type === "entry" && !isSwapped) sh(`rm -r b/sub; ln -s ${outside} b/sub`);
        isSwapped ||= change.type === "entry";
      },
    });
    expect(await stored(store)).toBe(describe());
  });

  test("keeps the last copy if the pause is too short, or the volume is another one", async () => {
    const { copy, sh, describe, stored } = await openCopies();
    sh("echo 1 >a/one");
    await copy();
    const first = describe();
    sh("echo 2 >a/one");
    const onRecord = () => sh("date +%N >a/one");
    await expect(copy({ onRecord, isLate: true })).rejects.toThrow(/pause of 60 s.*XFS/);
    await expect(copy({ onRecord, maxPauseMs: 0 })).rejects.toThrow("without a pause");
    await expect(copy({ identity: "other" })).rejects.toThrow("created again");
    expect(await stored()).toBe(first);
  });

  test("a copy that is not of one instant can be continued, but not unpacked", async () => {
    const { copy, sh, unpack, describe, stored } = await openCopies();
    await copy({ onRecord: () => sh("date +%N >a/one"), maxPauseMs: 0, isTemporary: true });
    await expect(unpack()).rejects.toThrow("changed while they were copied");
    await copy({ isRunning: false, maxPauseMs: 0, isTemporary: true });
    expect(await stored()).toBe(describe());
  });

  test.each([
    ["deleted", "rm store/data/*"],
    ["overwritten", `sleep 0.1; ${patch("store/data/1", 0)}`],
    ["without the end of its list", "truncate -s -3 store/manifest; rm store/index"],
    ["rotten", `${patch("store/data/1", 0)}; touch -d @9 store/data/1`],
  ])("a store that is %s is not unpacked, and is sent again", async (_title, script) => {
    const { copy, sh, inspect, unpack, describe, stored } = await openCopies();
    sh("seq 9999 >a/one");
    await copy();
    sh(script);
    if ((await inspect())?.damage === undefined) {
      await expect(copy({ isThorough: true })).rejects.toThrow("damaged");
    }
    await expect(unpack()).rejects.toThrow("damaged");
    await copy();
    expect(await stored()).toBe(describe());
  });

  test.each(["rm store/index", "truncate -s 5000 store/index", "cp earlier-index store/index"])(
    "a store whose index is lost by `%s` is not unpacked, and is sent again",
    async (script) => {
      const { copy, sh, unpack, describe, stored } = await openCopies();
      sh("seq 9999 >a/one");
      await copy();
      sh("cp store/index earlier-index; seq 99 >a/two");
      await copy();
      sh(script);
      await expect(unpack()).rejects.toThrow("damaged");
      await copy();
      expect(await stored()).toBe(describe());
    },
  );

  test.each(["rm work/index-1", "truncate -s 5000 work/index-1"])(
    "a sender whose index is lost by `%s` sends everything again",
    async (script) => {
      const { copy, sh, describe, stored } = await openCopies();
      sh("seq 9999 >a/one");
      await copy();
      sh(`${script}; echo 2 >a/two`);
      expect((await copy()).blockBytes).toBe(48_888 + 2);
      expect(await stored()).toBe(describe());
    },
  );

  test("continues from the earlier copy if the last one has not arrived", async () => {
    const { copy, sh, describe, stored } = await openCopies();
    sh("seq 9999 >a/one; seq 99 >a/gone");
    await copy();
    sh(`${patch("a/one", 0)}; rm a/gone; echo new >a/new`);
    const onRecord = ({ type }: { type: string }) => {
      if (type === "end") throw new Error("cut");
    };
    await expect(copy({ onRecord })).rejects.toThrow("cut");
    expect((await copy()).blockBytes).toBe(8_192 + 4);
    expect(await stored()).toBe(describe());
  });

  test("finds the changed blocks of a large file with several threads", async () => {
    const { copy, sh, describe, stored } = await openCopies();
    sh("head -c 60000000 /dev/urandom >a/db");
    const offsets = [0, 30_000_000, 58_000_000, 59_999_990];
    const onBarrier = (barrier: string) =>
      barrier === "ready" && sh(offsets.map((at) => patch("a/db", at)).join(";"));
    const { blockBytes, pauses } = await copy({ moment: "moment", onBarrier });
    expect([pauses, blockBytes]).toEqual([1, 60_000_000 + 3 * 8_192 + (60_000_000 % 8_192)]);
    expect(await stored()).toBe(describe());
  });

  test("continues from the index of an earlier release", async () => {
    const { root, copy, sh, inspect, restart, describe, stored } = await openCopies();
    sh("seq 9999 >a/one");
    await copy({ isRunning: false });
    // That index was a file of records, with the stamps that GNU find prints.
    const stamps = sh(`find a b -printf '%p\\0%y %m %U %G %T@ %C@ %D:%i %n %s %b %l\\n'`);
    const data = Buffer.from(readBlockHashes(join(root, "a/one"), vi.fn()), "latin1");
    const records = [...stamps.matchAll(/(.*)\0(.*)/g)].map(([, path, stamp]) => ({
      ...{ path, stamp, isSure: true },
      ...(path === "a/one" && { file: 1, data }),
    }));
    sh("rm work/* store/index");
    await writeRecords(join(root, "work", (await inspect())!.base), [...records, { path: "" }]);
    restart();
    expect(await copy()).toMatchObject({ entries: 0 });
    sh(patch("a/one", 0));
    expect((await copy()).blockBytes).toBe(8_192);
    expect(await stored()).toBe(describe());
  });

  test("needs no index while an upgrade is held, as earlier releases have none", async () => {
    const { copy, sh, describe, stored } = await openCopies();
    sh("seq 9999 >a/one; seq 9 >a/gone");
    await copy();
    sh(`${patch("a/one", 0)}; rm a/gone`);
    expect((await copy({ holdsUpgrade: true })).blockBytes).toBe(8_192);
    sh("rm store/index");
    expect(await stored()).toBe(describe());
  });

  test("leaves the index of the store alone while nothing changes", async () => {
    const { store, copy, sh, describe, stored } = await openCopies();
    sh("seq 9999 >a/one");
    age();
    await copy();
    const index = readFileSync(join(store, "index"));
    for (let count = 0; count < 2; count++) await copy({ keepMs: 60_000 });
    expect(readFileSync(join(store, "index"))).toEqual(index);
    expect(await stored()).toBe(describe());
    sh("seq 9 >a/two");
    expect((await copy()).blockBytes).toBe(18);
    expect(await stored()).toBe(describe());
  });

  test("does not begin a pause that would be too long", async () => {
    const { copy, sh } = await openCopies();
    sh("head -c 20M /dev/zero >a/db");
    const onPause = vi.fn();
    await expect(copy({ maxPauseMs: 0.01, onPause })).rejects.toMatchObject({
      reason: "pause-too-short",
      message: expect.stringContaining("were not paused") as string,
    });
    expect(onPause).not.toHaveBeenCalled();
  });

  test("never writes to files that were unpacked, and does not unpack them again once they have changed", async () => {
    const { copy, sh, store, unpack, describe, stored } = await openCopies();
    sh("seq 9999 >a/one");
    await copy();
    const out = await unpack();
    await unpack(store, "second");
    sh(patch(join(out, "a/one"), 0));
    await expect(unpack(store, "third")).rejects.toThrow("a/one differs");
    const live = readFileSync(join(out, "a/one"));
    sh(patch("a/one", 9_000));
    await copy();
    expect(readFileSync(join(out, "a/one"))).toEqual(live);
    expect(await stored()).toBe(describe());
  });

  test("a store on a full disk keeps its copy, and leaves room", { tags: ["mount"] }, async () => {
    const { root, copy, sh, store, describe, stored } = await openCopies();
    sh("mkdir store; mount -t tmpfs -o size=10m tmpfs store; head -c 3000000 /dev/urandom >a/db");
    try {
      await copy();
      const first = describe();
      sh("head -c 6000000 /dev/urandom >>a/db");
      await expect(copy()).rejects.toThrow("its disk is full");
      expect(readdirSync(store).sort()).toEqual(["data", "index", "manifest"]);
      expect(await stored()).toBe(first);
    } finally {
      run(root, "umount", store);
    }
  });

  test("is not dated before its writes, however late its sender starts", async () => {
    const { copy, points } = await openCopies();
    const askedAtNs = process.hrtime.bigint() - 3_600n * 1_000_000_000n;
    await copy({ nowMs: 0, askedAtNs });
    expect((await points())[0]?.atMs).toBeGreaterThanOrEqual(3_600_000);
  });

  test("refuses a huge file of holes at once", async () => {
    const { copy, sh } = await openCopies();
    sh("truncate -s 1T a/sparse");
    await expect(copy()).rejects.toMatchObject({ code: "unimplemented" });
  });
});
