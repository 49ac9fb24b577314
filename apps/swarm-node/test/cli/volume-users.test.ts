import { expect, test } from "vitest";
import type { ServiceJson, WaitingTaskJson } from "@waggle/client";
import { describeIdleServices, waitForVolumeTasks } from "../../src/cli/commands/volume-tasks.ts";

/** Resolves to the virtual time that the command has waited. */
async function waitWith(waitingAt: (ms: number) => WaitingTaskJson[]): Promise<number> {
  let nowMs = 0;
  const list = () =>
    Promise.resolve([
      { Name: "data", Services: ["db"], FormerNodes: [], Copies: [], Waiting: waitingAt(nowMs) },
    ]);
  const io = { err: () => undefined, signal: new AbortController().signal };
  const setTimer = (delayMs: number, run: () => void) => {
    nowMs += delayMs;
    queueMicrotask(run);
    return () => undefined;
  };
  await waitForVolumeTasks({ volumes: { list } }, ["data"], io, { now: () => nowMs, setTimer });
  return nowMs;
}

const pulling = [{ Service: "db", State: "preparing" }];
const failed = [{ Service: "db", State: "ready", Problem: "non-zero exit (1)" }];

test("a move returns when its tasks run, also after a long pull and one failure", async () => {
  const waitedMs = await waitWith((ms) => (ms < 60_000 ? pulling : ms < 65_000 ? failed : []));
  expect(waitedMs).toBeGreaterThan(65_000);
});

test("a move fails with the reason if a task keeps ending, or never starts", async () => {
  await expect(waitWith((ms) => (ms % 5_000 < 500 ? [] : failed))).rejects.toThrow(
    "db does not run: non-zero exit (1)",
  );
  await expect(waitWith(() => pulling)).rejects.toThrow("its task is still preparing");
});

test("a move names the services of its volumes that do not run", async () => {
  const service = (Name: string, Replicas: number, RunningTasks: number) =>
    ({
      Spec: { Name, Mode: { Replicated: { Replicas } } },
      ServiceStatus: { RunningTasks },
    }) as ServiceJson;
  const all = [
    service("db", 1, 1),
    service("db2", 0, 0),
    service("off", 0, 0),
    service("setup", 1, 0),
  ];
  const volume = { Name: "data", Services: ["db", "off", "setup"], FormerNodes: [], Copies: [] };
  const client = {
    volumes: { list: () => Promise.resolve([volume]) },
    services: { list: () => Promise.resolve(all) },
  };
  expect(await describeIdleServices(client, ["data"])).toMatch(
    /^off is scaled to 0.*\nsetup has ended.*\n$/,
  );
  expect(await describeIdleServices(client, ["other"])).toBe("");
});
