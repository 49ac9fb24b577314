import { onAbort } from "../../helpers/abort.ts";
import { StoreError } from "../../core/errors.ts";
import { LEASE_BATCH_MAX } from "../limits.ts";
import type { StoppingLog } from "../member.ts";
import { encodeCommand, type LeaseContext } from "./context.ts";

/** What a member would leave behind if it stopped now. */
export interface Holdings {
  readonly leases: () => readonly number[];
  readonly grantsInFlight: ReadonlySet<Promise<unknown>>;
}

/**
 * Revokes the leases of a member that is being stopped, so that the next holders need not wait for
 * their expiry. Returns undefined if there are none. Raft limits how long it may take, and logs
 * a failure.
 */
export function handOver(
  context: LeaseContext,
  holdings: Holdings,
  log: StoppingLog,
): Promise<void> | undefined {
  if (holdings.leases().length + holdings.grantsInFlight.size === 0) return undefined;
  return revokeAll(context, holdings, log);
}

async function revokeAll(
  context: LeaseContext,
  { leases, grantsInFlight }: Holdings,
  log: StoppingLog,
): Promise<void> {
  // The signals of all holders abort with this one, and so before any successor wins.
  await new Promise<void>((resolve) => onAbort(context.member.stopped, resolve));
  for (;;) {
    const batch = leases()
      .filter((id) => context.state.schedule.ttlOf(id) !== undefined)
      // Waiters go first, so that none of them wins on the way.
      .sort((a, b) => b - a)
      .slice(0, LEASE_BATCH_MAX);
    if (batch.length === 0) {
      if (grantsInFlight.size === 0) return;
      await Promise.allSettled(grantsInFlight);
      continue;
    }
    try {
      await Promise.all(
        batch.map((id) => log.submit(encodeCommand(context, { type: "revoke", id }))),
      );
    } catch (cause) {
      const message = "this member may not have released its locks; they expire instead";
      throw new StoreError("unavailable", message, { cause });
    }
  }
}
