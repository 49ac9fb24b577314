import * as fs from "node:fs";
import { join } from "node:path";
import { createRandom, type Random } from "@waggle/simkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { openCopies } from "../support/copies.ts";

const SEEDS = Number(process.env["COPY_SEEDS"] ?? 3);
const MINUTE_MS = 60_000;
const SIZES = [0, 1, 8_191, 8_192, 8_193, 30_000, 1_048_576, 1_100_000];

/** One change as programs make them. Many fail, because the path is missing or of another kind. */
function change(random: Random, volume: string): void {
  const pathOf = () =>
    join(
      volume,
      ...Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(["p", "q", "r"])),
    );
  const [path, other] = [pathOf(), pathOf()];
  const write = (file: string) => {
    const fd = fs.openSync(
      file,
      fs.constants.O_WRONLY | fs.constants.O_CREAT | fs.constants.O_NOFOLLOW,
    );
    fs.writeSync(
      fd,
      Buffer.alloc(random.pick(SIZES), random.pick([0, 1, 2])),
      0,
      undefined,
      random.pick(SIZES),
    );
    fs.closeSync(fd);
  };
  const changes = [
    () => write(path),
    () => write(path),
    () => write(path),
    () => fs.truncateSync(path, random.pick(SIZES)),
    () => fs.renameSync(path, other),
    () => fs.linkSync(path, other),
    () => fs.symlinkSync("nowhere", path),
    () => fs.mkdirSync(path),
    () => fs.chmodSync(path, random.pick([0o700, 0o755])),
    () => fs.rmSync(path, { recursive: true }),
    () => {
      write(`${path}.new`);
      fs.renameSync(`${path}.new`, path);
    },
  ];
  try {
    random.pick(changes)();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
  }
}

test.for(Array.from({ length: SEEDS }, (_, at) => at + 1))(
  "seed %i: under random changes, cuts and crashes, a store always has the volumes of one instant",
  { tags: ["root"], timeout: 240_000 },
  async (seed) => {
    const random = createRandom(seed);
    const { a, b, root, store, sh, copy, describe, stored, hold, restart } = await openCopies();
    const write = () => change(random, random.pick([a, b]));
    // Fresh files are read again anyway. Old ones are found only by their events.
    const now = Date.now.bind(Date);
    const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + (seed % 2) * 5_000);
    onTestFinished(() => clock.mockRestore());
    await copy();
    let last = describe();
    const holds = new Map<() => Promise<string>, string>();
    for (let round = 0; round < 6; round++) {
      if (round % 2 === 1) holds.set(await hold(`hold${round}`), last);
      for (let count = 0; count < 25; count++) write();
      if (random.chance(0.15)) restart();
      const cutsAfter = random.pick([Infinity, Infinity, Infinity, 3, 12]);
      let [records, instant, crashes] = [0, undefined as string | undefined, 0];
      const copying = copy({
        onPause: () => (instant = describe()),
        onRecord: ({ type }) => {
          if (type === "end") instant ??= describe();
          else if (++records > cutsAfter) throw new Error("cut");
          if (random.chance(0.5)) write();
        },
        // What a crash at this step would leave.
        onStep: () => {
          if (crashes < 2 && random.chance(fs.existsSync(join(store, "complete")) ? 0.3 : 0.01)) {
            sh(`cp -a store crash${crashes++}`);
          }
        },
      });
      const before = last;
      await copying.then(
        () => (last = instant!),
        (error: unknown) => expect(error).toHaveProperty("message", "cut"),
      );
      expect(await stored()).toBe(last);
      while (crashes > 0) {
        const folder = join(root, `crash${--crashes}`);
        const isCommitted = fs.existsSync(join(folder, "complete"));
        expect(await stored(folder)).toBe(isCommitted ? last : before);
      }
      sh("rm -rf crash?");
    }
    for (const [extract, instant] of holds) expect(describe(await extract())).toBe(instant);
  },
);

test.for(Array.from({ length: SEEDS }, (_, at) => at + 1))(
  "seed %i: each point has the volumes of its instant, also after whole copies, thinning and crashes",
  { tags: ["root"], timeout: 240_000 },
  async (seed) => {
    const random = createRandom(seed);
    const { a, b, root, sh, copy, describe, points, restored } = await openCopies();
    const instants = new Map<number, string>();
    const checkPoint = async ({ id, atMs }: { id: string; atMs: number }, folder?: string) =>
      expect(await restored(id, folder)).toBe(instants.get(Math.floor(atMs / MINUTE_MS)));
    let minute = 0;
    for (let round = 0; round < 10; round++) {
      for (let count = 0; count < 15; count++) change(random, random.pick([a, b]));
      // Without its index, the sender sends everything, with other numbers.
      if (random.chance(0.25)) sh("rm -rf work");
      minute += round < 7 ? random.pick([3, 10, 25]) : 100;
      instants.set(minute, describe());
      let hasCrashed = round === 0;
      const onStep = () => {
        if (!hasCrashed && (hasCrashed = random.chance(0.01))) sh("cp -a store crash");
      };
      await copy({
        keepMs: 10_000 * MINUTE_MS,
        nowMs: minute * MINUTE_MS,
        isRunning: false,
        onStep,
      });
      const crash = join(root, "crash");
      if (fs.existsSync(crash)) await checkPoint((await points(crash))[0]!, crash);
      sh("rm -rf crash");
    }
    const kept = await points();
    expect(kept.length).toBeGreaterThan(3);
    expect(kept.length).toBeLessThan(10);
    for (const point of kept) await checkPoint(point);
  },
);
