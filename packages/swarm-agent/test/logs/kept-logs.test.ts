import { open, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { createRandom } from "@waggle/simkit";
import type { LogSearch, Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { silentLogger } from "../../src/events.ts";
import type { LogLine } from "../../src/executor.ts";
import { AgentLogs } from "../../src/logs/agent-logs.ts";
import { type ReadableLog, WHOLE_LOG } from "../../src/logs/copy.ts";
import { LogRetainer } from "../../src/logs/log-retainer.ts";
import { KEEP_MS_MAX, KEPT_LOG_MS, SEARCH_STEP_MS_MAX } from "../../src/logs/limits.ts";
import { encodeRecord } from "../../src/logs/records.ts";
import type { HeldTask } from "../../src/logs/sources.ts";
import { RetainedLogStore } from "../../src/logs/store.ts";
import { moveFilesTo } from "../../src/system/open-files.ts";
import { createManualClock } from "../support/clock.ts";
import { collectAll, testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";
import { assignedStatus, id, testTask } from "../support/tasks.ts";

const lineOf = (text: string, timestampMs = 1): LogLine => ({
  stream: "stdout",
  timestampMs,
  text: Buffer.from(text),
});
const textOf = ({ text }: LogLine): string => Buffer.from(text).toString();

function logOf(lines: readonly LogLine[]): ReadableLog {
  return {
    async *logs({ tail = Infinity, sinceMs = 0 }) {
      yield* await Promise.resolve(
        lines.slice(-tail).filter(({ timestampMs }) => timestampMs >= sinceMs),
      );
    },
  };
}

function failed(
  service: string,
  number: number,
  log: Awaited<ReturnType<HeldTask["controller"]>>,
  changes: Partial<Task> = {},
): HeldTask {
  const task = testTask({
    id: id(`${service}${number}x`),
    serviceId: id(service),
    service: { name: service, labels: { [STACK_LABEL]: "shop" } },
    status: { ...assignedStatus, state: "failed", timestampMs: number },
    ...changes,
  });
  return { task: () => task, status: () => task.status, controller: () => Promise.resolve(log) };
}

async function setup(budget = 1e8, given?: string) {
  const folder = given ?? (await testFolder());
  const clock = createManualClock();
  const space = { totalBytes: 20 * budget, freeBytes: 1e12 };
  const store = new RetainedLogStore(folder, clock, () => Promise.resolve(space));
  const warn = vi.fn();
  const keeper = new LogRetainer(store, clock, { ...silentLogger, warn });
  const held: HeldTask[] = [];
  const logs = new AgentLogs({ store, clock, held: () => held });
  const search = (wanted: LogSearch = {}) => collectAll(logs.search(wanted, never));
  const find = async (wanted?: LogSearch) =>
    (await search(wanted)).flatMap((found) => ("lines" in found ? found.lines.map(textOf) : []));
  const keep = (service: string, number: number) =>
    keeper.beforeRemoval(failed(service, number, logOf([lineOf(`${service} ${number}`, number)])));
  return { folder, clock, space, store, warn, keeper, held, logs, search, find, keep };
}

test("a loop pushes out its own middle, and neither its first failure nor another service", async () => {
  const { clock, keep, find } = await setup(23_000);
  await keep("quiet", 1);
  for (let number = 2; number <= 20; number++) {
    await clock.advance(1);
    await keep("loop", number);
  }
  expect(await find()).toEqual(["quiet 1", "loop 2", "loop 18", "loop 19", "loop 20"]);
});

test("a log stays for a week", async () => {
  const { clock, store, keep, folder } = await setup();
  await keep("web", 1);
  await clock.advance(KEPT_LOG_MS);
  await store.check();
  expect(await readdir(folder)).toHaveLength(1);
  await clock.advance(1);
  await store.check();
  expect(await readdir(folder)).toEqual([]);
});

test.each(["files", "lines"])(
  "a log of %s that is too long keeps its start and its end",
  async (kind) => {
    const { keeper, store, find } = await setup(800_000);
    const lines = Array.from({ length: 6_000 }, (_, at) => lineOf(`${at}`, at));
    const path = join(await testFolder(), "log");
    await writeFile(path, lines.map(encodeRecord).join(""));
    const logFiles = async () => {
      if (kind !== "files") return undefined;
      await using opened = new AsyncDisposableStack();
      return moveFilesTo([opened.use(await open(path))], opened);
    };
    await keeper.beforeRemoval(failed("web", 1, { ...logOf(lines), logFiles }));
    expect((await find()).join()).toMatch(/^0,1,[\d,]+\[waggle: [^,]+,[\d,]+,5999$/);
    expect((await store.list())[0]!.bytes).toBeLessThan(201_000);
  },
);

test("a full disk gets no new log, and keeps the small old ones", async () => {
  const { space, store, keep, find, warn } = await setup();
  await keep("web", 1);
  space.freeBytes = 1_000_000;
  await keep("web", 2);
  await store.check();
  expect(await find()).toEqual(["web 1"]);
  expect(warn).toHaveBeenCalledOnce();
});

test("a log that hangs holds up neither its removal nor a search", async () => {
  const { clock, keeper, held, search, keep } = await setup();
  await keep("web", 1);
  const hanging = (onRead?: () => void) =>
    failed("web", 2, { ...logOf([]), logFiles: () => new Promise(() => onRead?.()) });
  await Promise.all([keeper.beforeRemoval(hanging()), clock.advance(KEEP_MS_MAX)]);
  // The search first lists the folder, which takes real time.
  const isReading = new Promise<void>((resolve) => held.push(hanging(resolve)));
  const found = search({ names: [id("web2x")] });
  await isReading;
  await clock.advance(SEARCH_STEP_MS_MAX);
  expect(await found).toEqual([
    { problem: `task ${id("web2x")}: its disk or the Docker Engine does not answer` },
  ]);
});

test("after a crash, each line is found once, and unfinished files go", async () => {
  const { folder, keep } = await setup();
  await keep("web", 1);
  await writeFile(join(folder, `${id("web2x")}.new`), "{");
  await writeFile(join(folder, "notes"), "of the user");
  const next = await setup(1e8, folder);
  next.held.push(failed("web", 1, logOf([lineOf("web 1")])));
  expect(await next.find()).toEqual(["web 1"]);
  // Its container is gone, but not its record.
  next.held[0] = failed("web", 1, logOf([]));
  await next.keeper.beforeRemoval(next.held[0]);
  expect(await next.find()).toEqual(["web 1"]);
  expect(
    await collectAll(next.logs.read(id("web1x"), { ...WHOLE_LOG, signal: never })),
  ).toHaveLength(1);
  await next.logs.prune();
  expect(await readdir(folder)).toEqual(["notes"]);
});

test("a user may delete the folder", async () => {
  const { folder, keep, search, find } = await setup();
  await keep("web", 1);
  await rm(folder, { recursive: true });
  expect(await search()).toEqual([]);
  await keep("web", 2);
  expect(await find()).toEqual(["web 2"]);
});

test("a restart without managers keeps the run that it deletes", async () => {
  const { keeper, held, find } = await setup();
  const status = { ...assignedStatus, localRestarts: { count: 1, endedAtMs: 1, error: "" } };
  const first = logOf([lineOf("first")]);
  held.push(
    failed(
      "web",
      1,
      { ...logOf([lineOf("second", 2)]), previousLogs: first.logs.bind(first) },
      { status },
    ),
  );
  await keeper.beforeReset(held[0]!);
  expect(await find()).toEqual(["first", "second"]);
});

test("a user reads no other stack, and no service that was removed before the user got the stack", async () => {
  const { clock, keep, keeper, find, held } = await setup();
  const createdAtMs = failed("former", 1, logOf([])).task().createdAtMs + 1;
  // These logs are retained after the grant, as on a node that was down.
  await clock.advance(createdAtMs);
  await keep("former", 1);
  held.push(failed("stopping", 6, logOf([lineOf("stops")])));
  await keep("present", 2);
  await keep("removed", 3);
  await keeper.beforeRemoval(
    failed("removed", 4, logOf([lineOf("removed 4", 4)]), { createdAtMs }),
  );
  const rightsOf = (name: string) => ({
    stacks: [{ name, sinceMs: createdAtMs }],
    serviceIds: [id("present")],
  });
  expect(await find({ rights: rightsOf("shop") })).toEqual(["present 2", "removed 3", "removed 4"]);
  held.push(failed("present", 5, logOf([lineOf("runs")])));
  expect(await find({ rights: rightsOf("blog") })).toEqual([]);
});

test("random searches find what a filter of all lines finds, in the order of time", async () => {
  const random = createRandom(Number(process.env["TEST_SEED"] ?? 1));
  const { keeper, held, search } = await setup();
  const all: LogLine[] = [];
  for (let number = 0; number < 8; number++) {
    const createdAtMs = random.integer(40_000);
    let ms = createdAtMs;
    const lines = Array.from({ length: random.integer(400) }, () =>
      lineOf(`n${random.integer(30)}`.padEnd(300), (ms += random.pick([0, 1, 200]))),
    );
    all.push(...lines);
    const task = failed("web", number, logOf(lines), { createdAtMs });
    if (number < 3) held.push(task);
    if (number > 1) await keeper.beforeRemoval(task);
  }
  for (let round = 0; round < 30; round++) {
    const [text, sinceMs, tail] = [
      random.pick(["", "n1", "n29"]),
      random.integer(50_000),
      random.pick([undefined, 1, 20, 1e6]),
    ];
    const matches = all.filter(
      (line) => line.timestampMs >= sinceMs && textOf(line).includes(text),
    );
    const times = matches.map(({ timestampMs }) => timestampMs).sort((a, b) => a - b);
    const expected = times.filter((ms) => ms >= (times.at(-(tail ?? 0)) ?? 0));
    const found = await search({ text, sinceMs, tail });
    expect(
      found.flatMap((each) => ("lines" in each ? each.lines.map((line) => line.timestampMs) : [])),
    ).toEqual(expected);
    if (tail !== undefined) expect(found[0]).toEqual({ backlog: expected.length });
  }
});

test.each([1, 2_000])(
  "logs of %i characters keep no file open, and may be deleted",
  async (size) => {
    const lineNumber = (number: number) => lineOf(`${number}`.padEnd(size + 1, "é"), number);
    const { keeper, store, folder, search, find } = await setup();
    for (const number of [3, 1, 2]) {
      await keeper.beforeRemoval(failed("job", number, logOf([lineNumber(number)])));
    }
    await rm(join(folder, id("job2x")));
    const opened = vi.spyOn(store, "open");
    expect(await find({ text: "é" })).toEqual([1, 3].map(lineNumber).map(textOf));
    expect(await search({ text: "absent" })).toEqual([]);
    expect(opened).not.toHaveBeenCalled();
  },
);
