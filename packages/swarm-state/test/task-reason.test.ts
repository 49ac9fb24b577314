import { expect, it } from "vitest";
import { type TaskState, type TaskStatus, taskStatusSchema } from "../src/swarm/objects/task.ts";
import {
  CERTIFICATE_NOT_ACCEPTED,
  IDENTITY_IN_USE,
  RESTART_RECORDED,
} from "../src/swarm/session/messages.ts";
import { taskReasonOf } from "../src/swarm/task-reason.ts";

function statusOf(state: TaskState, fields: Partial<TaskStatus>): TaskStatus {
  const times = { timestampMs: 0, appliedAtMs: 0 };
  return { state, ...times, message: "", error: "", container: undefined, ...fields };
}

it("takes the reason of a status, whatever its texts say", () => {
  const status = statusOf("pending", { error: "no free address", reason: "crowded-out" });
  expect(taskReasonOf(taskStatusSchema.read(status, ""))).toBe("crowded-out");
});

it.each([
  ["pending", { error: "host-mode port already in use on 1 node" }, "crowded-out"],
  [
    "pending",
    {
      error:
        "no suitable node (insufficient resources on 2 nodes; max replicas per node limit exceed)",
    },
    "crowded-out",
  ],
  ["pending", { error: "insufficient resources on 1 node" }, "insufficient-resources"],
  ["pending", { error: "no free address in network a" }, "no-free-address"],
  [
    "ready",
    { message: "waits for task a, which still uses volume b, to stop" },
    "waits-for-writer",
  ],
  ["starting", { message: "unhealthy so far: refused" }, "unhealthy-start"],
  ["running", { message: "paused" }, "paused"],
  ["running", { message: "started" }, undefined],
  ["failed", { error: "task: non-zero exit (3)" }, "non-zero-exit"],
  ["failed", { error: "starting container failed: no such file" }, "not-started"],
] as const)("finds the reason of a status from before 0.11.6: %s, %j", (state, texts, reason) => {
  expect(taskReasonOf(statusOf(state, texts))).toBe(reason);
});

it("ignores a reason that a manager has kept when it ended the task", () => {
  expect(taskReasonOf(statusOf("orphaned", { reason: "paused" }))).toBeUndefined();
});

it("stores a reason of a later release without a new state version, and ignores it", () => {
  const status = taskStatusSchema.read({ ...statusOf("running", {}), reason: "hibernating" }, "");
  expect(status.reason).toBe("hibernating");
  expect(taskStatusSchema.newest?.(status)).toBeUndefined();
  expect(taskReasonOf(status)).toBeUndefined();
});

it("keeps the texts by which all releases tell the refusals of a session apart", () => {
  expect([CERTIFICATE_NOT_ACCEPTED, RESTART_RECORDED, IDENTITY_IN_USE]).toEqual([
    "the certificate of this node is outdated or was replaced",
    "the restart of this node is recorded",
    "another process runs as this node, at ",
  ]);
});
