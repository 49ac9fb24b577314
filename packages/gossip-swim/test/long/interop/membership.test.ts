// @module-tag serf
import { describe, expect, test } from "vitest";
import { newKey, sees } from "./agents.ts";
import { startPair } from "./pair.ts";

describe.each([
  ["in the clear", undefined],
  ["encrypted", newKey()],
])("a Serf cluster %s", (_, key) => {
  test.each(["ours", "serf"] as const)(
    "each sees the other alive with its tags, and updates of them; %s joins",
    async (joiner) => {
      const { serf, ours } = await startPair(key, joiner);
      await serf.setTags({ env: "test" });
      await ours.setTags({ role: "db" });
      await sees(ours, serf, { status: "alive", tags: { env: "test" } });
      await sees(serf, ours, { status: "alive", tags: { role: "db" } });
    },
  );

  test("`kill -9` of either is seen as failed by the other", { timeout: 60_000 }, async () => {
    const [one, two] = await Promise.all([startPair(key, "ours"), startPair(key, "serf")]);
    await Promise.all([one.ours.kill(), two.serf.kill()]);
    await Promise.all([
      sees(one.serf, one.ours, { status: "failed" }),
      sees(two.ours, two.serf, { status: "failed" }),
    ]);
    expect(two.ours.events()).toContainEqual(
      expect.objectContaining({ event: "failed", name: "s", by: "w" }),
    );
  });

  test("a graceful leave of either is seen as left by the other", async () => {
    const [one, two] = await Promise.all([startPair(key, "ours"), startPair(key, "serf")]);
    // Serf's own status depends on the machine: it is 1 if leaving takes more than three seconds.
    const [status] = await Promise.all([one.ours.interrupt(), two.serf.interrupt()]);
    expect(status).toBe(0);
    await Promise.all([
      sees(one.serf, one.ours, { status: "left" }),
      sees(two.ours, two.serf, { status: "left" }),
    ]);
    // Not as failed, not even for a moment.
    expect(two.ours.events().map(({ event }) => event)).not.toContain("failed");
  });
});
