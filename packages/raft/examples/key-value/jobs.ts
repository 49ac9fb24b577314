import type { SwimDriver } from "@waggle/gossip-swim/driver";
import type { RaftNode, LeadershipTerm } from "@waggle/raft";
import type { Store } from "./store.ts";
import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { nodeId } from "@waggle/raft";

/**
 * Makes a voter of each member that gossip has found. It removes none: a member that seems dead may
 * come back.
 */
export async function addMembers(
  node: RaftNode,
  gossip: SwimDriver,
  { signal }: LeadershipTerm,
): Promise<never> {
  for (;;) {
    for (const { name, state } of gossip.members()) {
      const id = nodeId(Number(name));
      if (state !== "alive" || node.status().core.confState.voters.includes(id)) continue;
      await node.addMember(id, undefined, { signal }).then(
        () => console.log(`added member ${id}`),
        (error: unknown) => console.log(`member ${id} is not added yet: ${String(error)}`),
      );
    }
    await sleep(200, undefined, { signal });
  }
}

/**
 * Exports all values once a second to a folder that the members share. A leader that was frozen may
 * write once more, with old values. So the fencing token is the name of the file, and readers take
 * the one with the highest number.
 */
export async function exportValues(
  store: Store,
  folder: string,
  { signal, token }: LeadershipTerm,
): Promise<never> {
  const file = join(folder, `${token}.json`);
  console.log(`leading; exports to ${file}`);
  await mkdir(folder, { recursive: true });
  for (;;) {
    await writeFile(`${file}.tmp`, JSON.stringify(Object.fromEntries(store.values)));
    await rename(`${file}.tmp`, file);
    await sleep(1_000, undefined, { signal });
  }
}
