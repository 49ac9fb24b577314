import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { createUsageReader } from "../../../src/docker/processes/group-usage.ts";
import { parseMounts } from "../../../src/system/mount-table.ts";
import { testFolder } from "../../support/folder.ts";

const ID = "c".repeat(64);

test.each([
  {
    version: 1,
    mounts: ["cpu rw - cgroup cgroup rw,cpu,cpuacct", "memory rw - cgroup cgroup rw,memory"],
    groups: `4:memory:/${ID}\n2:cpu,cpuacct:/${ID}\n0::/${ID}\n`,
    files: {
      [`cpu/${ID}/cpuacct.usage`]: "7000000\n",
      [`memory/${ID}/memory.usage_in_bytes`]: "900\n",
      [`memory/${ID}/memory.stat`]: "inactive_file 1\ntotal_inactive_file 100\n",
    },
  },
  {
    version: 2,
    mounts: ["all rw - cgroup2 cgroup2 rw"],
    groups: `0::/docker-${ID}.scope/init.scope\n`,
    files: {
      [`all/docker-${ID}.scope/cpu.stat`]: "usage_usec 7000\nuser_usec 1\n",
      [`all/docker-${ID}.scope/memory.current`]: "900\n",
      [`all/docker-${ID}.scope/memory.stat`]: "active_file 1\ninactive_file 100\n",
    },
  },
])("usage comes from control groups of version $version", async ({ mounts, groups, files }) => {
  const root = await testFolder();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), text);
  }
  const table = parseMounts(mounts.map((rest) => `30 25 0:26 / ${root}/${rest}\n`).join(""));
  const read = createUsageReader(table, groups, ID)!;
  expect(await read()).toEqual({ cpuMs: 7, memoryBytes: 800 });
  await rm(join(root, Object.keys(files)[1]!));
  expect(await read()).toBeUndefined();
  expect(createUsageReader(table, groups, "another")).toBeUndefined();
});
