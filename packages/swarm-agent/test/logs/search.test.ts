import { expect, test } from "vitest";
import { type LogSource, searchSources } from "../../src/logs/search.ts";
import { collectAll } from "../support/folder.ts";

test("the merge of many overlapping logs is ordered, and its work is not quadratic", async () => {
  const count = 1_000;
  let comparisons = 0;
  const lineAt = (ms: number) => ({
    stream: "stdout" as const,
    text: Buffer.from(String(ms)),
    get timestampMs() {
      comparisons += 1;
      return ms;
    },
  });
  const sources = Array.from({ length: count }, (_, index): LogSource => ({
    origin: { taskId: String(index), serviceId: "job", service: "job" },
    fromMs: -index,
    toMs: Infinity,
    async *read() {
      yield await Promise.resolve([lineAt((index * 7) % count), lineAt(count + index)]);
    },
  }));
  const found = await collectAll(searchSources(sources, {}));
  expect(comparisons).toBeLessThan(100 * count);
  const lines = found.flatMap((each) => ("lines" in each ? each.lines : []));
  expect(lines.map(({ timestampMs }) => timestampMs)).toEqual([...Array(2 * count).keys()]);
});
