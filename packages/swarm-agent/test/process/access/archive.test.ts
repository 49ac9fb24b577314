import { execFileSync } from "node:child_process";
import {
  link,
  mkdir,
  readFile,
  readdir,
  readlink,
  realpath,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import { AS_DOCKER_CP, archiveOf, contentsOfArchive } from "../../support/access.ts";
import type { TestEntry } from "../../support/access.ts";
import { testFolder } from "../../support/folder.ts";
import { never, startTask, testExecutor } from "../../support/processes.ts";

/** `inside` has the file `old`, the folder `sub`, and the link `out` to `outside`. */
async function setup() {
  const controller = await startTask(await testExecutor(), { command: ["sleep", "1000"] });
  const access = await controller.access!({ signal: never });
  const folder = await realpath(await testFolder());
  const [inside, outside] = [join(folder, "inside"), join(folder, "outside")];
  await mkdir(join(inside, "sub"), { recursive: true, mode: 0o700 });
  await mkdir(outside);
  await writeFile(join(inside, "old"), "old", { mode: 0o600 });
  await writeFile(join(outside, "file"), "untouched");
  await symlink("../outside", join(inside, "out"));
  const write = (entries: readonly TestEntry[]): Promise<void> =>
    access.writeArchive(inside, archiveOf(entries), AS_DOCKER_CP);
  return { controller, access, folder, inside, outside, write };
}

const LONG_NAME = `-é ${"x".repeat(200)}`;

test("files, folders and links are described and read", async () => {
  const { access, inside, outside } = await setup();
  await writeFile(join(inside, "sub", LONG_NAME), "long");
  expect(await access.stat(`${inside}/old`)).toMatchObject({ name: "old", size: 3, mode: 0o600 });
  expect(await access.stat(`${inside}/sub/`)).toMatchObject({ name: "sub", mode: 2 ** 31 + 0o700 });
  expect(await access.stat(`${inside}/out`)).toMatchObject({ name: "out", linkTarget: outside });
  const read = (path: string): Promise<object> => contentsOfArchive(access.readArchive(path));
  expect(await read(inside)).toEqual({
    ...{ "inside/": "", "inside/old": "old", "inside/out": "-> ../outside", "inside/sub/": "" },
    [`inside/sub/${LONG_NAME}`]: "long",
  });
  expect(await read(`${inside}/sub/${LONG_NAME}`)).toEqual({ [LONG_NAME]: "long" });
  expect(await read(`${inside}/out/.`)).toEqual({ "./": "", "./file": "untouched" });
  await link(join(outside, "file"), join(outside, "same"));
  const linked = Object.values(await read(`${inside}/out/`));
  expect(linked).toContainEqual(expect.stringMatching(/^-> out\/(?:file|same)$/));
  await expect(read(`${inside}/none`)).rejects.toMatchObject({ code: "not-found" });
});

test("an archive is unpacked, and existing folders keep their mode", async () => {
  const { inside, outside, write } = await setup();
  const large = "0123456789".repeat(300_000);
  await write([
    { name: "./", type: "directory", mode: 0o777 },
    { name: "sub/", type: "directory", mode: 0o777 },
    { name: "old", text: large, mode: 0o751, uid: 1234 },
    { name: `/new/deep/${LONG_NAME}`, text: "long" },
    { name: "new/soft", type: "symlink", linkname: "/etc" },
    { name: "new/hard", type: "link", linkname: "./old" },
    { name: "out", text: "replaces the link" },
  ]);
  expect((await readFile(join(inside, "new/hard"), "utf8")) === large).toBe(true);
  expect(await stat(join(inside, "old"))).toMatchObject({ mode: 0o100751, uid: process.getuid!() });
  expect(await readFile(join(inside, "new/deep", LONG_NAME), "utf8")).toBe("long");
  expect(await readlink(join(inside, "new/soft"))).toBe("/etc");
  for (const path of [inside, join(inside, "sub")]) {
    expect((await stat(path)).mode & 0o777).toBe(0o700);
  }
  expect(await readdir(outside)).toEqual(["file"]);
});

const text = "changed";

test.each<[string, readonly TestEntry[]]>([
  ['has ".." in its name', [{ name: "../outside/file", text }]],
  ['has ".." in its name', [{ name: "hard", type: "link", linkname: "../outside/file" }]],
  ['through the link "out"', [{ name: "out/file", text }]],
  ['through the link "out"', [{ name: "out/", type: "directory", mode: 0o777 }]],
  ['through the link "out"', [{ name: "hard", type: "link", linkname: "out/file" }]],
  [
    'through the link "a/b"',
    [
      { name: "a/b", type: "symlink", linkname: "../../outside" },
      { name: "a/./b/file", text },
    ],
  ],
  [
    'through the link "hard"',
    [
      { name: "hard", type: "link", linkname: "out" },
      { name: "hard/file", text },
    ],
  ],
  ["would replace a folder", [{ name: "sub", type: "symlink", linkname: "../outside" }]],
  ["would replace a folder", [{ name: ".", text }]],
  ['"old" is a file', [{ name: "old/", type: "directory" }]],
  ["is not a file, folder or link", [{ name: "pipe", type: "fifo" }]],
])("an entry is refused: %s (%#)", async (reason, entries) => {
  const { outside, write } = await setup();
  await expect(write(entries)).rejects.toMatchObject({
    code: "invalid-argument",
    message: expect.stringContaining(reason) as string,
  });
  expect(await readFile(join(outside, "file"), "utf8")).toBe("untouched");
  expect((await stat(join(outside, "file"))).nlink).toBe(1);
});

test("a wrong destination and a damaged archive are refused", async () => {
  const { access, inside } = await setup();
  const whole = await buffer(archiveOf([{ name: "file", text: "x".repeat(5_000) }]));
  const write = (path: string, bytes: Buffer): Promise<void> =>
    access.writeArchive(path, Readable.from([bytes]), AS_DOCKER_CP);
  await expect(write(`${inside}/none`, whole)).rejects.toMatchObject({ code: "not-found" });
  await expect(write(`${inside}/old`, whole)).rejects.toThrow("is not a directory");
  await expect(write(inside, Buffer.alloc(600, "x"))).rejects.toThrow("Invalid tar header");
  await expect(write(inside, whole.subarray(0, 2_000))).rejects.toMatchObject({
    code: "invalid-argument",
  });
});

test("a backslash in the name of the source is a normal character", async () => {
  const { access, inside } = await setup();
  await writeFile(join(inside, "a\\tb"), "backslash");
  await writeFile(join(inside, "a\tb"), "tab");
  const contents = await contentsOfArchive(access.readArchive(join(inside, "a\\tb")));
  expect(contents).toEqual({ "a\\tb": "backslash" });
});

describe.skipIf(process.platform !== "linux")("on Linux", () => {
  test("names that are not UTF-8 are refused, because several would become one", async () => {
    const { access, inside, outside } = await setup();
    for (const name of ["caf\xe8", "caf\xe9"]) {
      await writeFile(Buffer.from(join(outside, name), "latin1"), name);
    }
    await expect(contentsOfArchive(access.readArchive(outside))).rejects.toThrow("is not UTF-8");
    const archive = Readable.from([execFileSync("tar", ["-c", "-f", "-", "-C", outside, "."])]);
    await expect(access.writeArchive(inside, archive, AS_DOCKER_CP)).rejects.toThrow(
      "is not UTF-8",
    );
  });

  test("copies end with their task", async () => {
    const { controller, access, inside, outside } = await setup();
    await writeFile(join(outside, "large"), Buffer.alloc(8_000_000));
    const reading = access.readArchive(outside)[Symbol.asyncIterator]();
    await reading.next();
    async function* entries(): AsyncGenerator<Uint8Array> {
      await controller.terminate();
      yield* archiveOf([{ name: "late", text }]);
    }
    const notRunning = { code: "not-running" };
    await expect(access.writeArchive(inside, entries(), AS_DOCKER_CP)).rejects.toMatchObject(
      notRunning,
    );
    expect(await readdir(inside)).not.toContain("late");
    const rest = Readable.from({ [Symbol.asyncIterator]: () => reading });
    await expect(buffer(rest)).rejects.toMatchObject(notRunning);
  });
});
