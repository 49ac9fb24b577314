import { sleep } from "../../helpers/abort.ts";
import { checkedTime } from "../../core/options.ts";
import { isStoreError } from "../../core/errors.ts";
import type { StarvationGuard } from "../contention.ts";
import { encodeLeaseEntry } from "../formats.ts";
import { STARVATION_BACKOFF_MS } from "../limits.ts";
import type { LogCall } from "../log-call.ts";
import type { Member } from "../member.ts";
import type { StoreClock } from "../options.ts";
import type { ObjectState } from "../state.ts";
import type { LeaseCommand } from "./commands.ts";
import { Deadline } from "./deadline.ts";
import { LEASE_BACKOFF_MS_MAX } from "./limits.ts";

/** The parts of a store that its leases use. */
export interface LeaseContext {
  readonly state: ObjectState;
  readonly member: Member;
  readonly clock: StoreClock;
  readonly starvationGuard: StarvationGuard;
  /** Whether the store has a watch or a listener. */
  readonly isWatched: () => boolean;
  /** Gets the errors of background work. */
  readonly report: (error: unknown) => void;
}

export function encodeCommand({ clock }: LeaseContext, command: LeaseCommand): Uint8Array {
  return encodeLeaseEntry({ ...command, nowMs: checkedTime(clock.now()) });
}

/** Resolves to the index of the command, or to undefined if it had no effect. */
export async function submitCommand(
  context: LeaseContext,
  command: LeaseCommand,
  call: LogCall,
): Promise<number | undefined> {
  const { member, starvationGuard } = context;
  const mayWrite = command.type === "tick" ? command.ids.length > 0 : command.type !== "renew";
  if (mayWrite && starvationGuard.isStarvedByLeases) await backOff(context, call);
  try {
    return await call.submit(encodeCommand(context, command));
  } catch (error) {
    member.noteFailure(error);
    throw error;
  }
}

/** Lets a starving transaction commit first. Leaves the call at least half of its time. */
async function backOff(context: LeaseContext, call: LogCall): Promise<void> {
  const { clock, member, starvationGuard } = context;
  const deadline = new Deadline(clock, Math.min(LEASE_BACKOFF_MS_MAX, call.timeoutMs / 2));
  while (starvationGuard.isStarvedByLeases && member.isRunning && !deadline.hasPassed) {
    await sleep(clock, STARVATION_BACKOFF_MS);
  }
  deadline.cancel();
}

/** Whether a call has failed because the group could not be reached. */
export function isOutage(error: unknown): boolean {
  return isStoreError(error) && (error.code === "unavailable" || error.code === "unknown-outcome");
}
