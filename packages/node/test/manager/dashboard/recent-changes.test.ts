import type { SwarmEvent } from "@waggle/engine-api";
import { expect, test } from "vitest";
import { RECENT_CHANGES_MAX } from "../../../src/manager/dashboard/limits.ts";
import { RecentChanges } from "../../../src/manager/dashboard/recent-changes.ts";

function record() {
  const events: SwarmEvent[] = [];
  return {
    recent: new RecentChanges({
      after: (us) => events.filter(({ timeUs }) => timeUs > us),
      visibleTo: (_caller, event) => event,
    }),
    add: (kind: string, attributes: SwarmEvent["attributes"]): void => {
      const [type = "", action = ""] = kind.split(" ");
      events.push({ timeUs: events.length + 1, type, action, id: "id", attributes });
    },
  };
}

test.each([
  ["service update", { "replicas.new": "3" }, "a was scaled to 3", false],
  ["service update", { "updatestate.new": "paused" }, "a has a paused update", true],
  ["service update", { user: "ana" }, "a was changed", false],
  ["node update", { "state.new": "down" }, "a is down", true],
  ["node update", { "availability.new": "drain" }, "a is drained", false],
  ["secret create", { user: "ana" }, "The secret a was created", false],
  ["variables create", {}, "a: the stored variables were changed", false],
  ["stack update", { revision: "3", state: "deployed" }, "a: revision 3 is deployed", false],
  ["stack update", { failed: "2" }, "a: revision 2 failed, and is being rolled back", true],
  ["volume failover", { state: "started" }, "Volume a is failing over to its standby copy", true],
  ["volume failover", { state: "failed" }, "Volume a could not fail over", true],
  ["user exec", { "task.name": "web.1.abc" }, "A command ran in web.1", false],
])("%s with %j is put into words", (kind, attributes, text, isProblem) => {
  const { recent, add } = record();
  add(kind, { name: "a", ...attributes });
  expect(recent.read()).toMatchObject([{ text, isProblem }]);
});

test("only the newest changes are read, each once, without the managers' own updates", () => {
  const { recent, add } = record();
  for (let at = 0; at <= RECENT_CHANGES_MAX; at++) add("service create", { name: `s${at}` });
  add("service update", { name: "s0" });
  const texts = recent.read().map(({ text }) => text);
  expect([texts.length, texts[0]]).toEqual([RECENT_CHANGES_MAX, "s1 was created"]);
  add("service remove", { name: "s0" });
  expect(recent.read()).toMatchObject([{ text: "s0 was removed" }]);
});
