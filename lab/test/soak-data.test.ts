import { describe, expect, test } from "vitest";
import { Deployments, type Outcome } from "../soak-hosts/data/deployments.ts";
import { Rows } from "../soak-hosts/data/rows.ts";

const confirm = (): Promise<void> => Promise.resolve();

describe("the rows of the campaign on hosts", () => {
  test("a confirmed row must be there, and one without an answer may be", async () => {
    const rows = new Rows();
    await rows.write(confirm);
    await expect(rows.write(() => Promise.reject(new Error("no answer")))).rejects.toThrow();
    const compare = rows.expect();
    await rows.write(confirm);
    expect([compare([1]), compare([1, 2, 3])]).toEqual([[], []]);
    expect(rows.expect()([2])).toEqual(["2 rows from 1 to 3 were confirmed and are lost"]);
  });

  test("an import removes the rows since its export, and perhaps those written while it runs", async () => {
    const rows = new Rows();
    await rows.write(confirm);
    await rows.write(confirm);
    await rows.import(1, () => rows.write(confirm));
    await rows.write(confirm);
    const compare = rows.expect();
    expect([compare([1, 4]), compare([1, 3, 4])]).toEqual([[], []]);
    expect(compare([1, 2, 4])).toEqual(["1 rows from 2 to 2 outlived an import"]);
    expect(compare([])).toEqual(["2 rows from 1 to 4 were confirmed and are lost"]);
  });
});

describe("the deployments of the campaign on hosts", () => {
  function after(...all: readonly [beganAtMs: number, endedAtMs: number, Outcome][]): Deployments {
    const deployments = new Deployments();
    for (const [beganAtMs, endedAtMs, outcome] of all) {
      const number = deployments.begin(undefined, beganAtMs);
      deployments.end(number, { endedAtMs, outcome, unreachableTasks: ["away"] });
    }
    return deployments;
  }

  test("the last deployed one must serve, unless another overlaps with it or has an open outcome", () => {
    expect(after([0, 1, "deployed"], [2, 3, "deployed"], [4, 5, "rolled back"]).possible()).toEqual(
      [2],
    );
    expect(after([0, 3, "deployed"], [1, 2, "deployed"], [4, 5, "open"]).possible()).toEqual([
      1, 2, 3,
    ]);
  });

  test("a migration must not start after the rollback, unless its node could not be told", () => {
    const deployments = after([0, 10, "rolled back"], [0, 10, "open"]);
    expect(deployments.judgeStart(1, "task", 11)).toContain("after that was rolled back");
    expect(deployments.judgeStart(1, "task", 9)).toBeUndefined();
    expect(deployments.judgeStart(1, "away", 11)).toBeUndefined();
    expect(deployments.judgeStart(2, "task", 11)).toBeUndefined();
  });
});
