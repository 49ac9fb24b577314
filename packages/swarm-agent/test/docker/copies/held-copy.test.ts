import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { headerOf } from "../../../src/docker/copies/tar-headers.ts";
import { openCopies } from "../../support/copies.ts";
import { ATTRIBUTES, FILL, run, SHOW } from "../../support/file-kinds.ts";

vi.setConfig({ testTimeout: 120_000 });

const patch = (file: string, at: number, text = "changed") =>
  `printf ${text} | dd of=${file} bs=1 seek=${at} conv=notrunc status=none`;

async function openHeld(script: string) {
  const copies = await openCopies();
  run(copies.root, "sh", "-ec", script, ATTRIBUTES, "200M");
  await copies.copy();
  return { ...copies, extract: await copies.hold() };
}

const DATABASE =
  "head -c 3000001 /dev/urandom >a/db; for f in log old; do head -c 50000 /dev/urandom >b/$f; done";

describe("a held copy", { tags: ["root", "python3"] }, () => {
  test("is packed with every kind of file, its attributes and its holes", async () => {
    const { a, extract, describe } = await openHeld(`cd a; ${FILL}; mkdir uploads.1 uploads/deep`);
    const out = await extract();
    expect(run(join(out, "a"), "python3", "-c", SHOW)).toBe(run(a, "python3", "-c", SHOW));
    expect(describe(out)).toBe(describe());
  });

  test("stays as it was, while incremental copies change the store", async () => {
    const { copy, sh, describe, extract, stored, store } = await openHeld(DATABASE);
    const before = describe();
    const changes = [
      `${patch("a/db", 2_000_000)}; ${patch("a/db", 3_000_000)}; rm b/old`,
      `${patch("a/db", 2_000_003)}; ${patch("a/db", 2_500_000)}; truncate -s 10000 b/log`,
      "truncate -s 2900000 a/db; echo more >>b/log",
    ];
    const sent: number[] = [];
    const out = await extract(async () => {
      const change = changes.shift();
      if (change === undefined) return;
      sh(change);
      sent.push((await copy()).blockBytes);
    });
    expect(describe(out)).toBe(before);
    expect(await stored()).toBe(describe());
    expect([sent.length, Math.max(...sent) < 30_000]).toEqual([3, true]);
    expect(Number.parseInt(run(store, "du", "-sk", "holds"))).toBeLessThan(400);
  });

  test("stays as it was when a copy sends everything again", async () => {
    const { copy, sh, describe, extract } = await openHeld(DATABASE);
    const before = describe();
    sh(patch("a/db", 5));
    await copy();
    sh(`rm -r work; ${patch("a/db", 2_000_000)}; mv b/log a/log`);
    expect((await copy()).blockBytes).toBe(3_100_001);
    expect(describe(await extract())).toBe(before);
  });

  test("gives way to a failover", async () => {
    const { extract, unpack } = await openHeld(DATABASE);
    await unpack();
    await expect(extract()).rejects.toThrow("no longer kept for this export");
  });

  test("gives way to a copy that needs its space", { tags: ["mount"] }, async () => {
    const { copy, sh, describe, stored, hold } = await openCopies();
    sh("mkdir store; mount -t tmpfs -o size=10m none store");
    onTestFinished(() => void sh("umount store"));
    sh("head -c 4500000 /dev/urandom >a/db");
    await copy();
    const extract = await hold();
    // A copy leaves a fifth of the disk free, so the held file and the new one do not both fit.
    for (const change of ["rm a/db", "head -c 4500000 /dev/urandom >b/new"]) {
      sh(change);
      await copy();
    }
    await expect(extract()).rejects.toThrow("no longer kept for this export");

    const extractNew = await hold();
    sh("truncate -s 1 b/new");
    await copy();
    await expect(extractNew()).rejects.toThrow("no longer kept for this export");
    expect(await stored()).toBe(describe());
  });

  test("fails at a damaged block, which the store then knows", async () => {
    const { sh, extract, inspect } = await openHeld("head -c 50000 /dev/urandom >a/db");
    sh(`cd store/data; f=$(ls); ${patch("$f", 20_000)}; touch -r ../manifest -d -1min $f`);
    expect((await inspect())?.damage).toBeUndefined();
    await expect(extract()).rejects.toMatchObject({ reason: "damaged" });
    expect((await inspect())?.damage).toBe("a/db differs from the original");
  });
});

test.each([8 ** 11 - 1, 8 ** 11, 1e12])("a tar header can give the size %d", (bytes) => {
  const entry = { kind: "f", mode: 0o644, uid: 0, gid: 0, mtime: "1", target: "" };
  const input = headerOf("./db", entry, { bytes });
  expect(String(spawnSync("tar", ["-tvf-"], { input }).stdout)).toContain(` ${bytes} `);
});
