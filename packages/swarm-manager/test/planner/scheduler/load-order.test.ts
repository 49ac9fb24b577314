import fc from "fast-check";
import { expect, test } from "vitest";
import { LoadOrder } from "../../../src/planner/scheduler/load-order.ts";
import { emptyUsage } from "../../../src/planner/node-usage.ts";
import { makeNode } from "../fixtures.ts";

const change = fc.record({ at: fc.nat(7), liveTasks: fc.nat(3), exists: fc.boolean() });

test("returns nodes in the order that sorting all of them gives", () => {
  fc.assert(
    fc.property(fc.array(fc.array(change)), fc.nat(8), (rounds, count) => {
      const order = new LoadOrder();
      const usages = Array.from({ length: 8 }, emptyUsage);
      for (const changes of rounds) {
        for (const { at, liveTasks, exists } of changes) {
          const node = exists ? makeNode(`n${at}`) : undefined;
          order.changed(Object.assign(usages[at]!, { liveTasks, node }));
        }
        const expected = usages
          .filter(({ node }) => node !== undefined && node.id !== "n3")
          .sort((a, b) => a.liveTasks - b.liveTasks);
        expect(order.first(count, ({ node }) => node.id !== "n3")).toEqual(
          expected.slice(0, count),
        );
      }
    }),
  );
});
