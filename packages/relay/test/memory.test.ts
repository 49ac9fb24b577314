import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { memoryBytes } from "../src/memory.ts";
import { resolveOptions } from "../src/options.ts";
import { environmentOf } from "../src/tuning.ts";
import { temporaryDirectory } from "./support.ts";

afterEach(() => void vi.restoreAllMocks());

test.for<[string, string, Record<string, string>]>([
  ["a parent in version 2", "0::/a/b\n", { "a/memory.max": "5000\n", "a/b/memory.max": "max\n" }],
  ["memory.high", "0::/a\n", { "a/memory.max": "9000\n", "a/memory.high": "5000\n" }],
  ["a container in version 2", "0::/\n", { "memory.max": "5000\n" }],
  [
    "a parent in version 1",
    "5:cpu:/c\n4:memory:/a/b\n0::/c\n",
    { "memory/a/b/memory.stat": "rss 1\nhierarchical_memory_limit 5000\n", "c/memory.max": "1\n" },
  ],
  [
    "a container in version 1",
    "4:memory:/docker/a\n",
    { "memory/memory.stat": "hierarchical_memory_limit 5000\n" },
  ],
])("finds the limit of %s", ([, groups, files]) => {
  const root = temporaryDirectory();
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  write("proc/self/cgroup", groups);
  for (const [name, text] of Object.entries(files)) write(`sys/fs/cgroup/${name}`, text);
  expect(memoryBytes(root)).toBe(5_000);
});

test("a small machine gets one process with small heaps, unless the user has other settings", () => {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(512 * 2 ** 20);
  const settings = resolveOptions({ directory: "." });
  expect(settings.processesMax).toBe(1);
  expect(environmentOf(settings, {})).toEqual({
    MALLOC_MMAP_THRESHOLD_: "32768",
    NODE_OPTIONS: "--max-old-space-size=384 --max-semi-space-size=2 --v8-pool-size=1 ",
  });
  expect(environmentOf({ processesMax: 2 }, { NODE_OPTIONS: "--max-old-space-size=9" })).toEqual({
    NODE_OPTIONS: "--max-old-space-size=384 --max-semi-space-size=2 --max-old-space-size=9",
  });
});
