import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { PID_FILE_NAME, SOCKET_NAME } from "../src/control/messages.ts";
import { writeRelayPid } from "../src/control/relay-pid.ts";
import { FROZEN_AFTER_CHECKS, LIVENESS_CHECK_MS } from "../src/limits.ts";
import { Workers } from "../src/server/workers.ts";
import { watchProcess } from "../src/watchdog.ts";
import {
  answers,
  markedCommand,
  named,
  openRelay,
  pidsOf,
  temporaryDirectory,
  WEB,
} from "./support.ts";

/** The first check only sends a ping. */
const UNTIL_FROZEN_MS = (FROZEN_AFTER_CHECKS + 1) * LIVENESS_CHECK_MS;

/** Afterwards, only the test lets time pass for the checks. Other timers stay real. */
function useFakeChecks(): void {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
}

function freeze(pid: number): void {
  process.kill(pid, "SIGSTOP");
  onTestFinished(() => {
    try {
      process.kill(pid, "SIGCONT");
    } catch {
      // It was killed, as expected.
    }
  });
}

test("a process that answers slowly is not frozen", async () => {
  useFakeChecks();
  const onFrozen = vi.fn();
  let answer = (): void => undefined;
  watchProcess({ ping: () => new Promise<void>((resolve) => (answer = resolve)), onFrozen });
  for (let round = 0; round < 3; round++) {
    answer();
    await vi.advanceTimersByTimeAsync(UNTIL_FROZEN_MS - LIVENESS_CHECK_MS);
  }
  expect(onFrozen).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(UNTIL_FROZEN_MS * 2);
  expect(onFrozen).toHaveBeenCalledOnce();
});

test.each([
  ["paused", 3_600_000],
  ["overloaded", LIVENESS_CHECK_MS * 2],
])("checks do not count while the host is %s", (_, gapMs) => {
  useFakeChecks();
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const onFrozen = vi.fn();
  watchProcess({ ping: () => new Promise(() => undefined), onFrozen });
  const check = (afterMs: number): void => {
    nowMs += afterMs;
    vi.advanceTimersToNextTimer();
  };
  for (let at = 0; at < FROZEN_AFTER_CHECKS * 3; at++) check(gapMs);
  expect(onFrozen).not.toHaveBeenCalled();
  for (let at = 0; at < FROZEN_AFTER_CHECKS; at++) check(LIVENESS_CHECK_MS);
  expect(onFrozen).toHaveBeenCalledOnce();
});

test("a frozen worker is killed, and no longer holds up a request", async () => {
  useFakeChecks();
  const workers = new Workers(markedCommand(temporaryDirectory()));
  onTestFinished(() => workers.kill());
  const worker = await workers.start();
  workers.add(worker);
  freeze(worker.child.pid!);
  const asked = workers.broadcast({ type: "stats" });
  vi.advanceTimersByTime(UNTIL_FROZEN_MS);
  expect(await asked).toEqual([{}]);
  expect([workers.size, worker.child.signalCode]).toEqual([0, "SIGKILL"]);
});

test("a frozen relay is replaced, with the same port", async () => {
  useFakeChecks();
  const directory = temporaryDirectory();
  const logger = { info: vi.fn(), warn: vi.fn() };
  const two = { processesMin: 2, processesMax: 2 };
  const relay = await openRelay({ directory, command: markedCommand(directory), logger, ...two });
  await relay.replaceAll({ listeners: [WEB], targets: [await named("a")], peers: [] });
  const port = relay.portOf("web")!;
  while ((await relay.stats()).processes < 2) await sleep(20);
  const frozen = pidsOf(directory);
  for (const pid of frozen) freeze(pid);
  vi.advanceTimersByTime(UNTIL_FROZEN_MS);
  vi.useRealTimers();
  expect(logger.warn).toHaveBeenCalledWith(expect.stringContaining("frozen"));
  await expect.poll(() => pidsOf(directory).filter((pid) => frozen.includes(pid))).toEqual([]);
  await expect.poll(() => answers(port, 1)).toEqual(["a"]);
});

test.each([
  ["only a pid", () => ""],
  ["the socket of a former relay", (text: string) => text.slice(text.indexOf("\n"))],
])("a frozen relay from before 0.1.0 is not killed by a file with %s", async (_, restOf) => {
  const directory = temporaryDirectory();
  const [pidFile, socket] = [join(directory, PID_FILE_NAME), join(directory, SOCKET_NAME)];
  const former = createServer().listen(socket);
  await once(former, "listening");
  utimesSync(socket, 1, 1);
  writeRelayPid(directory);
  await once(former.close(), "close");
  // Another program has the pid of the former relay by now.
  const other = spawn("sleep", ["60"]);
  onTestFinished(() => void other.kill());
  writeFileSync(pidFile, `${other.pid}${restOf(readFileSync(pidFile, "utf8"))}`);
  const frozen = createServer().listen(socket);
  onTestFinished(() => void frozen.close());
  await once(frozen, "listening");

  useFakeChecks();
  const connected = once(frozen, "connection");
  const opened = openRelay({ directory });
  const [connection] = (await connected) as [Socket];
  await once(connection, "data");
  vi.advanceTimersByTime(UNTIL_FROZEN_MS);
  connection.destroy();
  await opened;
  other.kill("SIGTERM");
  expect(await once(other, "exit")).toEqual([null, "SIGTERM"]);
});
