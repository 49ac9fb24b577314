import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { LocalNode } from "../index.ts";

/**
 * The folders in which a node keeps networks and secrets. All hosts share the memory of this
 * machine.
 */
export async function foldersInMemory(nodeId: string): Promise<string[]> {
  const found = ["/run", "/dev/shm"].map(async (parent) =>
    (await readdir(parent))
      .filter((name) => name.startsWith(`waggle-${nodeId}`))
      .map((name) => join(parent, name)),
  );
  return (await Promise.all(found)).flat();
}

/**
 * Makes the node treat its next start as a reboot, by deleting its record. The real boot id does
 * not change, since all hosts share the machine's.
 */
export async function forgetBoot({ dataDirectory }: LocalNode): Promise<void> {
  await rm(join(dataDirectory, "agent/contact.json"), { force: true });
}
