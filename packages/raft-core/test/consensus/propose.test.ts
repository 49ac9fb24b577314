import { expect, test } from "vitest";
import { encodeConfChange } from "../../src/codec/conf-change.ts";
import { nodeId } from "../../src/index.ts";
import type { ConfChange } from "../../src/index.ts";
import { Single } from "../paper/single.ts";

// Guards against adding the size of a refused change but subtracting that of the empty entry that
// replaces it.
test("a refused membership change does not count as uncommitted bytes", () => {
  const single = new Single([1], { maxUncommittedBytes: 40 });
  single.core.campaign();
  single.run();
  const impossible: ConfChange = {
    transition: "auto",
    changes: [{ type: "remove", node: nodeId(1) }],
    context: new Uint8Array(100),
  };
  for (let time = 0; time < 3; time += 1) {
    single.core.proposeEntries([{ kind: "conf-change-v2", data: encodeConfChange(impossible) }]);
    single.run();
  }
  // The first proposal is accepted only when nothing waits; the second exceeds the limit.
  single.core.propose([new Uint8Array(1)]);
  expect(() => {
    single.core.propose([new Uint8Array(10)]);
  }).toThrow("wait for their commit");
  single.run();
  expect(single.core.status().commit).toBe(single.core.status().lastIndex);
  single.propose("a").propose("b");
  expect(single.core.status().lastIndex).toBe(8);
});
