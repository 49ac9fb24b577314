import { existsSync, readFileSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

const ROOT = "/sys/fs/cgroup";

/** Whether the machine uses cgroup v1, in which each controller has its own hierarchy. */
export function hasVersion1(): boolean {
  return existsSync(join(ROOT, "memory/memory.stat"));
}

/**
 * The folder of a group that limits memory. With version 1 it is below the group of this process,
 * whose limit still holds.
 */
export function memoryGroupOf(name: string): string {
  if (!hasVersion1()) return join(ROOT, name);
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  return join(ROOT, "memory", own ?? "", name);
}

/**
 * Creates a group without swap. Resolves to the file that a process writes its pid to, to enter the
 * group.
 */
export async function limitMemory(group: string, bytes: number): Promise<string> {
  // With version 2, a group has either processes or groups below it.
  const entered = hasVersion1() ? group : join(group, "host");
  await mkdir(entered, { recursive: true });
  const settings = hasVersion1()
    ? { "memory.limit_in_bytes": bytes, "memory.swappiness": 0 }
    : { "memory.max": bytes, "memory.swap.max": 0, "host/memory.max": bytes };
  for (const parent of hasVersion1() ? [] : [dirname(group), group]) {
    await writeFile(join(parent, "cgroup.subtree_control"), "+memory");
  }
  for (const [name, value] of Object.entries(settings)) {
    await writeFile(join(group, name), String(value));
  }
  return join(entered, "cgroup.procs");
}

/** Reads a control group's unreclaimable memory: anonymous pages and shared memory. */
export async function usedMemoryOf(group: string): Promise<number> {
  const text = await readFile(join(group, "memory.stat"), "utf8");
  const fields = hasVersion1() ? /^total_(?:rss|shmem) (\d+)/gm : /^(?:anon|shmem) (\d+)/gm;
  return [...text.matchAll(fields)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

/**
 * A shell script that starts up to 80 processes of 16 MB, and exits with `exitCode` when the kernel
 * has killed one. So a node and its relay are larger than each of them.
 */
export function scriptThatTakesAllMemory(exitCode: number): string {
  return `trap 'exit ${exitCode}' USR1
  for _ in $(seq 80); do (dd if=/dev/zero bs=16M count=1 || kill -USR1 $$) | sleep 600 & done; wait; exit 1`;
}
