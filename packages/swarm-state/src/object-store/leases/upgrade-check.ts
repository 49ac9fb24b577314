import { sleep } from "../../helpers/abort.ts";
import { StoreError } from "../../core/errors.ts";
import { LEASE_FORMAT } from "../formats.ts";
import { LEASE_POLL_MS } from "../limits.ts";
import type { LogCall } from "../log-call.ts";
import type { MemberFormat } from "../member.ts";
import type { LeaseContext } from "./context.ts";

/** How long the first lease of a group waits for all members to report a new release. */
const FORMAT_WAIT_MS = 2_000;

/**
 * Refuses the first lease of a group unless every member is known to understand it. A member that
 * applies only format 1 would stop at its entry.
 */
export async function checkMembers(context: LeaseContext, call: LogCall): Promise<void> {
  const { state, member, clock } = context;
  // This member may have missed the first lease, or a new member.
  await call.read();
  for (let waitedMs = 0; !state.schedule.isInUse; waitedMs += LEASE_POLL_MS) {
    const { formats } = member;
    if (formats === undefined) throw refusal("this member needs a newer @waggle/raft", "Update it");
    const old = formats.filter(({ supported = Infinity }) => supported < LEASE_FORMAT);
    const unknown = formats.filter(({ supported }) => supported === undefined);
    if (old.length + unknown.length === 0) return;
    // The report of a member that has just been updated may still be on its way.
    if (waitedMs < FORMAT_WAIT_MS && (await call.waitFor(sleep(clock, LEASE_POLL_MS)))) continue;
    throw old.length > 0
      ? refusal(
          `an earlier release runs on ${namesOf(old)}`,
          "Update @waggle/swarm-state and @waggle/raft there",
        )
      : refusal(
          `the release of ${namesOf(unknown)} is not known`,
          "Start or remove each member that is down",
        );
  }
}

function namesOf(members: readonly MemberFormat[]): string {
  return members.map(({ id }) => `member ${id}`).join(" and ");
}

function refusal(cause: string, advice: string): StoreError {
  return new StoreError(
    "members-too-old",
    `leases, locks and elections cannot be used yet: ${cause}. Nothing was written. ${advice}`,
  );
}
