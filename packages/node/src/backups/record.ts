import type { Client } from "@waggle/client";
import { messageOf } from "../base/errors.ts";

/**
 * Records a completed backup in the swarm. Never rejects, because the backup is valid either way.
 */
export async function recordBackup(
  { swarm }: { readonly swarm: Pick<Client["swarm"], "recordBackup"> },
  options: { readonly withVolumes: boolean; readonly signal?: AbortSignal | undefined },
  say: (line: string) => void,
): Promise<void> {
  try {
    await swarm.recordBackup(options);
  } catch (error) {
    say(`Warning: the backup is complete, but the swarm has not recorded it: ${messageOf(error)}`);
  }
}
