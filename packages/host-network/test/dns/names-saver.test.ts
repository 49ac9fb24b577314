import { mkdtemp, readFile, rm, stat, truncate } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NetworkModel } from "../../src/core/model.ts";
import { finish } from "../../src/core/steps.ts";
import { readNames } from "../../src/dns/names-file.ts";
import { NamesSaver } from "../../src/dns/names-saver.ts";
import type { Changes, Member } from "../../src/index.ts";
import { NAMES_APPENDED_MAX } from "../../src/limits.ts";

const member = (id: string): Member => ({
  id,
  host: "192.0.2.2",
  addresses: [],
  names: [id],
  ready: true,
});

/** A saver whose file has the members `a` and `b`. */
async function setup() {
  const folder = await mkdtemp(join(tmpdir(), "names-"));
  const file = join(folder, "names.json");
  const model = new NetworkModel();
  const errors: unknown[] = [];
  let endPause: (() => void) | undefined;
  const saver = new NamesSaver(file, {
    directory: { model, isReady: ({ ready }) => ready },
    clock: {
      setTimer: (_delayMs, run) => {
        endPause = run;
        return () => (endPause = undefined);
      },
    },
    onError: (error) => errors.push(error),
  });
  onTestFinished(async () => {
    await saver.stop({ keep: false });
    await rm(folder, { recursive: true });
  });
  const change = (members: Changes<Member>): void => {
    saver.noteChange(finish(model.apply({ members })));
    endPause?.();
    saver.saveSoon({ port: 53 });
  };
  const untilSaved = () =>
    expect
      .poll(async () => (await readNames(file)).members, { interval: 2, timeout: 30_000 })
      .toEqual([...model.members.values()]);
  /** The members without the appended changes. */
  const firstMembers = async (): Promise<Member[]> =>
    (JSON.parse(await readFile(file, "utf8")) as { members: Member[] }).members;
  change({ put: [member("a"), member("b")] });
  await untilSaved();
  return { file, saver, errors, change, untilSaved, firstMembers };
}

test("changes are appended, until the saver stops", async () => {
  const { saver, change, untilSaved, firstMembers } = await setup();
  change({ put: [member("ç")], remove: ["a"] });
  change({ put: [{ ...member("b"), ready: false }] });
  await untilSaved();
  expect(await firstMembers()).toEqual([member("a"), member("b")]);
  await saver.stop({ keep: true });
  expect(await firstMembers()).toEqual([{ ...member("b"), ready: false }, member("ç")]);
});

test("the file is rewritten when it has many changes", async () => {
  const { change, untilSaved, firstMembers } = await setup();
  const put = Array.from({ length: NAMES_APPENDED_MAX }, (_, at) => member(String(at)));
  change({ put });
  change({ remove: ["a", ...put.slice(1).map(({ id }) => id)] });
  await untilSaved();
  await expect
    .poll(firstMembers, { interval: 2, timeout: 30_000 })
    .toEqual([member("b"), member("0")]);
});

test("a change that was written in part is skipped", async () => {
  const { file, change, untilSaved } = await setup();
  change({ remove: ["a"] });
  await untilSaved();
  await truncate(file, (await stat(file)).size - 10);
  expect((await readNames(file)).members).toEqual([member("a"), member("b")]);
});

test("a deleted file is written again", async () => {
  const { file, errors, change, untilSaved } = await setup();
  await rm(file);
  change({ remove: ["a"] });
  await expect.poll(() => errors, { interval: 2, timeout: 30_000 }).toHaveLength(1);
  change({});
  await untilSaved();
});
