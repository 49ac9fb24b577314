import { expect, test } from "vitest";
import { renderUsage } from "../../src/cli/commands/top.ts";

const MIB = 2 ** 20;
const History = {
  CPU: [null, null, 0, 0, 0, 0, 0.1, 0.25, 0.1, 0.1],
  MemoryBytes: [null, null, ...Array.from({ length: 8 }, () => 64 * MIB)],
};
const measured = { CPU: 0.25, MemoryBytes: 64 * MIB, History };
const task = { ID: "t", ServiceID: "w", NodeID: "n", CPULimit: 0.5, MemoryLimitBytes: 0 };

test("top shows the busiest service first, with limits, plots, and what was not measured", () => {
  const service = { Stack: "", RunningTasks: 2, MeasuredTasks: 1 };
  const usage = {
    At: 0,
    Step: 10_000,
    Services: [
      { ...service, ID: "d", Name: "db", RunningTasks: 1, CPU: 0, MemoryBytes: MIB },
      { ...service, ID: "w", Name: "web", ...measured },
    ],
    Tasks: [
      { ...task, Name: "web.2", Hostname: "b", CPU: null, MemoryBytes: null },
      { ...task, Name: "web.1", Hostname: "a", ...measured },
    ],
    Warnings: ["No measurements from node b\u001b: it does not answer."],
  };
  expect(renderUsage(usage, true).split("\n")).toEqual([
    "NAME     TASKS, NODE  CPU            10 MIN  MEMORY    10 MIN",
    "web      1 of 2       25.0%           ▁█     64.0 MiB   ██",
    "  web.1  a            25.0% / 50.0%   ▁▅     64.0 MiB   ██",
    "  web.2  b            -                      -",
    "db       1            0.0%                   1.0 MiB",
    "No measurements from node b : it does not answer.",
    "",
  ]);
});
