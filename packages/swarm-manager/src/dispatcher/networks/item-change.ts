import { type NetworkItem, stateOfMember } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { Urgency } from "../urgency.ts";
import type { NetworkFeed } from "./network-feed.ts";

/** A service with this many ready tasks can wait a moment for one more. */
const ENOUGH_READY_TASKS = 5;

/** An item before and after a change. `undefined`: it is in no network. */
export interface ItemChange {
  readonly before: NetworkItem | undefined;
  readonly after: NetworkItem | undefined;
  /** Whether it is a member of which only the `MemberState` has changed. */
  readonly isOnlyState: boolean;
}

export function compareItems(
  before: NetworkItem | undefined,
  after: NetworkItem | undefined,
): ItemChange {
  const isOnlyState =
    before?.kind === "member" &&
    after?.kind === "member" &&
    deepEqual({ ...before, ...stateOfMember(after) }, { ...after, ...stateOfMember(after) });
  return { before, after, isOnlyState };
}

/** How soon the followers of a feed need a change that it does not have yet. */
export function urgencyOf({ before, after, isOnlyState }: ItemChange, feed: NetworkFeed): Urgency {
  if (before?.kind !== "member") return "shared";
  if (after?.kind !== "member") return before.ready ? "now" : "shared";
  if (before.ready && !after.ready) return "stop";
  if (!isOnlyState) return "shared";
  const changesTraffic = before.ready !== after.ready || before.isStandby !== after.isStandby;
  // A node has no service, and no other node takes its place.
  const hasEnough =
    after.serviceId !== "" && feed.readyCountOf(after.serviceId) >= ENOUGH_READY_TASKS;
  return changesTraffic && !hasEnough ? "shared" : "later";
}
