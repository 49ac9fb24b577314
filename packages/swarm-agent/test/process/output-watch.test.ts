import { expect, onTestFinished, test } from "vitest";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { OUTPUT_POLL_MS, OutputWatch } from "../../src/process/output-watch.ts";
import { createManualClock, settle } from "../support/clock.ts";
import type { ManualClock } from "../support/clock.ts";
import { testFolder } from "../support/folder.ts";

interface Setup {
  readonly clock: ManualClock;
  readonly folder: string;
  readonly looks: () => number;
}

async function setup(more: () => boolean = () => false): Promise<Setup> {
  const clock = createManualClock();
  const folder = await testFolder();
  let looks = 0;
  const watch = new OutputWatch({
    directory: folder,
    clock,
    collect: () => {
      looks += 1;
      return Promise.resolve(more());
    },
  });
  onTestFinished(() => watch.close());
  return { clock, folder, looks: () => looks };
}

test("output is read soon after a notification, once for several", async () => {
  const { clock, folder, looks } = await setup();
  await clock.advance(50);
  const before = looks();
  for (const name of ["a", "b", "c"]) await writeFile(join(folder, name), "x");
  await expect
    .poll(
      async () => {
        await clock.advance(50);
        return looks();
      },
      { interval: 5 },
    )
    .toBeGreaterThan(before);
});

test("without a notification, output is polled slowly", async () => {
  const { clock, looks } = await setup();
  await clock.advance(50);
  const before = looks();
  await clock.advance(OUTPUT_POLL_MS);
  expect(looks()).toBe(before);
  await clock.advance(50);
  expect(looks()).toBe(before + 2);
});

test("reads repeat while there is more output", async () => {
  const { clock, looks } = await setup(() => true);
  await clock.advance(500);
  expect(looks()).toBe(10);
});

test("nothing is read after close", async () => {
  const clock = createManualClock();
  const watch = new OutputWatch({
    directory: await testFolder(),
    clock,
    collect: () => Promise.resolve(false),
  });
  await clock.advance(50);
  watch.close();
  await settle();
  expect(clock.pending()).toBe(0);
});
