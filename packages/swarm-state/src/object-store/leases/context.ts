import { checkedTime } from "../../core/options.ts";
import { isStoreError } from "../../errors.ts";
import { encodeLeaseEntry } from "../formats.ts";
import type { LogCall } from "../log-call.ts";
import type { Member } from "../member.ts";
import type { StoreClock } from "../options.ts";
import type { ObjectState } from "../state.ts";
import type { LeaseCommand } from "./commands.ts";

/** The parts of a store that its leases use. */
export interface LeaseContext {
  readonly state: ObjectState;
  readonly member: Member;
  readonly clock: StoreClock;
  /** Gets the errors of background work. */
  readonly report: (error: unknown) => void;
}

/** Resolves to the index of the command, or to undefined if it had no effect. */
export async function submitCommand(
  { clock, member }: LeaseContext,
  command: LeaseCommand,
  call: LogCall,
): Promise<number | undefined> {
  try {
    return await call.submit(encodeLeaseEntry({ ...command, nowMs: checkedTime(clock.now()) }));
  } catch (error) {
    member.noteFailure(error);
    throw error;
  }
}

/** Whether a call has failed because the group could not be reached. */
export function isOutage(error: unknown): boolean {
  return isStoreError(error) && (error.code === "unavailable" || error.code === "unknown-outcome");
}
