// Copies that wait for those of other nodes, so that all show one instant.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { openCopies } from "../../support/copies.ts";

vi.setConfig({ testTimeout: 120_000 });

const moment = "moment";

describe("copies of one instant", { tags: ["root"] }, () => {
  test("the pause begins when all copies are ready, and lasts until all have paused", async () => {
    const { copy, describe: describeVolumes, sh, stored } = await openCopies();
    const steps: string[] = [];
    await copy({
      moment,
      mustPause: true,
      onBarrier: async (barrier) => {
        if (barrier === "paused") await new Promise((resolve) => setTimeout(resolve, 300));
        else sh(`touch a/${barrier}`);
        steps.push(barrier);
      },
      onPause: () => steps.push("pause"),
      onResume: () => steps.push("resume"),
    });
    expect(steps).toEqual(["sent", "ready", "pause", "paused", "resume"]);
    expect(await stored()).toBe(describeVolumes());
  });

  test("idle volumes are not paused, and their copy fails if they change before the instant", async () => {
    const { copy, sh } = await openCopies();
    // The times of fresh files do not show yet that they are idle.
    const later = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 5_000);
    onTestFinished(() => later.mockRestore());
    expect((await copy({ moment })).pauses).toBe(0);
    const late = copy({
      moment,
      onBarrier: (barrier) => barrier === "paused" && sh("touch a/late"),
    });
    await expect(late).rejects.toMatchObject({ code: "unavailable" });
  });

  test("a point keeps its revision and its moment", async () => {
    const { copy, points } = await openCopies();
    const origin = { stackId: "shop", revision: 3, isDeployed: true, undone: [2] };
    await copy({ keepMs: 3_600_000, origin, moment });
    await copy({ keepMs: 3_600_000 });
    expect(await points()).toMatchObject([{ origin, moment }, { origin: undefined }]);
  });
});
