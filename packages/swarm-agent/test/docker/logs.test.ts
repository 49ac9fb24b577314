import { expect, test } from "vitest";
import { defaultTaskSpec } from "@waggle/swarm-state";
import type { LogDriver } from "@waggle/swarm-state";
import { BACKLOG_BYTES_MAX, INSPECT_RETRY_MS, RESUMED_LINES_MAX } from "../../src/docker/limits.ts";
import type { LogLine, LogOptions } from "../../src/index.ts";
import { LOG_LINE_BYTES_MAX } from "../../src/limits.ts";
import { settle } from "../support/clock.ts";
import { LOCAL_IMAGE, setupDocker } from "../support/docker.ts";
import type { DockerSetup } from "../support/docker.ts";
import { refuse } from "../support/fake-engine.ts";
import type { ReceivedCall } from "../support/fake-engine.ts";
import { collectAll } from "../support/folder.ts";
import { describeLine, never } from "../support/processes.ts";
import { id } from "../support/tasks.ts";

const name = `web.3.${id("task1")}`;
const options: LogOptions = { stdout: true, stderr: true, follow: false, signal: never };
const stamp = (nanoseconds: number): string =>
  `2026-12-23T00:38:28.${String(nanoseconds).padStart(9, "0")}Z`;

function frame(stream: "stdout" | "stderr", text: string): Buffer {
  const data = Buffer.from(text);
  const header = Buffer.alloc(8);
  header[0] = stream === "stdout" ? 1 : 2;
  header.writeUInt32BE(data.length, 4);
  return Buffer.concat([header, data]);
}

/**
 * A task that runs, whose log is what `answers` give, one after the other. `cut`: the connection
 * breaks after it.
 */
async function setup(
  answers: readonly { data: Buffer; cut?: boolean }[],
  tty = false,
  logDriver?: LogDriver,
): Promise<
  DockerSetup & {
    calls: ReceivedCall[];
    lines: (options?: Partial<LogOptions>) => AsyncIterable<LogLine>;
  }
> {
  const docker = await setupDocker();
  const calls: ReceivedCall[] = [];
  const left = [...answers];
  docker.engine.routes.set(`GET /containers/${name}/logs`, (call, response) => {
    calls.push(call);
    const { data, cut = false } = left.shift()!;
    // In pieces that respect no boundary.
    for (let at = 0; at < data.length; at += 1_000) response.write(data.subarray(at, at + 1_000));
    if (cut) response.write("", () => response.destroy());
    else response.end();
  });
  const task = await docker.controller(
    {},
    { spec: { ...defaultTaskSpec({ image: LOCAL_IMAGE, tty }), logDriver } },
  );
  await task.prepare({ signal: never });
  await task.start({ signal: never });
  return { ...docker, calls, lines: (more = {}) => task.logs({ ...options, ...more }) };
}

const texts = async (lines: AsyncIterable<LogLine>): Promise<string[]> =>
  (await collectAll(lines)).map(describeLine);

test("frames become lines, with their stream and time", async () => {
  const data = Buffer.concat([
    frame("stdout", `${stamp(63_793_569)} hello world\n`),
    frame("stderr", `${stamp(64_000_000)} \n`),
    frame("stdout", `${stamp(65_000_000)} no end`),
  ]);
  const { calls, lines } = await setup([{ data }]);
  const all = await collectAll(lines({ tail: 5, sinceMs: 1_500.5, untilMs: 9e12 }));
  expect(all.map(describeLine)).toEqual(["stdout hello world", "stderr ", "stdout no end"]);
  expect(all[0]!.timestampMs).toBe(Date.parse("2026-12-23T00:38:28.063Z"));
  expect(calls[0]!.query.toString()).toBe(
    "stdout=1&stderr=1&timestamps=1&follow=0&since=1.500000000&until=9000000000.000000000&tail=5",
  );
});

test.each([false, true])("lines have the attributes of log options; terminal: %s", async (tty) => {
  const long = "x".repeat(16_384);
  const pieces = [`${stamp(1)} a=b+c ${long}`, `${stamp(1)} a=b+c y z\n`, `${stamp(2)}  none\n`];
  const data = Buffer.concat(
    pieces.map((each) => (tty ? Buffer.from(each) : frame("stdout", each))),
  );
  const { calls, lines } = await setup([{ data }], tty, { name: "", options: { labels: "a" } });
  const all = await collectAll(lines());
  expect(all.map(describeLine)).toEqual([`stdout ${long}y z`, "stdout none"]);
  expect(all.map(({ attributes }) => attributes)).toEqual(["a=b+c", undefined]);
  expect(calls[0]!.query.get("details")).toBe("1");
});

test.each([false, true])("pieces of a long line are joined; terminal: %s", async (tty) => {
  const long = "x".repeat(16_384);
  const pieces = [`${stamp(1)} ${long}`, `${stamp(1)} yy${tty ? "\r" : ""}\n`, `${stamp(2)} z\n`];
  const data = Buffer.concat(
    pieces.map((text) => (tty ? Buffer.from(text) : frame("stdout", text))),
  );
  const { lines } = await setup([{ data }], tty);
  expect(await texts(lines())).toEqual([`stdout ${long}yy`, "stdout z"]);
});

