import type { Client } from "@waggle/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { createDeployment } from "../src/deployment.ts";
import { followRevision } from "../src/follow.ts";
import type { DeployEvent } from "../src/index.ts";

/** The events of a service that crashes twice, and fails with its third task. */
async function follow(lastLine: string, stepMs = 0): Promise<string[]> {
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += stepMs));
  onTestFinished(() => clock.mockRestore());
  const states = ["1", "2"].flatMap((ID) =>
    [`0 of 1 tasks are running, ${ID} failed`, "1 of 1 tasks are running"].map((Message) => ({
      Revision: { Number: 1, State: "deploying" },
      Services: [{ Name: "db", State: "updating", Message, FailedTask: { ID, Error: "exit" } }],
    })),
  );
  const Failure = { Service: "db", Message: "exit", TaskID: "3" };
  const end = { Revision: { Number: 1, State: "failed", Failure }, Services: [] };
  const client = {
    stacks: {
      inspect: () => Promise.resolve(states.shift() ?? end),
      explain: () => Promise.resolve({ Findings: [{ Severity: "problem", Text: "It restarts." }] }),
    },
    tasks: { logs: (id: string) => [{ text: id === "3" ? lastLine : `10:00:0${id} status 401` }] },
  } as unknown as Client;
  const events: string[] = [];
  const onEvent = (event: DeployEvent) =>
    events.push(event.type === "task-output" ? event.lines.join() : event.type);
  await expect(followRevision(createDeployment(client, "shop", { onEvent }), 1)).rejects.toThrow(
    "revision 1 of shop failed",
  );
  return events;
}

const ONCE = ["service", "task-failed", "10:00:01 status 401", "service", "service-failed"];

test("the first crash is reported with its output, and restarts repeat nothing", async () => {
  expect(await follow("10:00:03 status 401")).toEqual(ONCE);
});

test("the output of the last crash is reported if it differs", async () => {
  expect(await follow("10:00:03 status 500")).toEqual([...ONCE, "10:00:03 status 500"]);
});

test("a problem is explained once", async () => {
  expect((await follow("", 60_000)).filter((type) => type === "stalled")).toHaveLength(1);
});
