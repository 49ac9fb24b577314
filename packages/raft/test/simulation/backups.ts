import { createMemoryStore } from "@waggle/raft-storage/memory";
import type { ClientParts } from "./clients.ts";
import { nodeId, type RaftNode, restoreGroup } from "../../src/index.ts";
import { KeyValueMachine } from "./key-value-machine.ts";

/** Makes a backup, and checks that it begins with all writes that any member had applied before. */
export async function checkBackup(
  node: RaftNode,
  { cluster, count, fail }: Pick<ClientParts, "cluster" | "count" | "fail">,
): Promise<void> {
  const running = cluster.members.filter(({ isRunning }) => isRunning);
  const applied = running.map((member) => member.stateMachine.writes.join());
  const blocks: Uint8Array[] = [];
  for await (const block of node.backup()) blocks.push(block);
  const stateMachine = new KeyValueMachine(() => Promise.resolve());
  const backup = Buffer.concat(blocks);
  await restoreGroup({ id: nodeId(1_000), to: createMemoryStore, stateMachine, backup }).catch(
    fail,
  );
  const restored = stateMachine.writes.join();
  if (applied.every((writes) => restored.startsWith(writes))) count("a backup was restored");
  else fail(new Error(`the backup of member ${node.id} lacks writes`));
}
