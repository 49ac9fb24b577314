import type { PushPullMessage, StateEntry } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import type { Membership } from "../members/membership.ts";
import { noBytes } from "../../codec/bytes.ts";
import { smallClusterMembersMax, stateEntryBytes, streamHeaderBytes } from "../../limits.ts";
import { sendToDistributor } from "../dissemination/batches.ts";
import { toMember } from "../members/announcement.ts";

/** A node that knows at most this share of the members in a peer's state is catching up. */
const CATCHING_UP_SHARE_MAX = 1 / 8;

/** Returns this node's state: all members or the matching ones, the local one first. */
export function stateMessage(
  ctx: Context,
  { isJoin, isWanted }: { readonly isJoin: boolean; readonly isWanted?: (slot: Slot) => boolean },
): PushPullMessage {
  const { roster, config, hooks, random } = ctx;
  const userState = isWanted === undefined ? (hooks.userState?.(isJoin) ?? noBytes) : noBytes;
  const entries: StateEntry[] = [];
  let leftBytes = config.streamBytesMax - streamHeaderBytes - userState.length;
  const put = (slot: Slot): void => {
    if (isWanted?.(slot) === false) return;
    const entry = entryOf(ctx, slot);
    leftBytes -= bytesOf(entry);
    if (leftBytes >= 0) entries.push(entry);
  };
  if (isWanted === undefined) put(roster.self);
  // Starts at a random member, so that a state that is too large sends a different part each time.
  const end = roster.directory.end;
  const start = Math.floor(random.next() * end);
  for (let at = 0; at < end; at += 1) {
    const slot = (start + at) % end;
    const isOther = slot !== roster.self || isWanted !== undefined;
    if (roster.has(slot) && isOther) put(slot);
  }
  return { type: "push-pull", isJoin, entries, userState };
}

function entryOf({ roster }: Context, slot: Slot): StateEntry {
  const announcement = roster.announcementOf(slot);
  const incarnation = roster.incarnationOf(slot);
  const state = roster.stateOf(slot);
  // An accusation may have raised the known incarnation above that of the last announcement.
  return incarnation === announcement.incarnation
    ? { announcement, state }
    : { announcement: { ...announcement, incarnation }, state };
}

/** Maximum size of an entry on the wire. A UTF-16 unit takes up to three bytes. */
function bytesOf({ announcement: { name, meta } }: StateEntry): number {
  return stateEntryBytes + 3 * name.length + meta.length;
}

/**
 * Merges a peer's state. Returns false if the application refuses the join, or if the peer is this
 * node.
 * @param knownBefore - The number of members that this node knew when the exchange began.
 */
export function mergeState(
  ctx: Context,
  membership: Membership,
  message: PushPullMessage,
  knownBefore: number = ctx.roster.size,
): boolean {
  const { hooks, localName } = ctx;
  const { entries, isJoin, userState } = message;
  if (isJoin && hooks.mayMerge !== undefined) {
    const members = entries.map(({ announcement, state }) => toMember(announcement, state));
    if (!hooks.mayMerge(members)) return false;
  }
  for (const entry of entries) membership.merge(entry);
  if (hasCaughtUp(ctx, entries, knownBefore)) dropRumours(ctx, entries);
  if (userState.length > 0) hooks.mergeUserState?.(userState, isJoin);
  // Detect an exchange with this node itself: nodes of this package list themselves first. Other
  // implementations may list this node first by chance, but they drop its extensions.
  const [first] = entries;
  return first?.announcement.name !== localName || first.announcement.extensions === 0;
}

/**
 * Whether this node has just learned most of a large cluster. The members that it knew must belong
 * to that cluster too. Otherwise two clusters merge, and only this node can tell its own.
 */
function hasCaughtUp(ctx: Context, entries: readonly StateEntry[], knownBefore: number): boolean {
  const { roster, localName } = ctx;
  if (entries.length <= smallClusterMembersMax) return false;
  if (knownBefore === 1) return true;
  if (knownBefore > entries.length * CATCHING_UP_SHARE_MAX) return false;
  const listed = entries.filter(
    ({ announcement: { name } }) => name !== localName && roster.find(name) !== undefined,
  );
  return listed.length === roster.size - 1;
}

/**
 * Cancels the broadcasts queued by catching up with a large cluster, after a join or a restart.
 * Nearly all others know these members. Spreading them would send each member the whole list again,
 * take minutes, and delay real updates.
 */
function dropRumours(ctx: Context, entries: readonly StateEntry[]): void {
  for (const { announcement, state } of entries) {
    if (state === "alive" && announcement.name !== ctx.localName) {
      ctx.cancelBroadcast(announcement.name);
    }
  }
  sendToDistributor(ctx, ctx.localName);
}
