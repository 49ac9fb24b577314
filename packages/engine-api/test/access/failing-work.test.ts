import type { Explanation } from "@waggle/swarm-manager";
import { expect, onTestFinished, test, vi } from "vitest";
import { openUsers } from "./users.ts";

test("at a manager, only administrators see the errors of the leader's background work", async () => {
  const users = await openUsers();
  onTestFinished(() => users.close());
  const { control, store } = users.engine.swarm;
  const [manager] = store.view().list("node");
  const text = "The leader cannot continue with stack shop: marker";
  const finding = { cause: "work-failing", text, details: [], advice: [], related: [] };
  const explanation = {
    kind: "node",
    id: manager!.id,
    name: "a",
    summary: "",
    findings: [finding],
  };
  vi.spyOn(control, "explain").mockResolvedValue(explanation as unknown as Explanation);
  const request = `GET /nodes/${manager!.id}/explain`;
  expect((await users.call("admin", request)).text).toContain(text);
  const answer = await users.call("read", request);
  expect(answer.text).toContain("cannot continue with stack shop");
  expect(answer.text).not.toContain("marker");
});