test("an endless line is returned in parts", async () => {
  const piece = frame("stdout", `${stamp(1)} ${"x".repeat(16_384)}`);
  const { lines } = await setup([{ data: Buffer.concat(Array<Buffer>(65).fill(piece)) }]);
  const lengths = (await collectAll(lines())).map(({ text }) => text.length);
  expect(lengths).toEqual([LOG_LINE_BYTES_MAX, 16_384]);
});

test("a reader learns how many of the last lines exist before it gets them", async () => {
  const [one, two, three] = [1, 2, 3].map((at) => frame("stdout", `${stamp(at)} line ${at}\n`));
  const { calls, lines } = await setup([
    { data: Buffer.concat([one!, two!]) },
    { data: Buffer.concat([two!, three!]) },
  ]);
  const seen: (string | number)[] = [];
  const all = lines({ tail: 2, follow: true, onBacklog: (count) => seen.push(count) });
  for await (const line of all) seen.push(describeLine(line));
  expect(seen).toEqual([2, "stdout line 1", "stdout line 2", "stdout line 3"]);
  expect(calls.map(({ query }) => [query.get("follow"), query.get("tail")])).toEqual([
    ["0", "2"],
    ["1", `${RESUMED_LINES_MAX}`],
  ]);
});

test("existing lines that take much memory are read twice", async () => {
  const text = "x".repeat(BACKLOG_BYTES_MAX / 2);
  const data = Buffer.concat([1, 2].map((at) => frame("stdout", `${stamp(at)} ${text}\n`)));
  const { calls, lines } = await setup([{ data }, { data }]);
  const seen: number[] = [];
  const all = lines({ tail: 5, onBacklog: (count) => seen.push(count) });
  for await (const line of all) seen.push(line.text.length);
  expect(seen).toEqual([2, text.length, text.length]);
  expect(calls).toHaveLength(2);
});

test("a followed log resumes where its connection was cut", async () => {
  const [a, b, c] = [1, 2, 2].map((at, index) => frame("stdout", `${stamp(at)} line ${index}\n`));
  const half = frame("stdout", `${stamp(3)} half`).subarray(0, 20);
  const { calls, clock, lines } = await setup([
    { data: Buffer.concat([a!, b!, half]), cut: true },
    { data: Buffer.concat([b!, c!, frame("stdout", `${stamp(3)} half\n`)]) },
  ]);
  const all = texts(lines({ follow: true, tail: 10 }));
  await expect
    .poll(async () => (await clock.advance(INSPECT_RETRY_MS), calls.length), { interval: 1 })
    .toBe(2);
  expect(await all).toEqual(["stdout line 0", "stdout line 1", "stdout line 2", "stdout half"]);
  expect(calls[1]!.query.get("since")).toBe(
    `${Date.parse("2026-12-23T00:38:28Z") / 1000}.000000002`,
  );
  expect(calls[1]!.query.get("tail")).toBeNull();
});

test("a follower waits for a task that has not started; other readers get nothing", async () => {
  const { controller, engine } = await setupDocker();
  engine.routes.set(`GET /containers/${name}/logs`, (_, response) => {
    response.end(frame("stdout", `${stamp(1)} first\n`));
  });
  const task = await controller();
  expect(await collectAll(task.logs(options))).toEqual([]);
  const followed = texts(task.logs({ ...options, follow: true }));
  await task.prepare({ signal: never });
  await settle();
  await task.start({ signal: never });
  expect(await followed).toEqual(["stdout first"]);
});

test("a wait for the output of a task that never starts ends with the task", async () => {
  const { controller } = await setupDocker();
  const task = await controller();
  const followed = texts(task.logs({ ...options, follow: true }));
  await settle();
  await task.remove();
  expect(await followed).toEqual([]);
});

test("an aborted read is no error, but an unreadable log is", async () => {
  const { controller, engine, lines } = await setup([]);
  const abort = new AbortController();
  engine.routes.set(`GET /containers/${name}/logs`, () => abort.abort());
  expect(await texts(lines({ follow: true, signal: abort.signal }))).toEqual([]);
  const message = "configured logging driver does not support reading";
  engine.routes.set(`GET /containers/${name}/logs`, (_, response) =>
    refuse(response, 501, message),
  );
  await expect(texts(lines())).rejects.toMatchObject({
    code: "spec-unsupported",
    message: `reading the log failed: ${message}`,
  });
  await expect(texts((await controller()).logs({ ...options, tail: -1 }))).rejects.toMatchObject({
    code: "logs-invalid",
  });
});

test("lines that an old Engine repeats after a rotation come once", async () => {
  const line = (at: number) => frame(at === 2 ? "stderr" : "stdout", `${stamp(at)} ${at}\n`);
  const { lines } = await setup([{ data: Buffer.concat([1, 3, 2, 4, 3, 2, 4, 5].map(line)) }]);
  expect((await texts(lines({ follow: true }))).join()).toBe(
    "stdout 1,stdout 3,stderr 2,stdout 4,stdout 5",
  );
});
