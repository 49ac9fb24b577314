import { describe, expect, it } from "vitest";
import type { WaitOptions } from "../src/index.ts";
import { connectTo } from "./memory-node.ts";

interface Look {
  /** States of the tasks that should run, one for each replica. */
  readonly states: readonly string[];
  readonly update?: string;
  readonly error?: string;
  /** The statuses of earlier tasks of the first replica, newest first. */
  readonly ended?: readonly object[];
  readonly isJob?: boolean;
}

function serviceOf({ states, update, isJob }: Look): object {
  const count = Math.max(states.length, 1);
  if (isJob === true) {
    return {
      ID: "s",
      Spec: { Mode: { ReplicatedJob: { TotalCompletions: count } } },
      JobStatus: { JobIteration: { Index: 1 } },
    };
  }
  return {
    ID: "s",
    Spec: { Mode: { Replicated: { Replicas: count } } },
    UpdateStatus: update && { State: update, Message: "why" },
  };
}

function tasksOf({ states, error, ended = [], isJob }: Look): object[] {
  const live = states.map((State, index) => ({
    Slot: index + 1,
    JobIteration: { Index: 1 },
    DesiredState: State === "failed" ? "shutdown" : isJob === true ? "complete" : "running",
    Status: { State, Err: error, Timestamp: new Date(100_000).toISOString() },
  }));
  const past = ended.map((status, index) => ({
    Slot: 1,
    DesiredState: "shutdown",
    Status: { ...status, Timestamp: new Date(90_000 - index).toISOString() },
  }));
  return [...live, ...past];
}

/** Waits for a service that shows the next state at each poll, and repeats the last one. */
function wait(looks: readonly Look[], options?: WaitOptions) {
  let polls = 0;
  const { client, clock } = connectTo(({ path }) => {
    if (path !== "/tasks") polls += 1;
    return (path === "/tasks" ? tasksOf : serviceOf)(looks[Math.min(polls, looks.length) - 1]!);
  });
  const lines: string[] = [];
  const waiting = client.services.wait("web", {
    onProgress: (line) => lines.push(line),
    ...options,
  });
  return { waiting, lines, clock };
}

const MISSING = { State: "failed", Err: 'exec: "slep": not found' };
const CRASH = { State: "failed", Err: "non-zero exit (1)", ContainerStatus: { PID: 7 } };

describe("waiting for a service", () => {
  it("resolves when all tasks have run for two seconds", async () => {
    const { waiting, lines, clock } = wait([
      { states: ["preparing", "running"] },
      { states: ["running", "running"] },
    ]);
    expect(await waiting).toMatchObject([{ Slot: 1 }, { Slot: 2 }]);
    expect(lines).toEqual(["1 of 2 tasks running", "2 of 2 tasks running"]);
    expect(clock.now()).toBe(2_200);
  });

  it("fails with the reason if an update is paused", async () => {
    const { waiting } = wait([{ states: ["running"], update: "paused" }]);
    await expect(waiting).rejects.toMatchObject({ code: "paused", message: "why" });
  });

  it.each<[string, Look, string, number]>([
    [
      "no node can run it",
      { states: ["pending"], error: "no suitable node" },
      "no suitable node",
      12_000,
    ],
    [
      "its command does not exist",
      { states: ["ready"], ended: [MISSING, MISSING, MISSING] },
      MISSING.Err,
      2_000,
    ],
    ["it fails repeatedly", { states: ["ready"], ended: [CRASH, CRASH, CRASH] }, CRASH.Err, 32_000],
    ["it is not restarted", { states: [], ended: [CRASH] }, CRASH.Err, 2_000],
    [
      "a task of a job has failed",
      { states: ["complete", "failed"], isJob: true },
      "the task ended",
      2_000,
    ],
  ])("fails with the reason if %s", async (_case, look, reason, afterMs) => {
    const { waiting, clock } = wait([look]);
    await expect(waiting).rejects.toMatchObject({
      code: "stuck",
      message: expect.stringContaining(reason) as string,
    });
    expect(clock.now()).toBe(afterMs);
  });

  it("waits until the deadline after few failures, or different ones", async () => {
    const { waiting } = wait([{ states: ["ready"], ended: [MISSING, CRASH, MISSING, MISSING] }], {
      timeoutMs: 35_000,
    });
    await expect(waiting).rejects.toMatchObject({
      code: "timeout",
      message: `web is not ready after 35 s: 0 of 1 tasks running: ${MISSING.Err}. The swarm keeps trying.`,
    });
  });

  it("keeps its deadline if the node does not answer", async () => {
    const { client, clock } = connectTo(
      () => void setImmediate(() => clock.deadlines.forEach((expire) => expire())),
    );
    await expect(client.services.wait("web", { timeoutMs: 5_000 })).rejects.toMatchObject({
      code: "timeout",
      message: "the node did not answer within 5 s.",
    });
  });

  it("resolves if the tasks completed and are not restarted", async () => {
    const { waiting } = wait([{ states: [], ended: [{ State: "complete" }] }]);
    expect(await waiting).toMatchObject([{ Status: { State: "complete" } }]);
  });

  it("waits until all tasks of a job have completed", async () => {
    const states = ["running", "preparing", "complete"];
    const { waiting, lines } = wait(
      states.map((state) => ({ states: ["complete", state], isJob: true })),
    );
    expect(await waiting).toHaveLength(2);
    expect(lines).toEqual(["1 of 2 tasks completed", "2 of 2 tasks completed"]);
  });

  it("fails if an update was rolled back, unless a rollback is expected", async () => {
    const look = { states: ["running"], update: "rollback_completed" };
    await expect(wait([look]).waiting).rejects.toMatchObject({ code: "rolled-back" });
    expect(await wait([look], { isRollback: true }).waiting).toHaveLength(1);
  });

  it("rejects with the reason of its signal", async () => {
    const abort = new AbortController();
    const { waiting } = wait([{ states: [] }], {
      signal: abort.signal,
      onProgress: () => abort.abort("enough"),
    });
    await expect(waiting).rejects.toBe("enough");
  });
});
