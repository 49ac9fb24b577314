import { describe, expect, test } from "vitest";
import { Ledger, type Revision } from "../soak-hosts/ledger.ts";

async function ledgerAfter(
  ...writes: readonly [Revision, "confirmed" | "failed"][]
): Promise<Ledger> {
  const ledger = new Ledger();
  for (const [revision, outcome] of writes) {
    const send = () =>
      outcome === "failed" ? Promise.reject(new Error("no leader")) : Promise.resolve();
    await ledger.write("configs", "a", revision, send).catch(() => undefined);
  }
  return ledger;
}

describe("the ledger of the campaign on hosts", () => {
  test("reports a confirmed create, update or removal that is lost", async () => {
    const updated = await ledgerAfter([1, "confirmed"], [2, "confirmed"]);
    expect(updated.compare("configs", new Map([["a", 2]]))).toEqual([]);
    expect(updated.compare("configs", new Map())).toEqual(["configs/a is absent, not 2"]);
    expect(updated.compare("configs", new Map([["a", 1]]))).toEqual(["configs/a is 1, not 2"]);
    const removed = await ledgerAfter([1, "confirmed"], ["absent", "confirmed"]);
    expect(removed.compare("configs", new Map([["a", 1]]))).toEqual(["configs/a is 1, not absent"]);
  });

  test("accepts both outcomes of a failed write, until one was seen", async () => {
    const ledger = await ledgerAfter([1, "confirmed"], [2, "failed"]);
    expect(ledger.certain("configs")).toEqual([]);
    expect(ledger.compare("configs", new Map([["a", 1]]))).toEqual([]);
    expect(ledger.compare("configs", new Map([["a", 2]]))).toEqual([]);
    ledger.settle("configs", new Map([["a", 2]]));
    expect(ledger.compare("configs", new Map([["a", 1]]))).toEqual(["configs/a is 1, not 2"]);
  });
});
