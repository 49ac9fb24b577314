import { defaultTaskSpec, type Task } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { hasReached, type TaskSummary } from "../../../src/features/stacks/task-summary.ts";

test.each([
  ["db", "starting", false],
  ["db", "waiting for the health check", true],
  ["process", "starting", true],
])("a task of the image %s that reports %j has started: %s", (image, message, hasStarted) => {
  const task: Pick<Task, "service" | "spec"> & { status: Partial<Task["status"]> } = {
    service: { name: "db", labels: { "waggle.compose": "true" } },
    spec: defaultTaskSpec({ image }),
    status: { state: "starting", message },
  };
  const summary: Partial<TaskSummary> = {
    wanted: 1,
    completed: 0,
    running: [],
    starting: [task as Task],
  };
  expect(hasReached(summary as TaskSummary, "started")).toBe(hasStarted);
});
