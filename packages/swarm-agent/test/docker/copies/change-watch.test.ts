// A copy looks only at what the kernel reports. Each change here is one that events can miss.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { openCopies } from "../../support/copies.ts";

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => void vi.restoreAllMocks());

const now = Date.now.bind(Date);
const MAP = `pages = mmap.mmap(fd := os.open("a/sub/file", os.O_RDWR), 0); os.close(fd)`;
const python = (program: string) => `python3 -c 'import mmap, os; ${program}'`;

/**
 * Volumes with a copy. All files count as old, so only their stamps show a change. They are so many
 * that the watch forgets the closed ones.
 */
async function openWatched(fill = "") {
  const copies = await openCopies();
  copies.sh("mkdir b/many; cd b/many; touch $(seq 600)");
  copies.sh(`mkdir a/sub b/other; seq 999 >a/sub/file; seq 99 >a/two; ln a/two b/two; ${fill}`);
  vi.spyOn(Date, "now").mockImplementation(() => now() + 5_000);
  await copies.copy();
  const expectRightCopy = async (obstacle?: string, shown = (listing: string) => listing) => {
    await copies.copy();
    expect(copies.watch.kept?.obstacle).toBe(obstacle);
    expect(shown(await copies.stored())).toBe(shown(copies.describe()));
    // The comparison has opened all files, which must not help the next copy.
    await copies.copy();
  };
  return { ...copies, expectRightCopy };
}

/** Starts a program that maps a file, and writes to it at each call of the result. */
async function startMapper(root: string) {
  const program = `import mmap, os, sys
${MAP}; print(flush=True)
for line in sys.stdin: pages[0] += 1; print(flush=True)`;
  const writer = spawn("python3", ["-c", program], { cwd: root });
  onTestFinished(() => void writer.kill());
  await once(writer.stdout, "data");
  return async () => {
    writer.stdin.write("\n");
    await once(writer.stdout, "data");
  };
}

describe("a watched volume", { tags: ["root", "python3", "mount"] }, () => {
  test("has a right copy after each kind of change", async () => {
    const { sh, expectRightCopy } = await openWatched();
    for (const script of [
      python(`${MAP}; pages[0] = 7`),
      python(`os.truncate("a/sub/file", 500); os.utime("a/two", (-1.5, -1.5))`),
      "ln a/sub/file b/short; echo more >>b/short; rm b/short",
      "exec 3>>a/two; rm a/two; echo unlinked >&3",
      "mkdir -p a/new/deep; echo 1 >a/new/deep/file",
      "echo 2 >>a/new/deep/file; mv a/new b/other/moved; chmod 700 a b/other",
      "echo 3 >>b/other/moved/deep/file; rm -r a/sub; mkdir a/sub; echo 4 >a/sub/again",
      "echo 5 >>a/sub/again; mv b/other out; echo 6 >>out/moved/deep/file; mv out b/other",
      "mv b/other out; ln -s ../out b/other",
      "mv a old; cp -a old a; echo 7 >a/sub/again",
      "echo 8 >>a/sub/again; mv a c; mv b a; mv c b",
    ]) {
      sh(script);
      await expectRightCopy();
    }
  });

  test("has the writes of a mapping that is older than the watch", async () => {
    const { root, restart, copy, expectRightCopy } = await openWatched();
    const write = await startMapper(root);
    restart();
    await copy();
    await write();
    await copy();
    await write();
    await expectRightCopy();
  });

  test("has a write through a mapping that is made just before the pause", async () => {
    const { root, copy, describe, stored } = await openWatched();
    const onBarrier = async (barrier: string) => barrier === "ready" && (await startMapper(root))();
    await copy({ moment: "moment", mustPause: true, onBarrier });
    expect(await stored()).toBe(describe());
  });

  test.each([
    ["a restart", "true"],
    [
      "lost events",
      `touch b/0; ${python(`[os.rename(f"b/{i}", f"b/{i + 1}") for i in range(QUEUE)]`)}`,
    ],
  ])("has a right copy after %s", async (title, flood) => {
    const { sh, restart, expectRightCopy } = await openWatched();
    const queue = readFileSync("/proc/sys/fs/fanotify/max_queued_events", "utf8").trim();
    sh(`${flood.replace("QUEUE", `${queue} + 1`)}; echo new >a/sub/new; rm a/two`);
    if (title === "a restart") restart();
    await expectRightCopy();
  });

  test("has the changes that a failed copy has taken from the queue", async () => {
    const { sh, copy, expectRightCopy } = await openWatched();
    sh("echo new >a/sub/new");
    const onRecord = ({ type }: { type: string }) => {
      if (type === "entry") throw new Error("cut");
    };
    await expect(copy({ onRecord })).rejects.toThrow("cut");
    await expectRightCopy();
  });

  test("is listed if it has another file system", async () => {
    const { sh, expectRightCopy } = await openWatched();
    sh("mkdir a/inner; mount -t tmpfs tmpfs a/inner");
    try {
      await expectRightCopy("the files are on several file systems");
      sh("echo 1 >a/inner/file");
      await expectRightCopy("the files are on several file systems");
    } finally {
      sh("umount a/inner");
    }
  });

  test("is listed if it has the upper folder of an overlay", async () => {
    const { sh, expectRightCopy } = await openWatched();
    sh("mkdir lower merged a/upper a/scratch");
    sh("mount -t overlay -o lowerdir=lower,upperdir=a/upper,workdir=a/scratch overlay merged");
    try {
      for (const line of [1, 2]) {
        sh(`echo ${line} >>merged/file`);
        await expectRightCopy("a volume has the files of an overlay file system");
      }
    } finally {
      sh("umount merged");
    }
  });

  test.each([
    ["is older than the watch", "ln a/sub/file link", "true"],
    ["came first", "echo 0 >link", "ln link a/late"],
    ["has left with its folder", "ln a/sub/file b/other/link", "mv b/other out; mv out/link link"],
  ])("has the writes through a hard link outside that %s", async (_title, before, after) => {
    const { sh, expectRightCopy } = await openWatched(before);
    const withoutLinkCounts = (listing: string) => listing.replaceAll(/^(\S+ \d{3}) \d /gm, "$1 ");
    for (const script of [after, "echo 1 >>link", "echo 2 >>link"]) {
      sh(script);
      await expectRightCopy(undefined, withoutLinkCounts);
    }
  });

  test("costs both ends the same steps, however many files have not changed", async () => {
    const countSteps = async (files: number) => {
      const { sh, copy } = await openWatched(
        `mkdir b/uploads; cd b/uploads; touch $(seq ${files})`,
      );
      sh("echo new >b/uploads/new");
      const onStep = vi.fn();
      const options = { keepMs: 60_000, moment: "moment", mustPause: true };
      await copy({ ...options, onStep, onSenderStep: onStep });
      return onStep.mock.calls.length;
    };
    expect(await countSteps(1_200)).toBe(await countSteps(600));
  });
});
