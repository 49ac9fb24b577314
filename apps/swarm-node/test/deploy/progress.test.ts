import { ClientError, type PinnedVolumeJson, type StackServiceStatusJson } from "@waggle/client";
import type { DeployEvent } from "@waggle/deploy";
import { expect, test } from "vitest";
import { createProgressPrinter } from "../../src/deploy/progress.ts";

const folder = { name: "rows", path: "/a b", shown: "./rows", isNew: true, isFilled: true };
const fill = { folder, node: { ID: "id1", Hostname: "host1" }, bytes: 3e6 };
const volume = { Name: "rows", Move: { Phase: "copying", CopiedBytes: 5e3 } } as PinnedVolumeJson;
const service = { Name: "web", State: "updating", Message: "a\nb" } as StackServiceStatusJson;

function printed(...events: DeployEvent[]): string {
  let text = "";
  const err = (more: string): void => void (text += more);
  const io = { out: () => expect.unreachable(), err, env: {}, signal: AbortSignal.any([]) };
  events.forEach(createProgressPrinter("shop", io));
  return text;
}

test.each<[DeployEvent, string]>([
  [{ type: "building", source: "api", onManager: true }, "api: building on the manager\n"],
  [{ type: "build-progress", source: "api", line: "#2" }, "api: #2\n"],
  [{ type: "build-failed", source: "api", output: "a\nb\n\n" }, "a\nb\n"],
  [{ type: "uploading", source: "api", bytes: 1_500 }, "api: uploading 2 kB\n"],
  [{ type: "notice", subject: "api", message: "a\u001bb" }, "api: a b\n"],
  [{ type: "filling", fill }, "./rows: uploading 3.0 MB to the volume rows on host1\n"],
  [{ type: "fill-progress", fill, sentBytes: 1e6 }, "./rows: 1.0 MB of 3.0 MB\n"],
  [{ type: "service", service }, "  web: a b\n"],
  [{ type: "service", service: { ...service, State: "ready" } }, "  web: ready\n"],
  [{ type: "service", service: { ...service, Message: "is next", Reason: "next" } }, ""],
  [
    { type: "service", service: { ...service, Message: "0 of 2 tasks are running" } },
    "  web: starting\n",
  ],
  [
    { type: "service", service: { ...service, Message: "0 of 2 tasks are running, 1 failed" } },
    "  web: 0 of 2 tasks are running, 1 failed\n",
  ],
  [{ type: "task-output", lines: [], problem: undefined }, ""],
  [
    { type: "task-output", lines: ["a"], problem: "gone" },
    "Its output cannot be read: gone\nIts last lines:\n  | a\n",
  ],
  [{ type: "retrying", error: new ClientError("timeout", "late") }, "Trying again, because late\n"],
])("the event %j is printed as %j", (event, text) => expect(printed(event)).toBe(text));

test("an import that has not advanced is printed once", () => {
  const event = { type: "importing", volume } as const;
  expect(printed(event, event)).toBe("rows: copying, 5 kB\n");
});
