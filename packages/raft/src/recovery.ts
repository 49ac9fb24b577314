import {
  COUNTER_MAX,
  logIndex,
  NO_NODE,
  type NodeId,
  type SnapshotMetadata,
  term,
} from "@waggle/raft-core";
import type { RaftStore, StoredState } from "@waggle/raft-storage";
import { type Clock, systemClock } from "./clock.ts";
import type { ProposalResult } from "./replica/proposals/proposals.ts";
import type { AppliedEntry, StateMachine } from "./state-machine.ts";
import { checkMethods, checkType, copyBytes } from "./arguments.ts";
import { readBackup } from "./backup/read-backup.ts";
import { confChangeOf } from "@waggle/raft-core/codec";
import { invalidArgument, isRaftNodeError, RaftNodeError } from "./errors.ts";
import { GuardedMachine } from "./guards/machine.ts";
import { loadInitialState, saveAndVerifySnapshot } from "./guards/store.ts";
import { createIdentity } from "./identity/stored-identity.ts";
import { RECOVERY_GAP_DEFAULT, RECOVERY_SLICE_MS } from "./limits.ts";
import { checkInteger } from "./options.ts";
import { EMPTY_STATE_INDEX, restoreNewest } from "./replica/apply/applier.ts";
import { membersOf } from "./replica/base/members.ts";

const GAP_EPOCH_MS = Date.UTC(2026, 0);
/** How far the clock must have passed a restored group's numbers to be trusted: one second. */
const CLOCK_LEAD_MIN = 1_000_000;

/** The index of a log entry, and its term. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** Options of both {@link recoverGroup} and {@link restoreGroup}. */
export interface NewGroupOptions<R = unknown> {
  /** The only member of the new group. No member of the old group ever had this id. */
  readonly id: NodeId;
  /** Opens the empty store of the new member. It is closed at the end. Not called in a dry run. */
  readonly to: () => RaftStore | Promise<RaftStore>;
  /** Does everything but open and write the new store. Default false. */
  readonly dryRun?: boolean | undefined;
  /**
   * Changes the state before it is saved, for example to delete what belongs to the lost members.
   * `apply` passes a command to the state machine as the next entry; await each call. Default: no
   * changes.
   */
  readonly amend?:
    | ((apply: (data: Uint8Array) => Promise<ProposalResult<R>>) => Promise<unknown>)
    | undefined;
  /**
   * Number of indexes and terms to skip, at least 1: the lost members may have used them, for
   * example as versions or fencing tokens. Default: 1 000 000 000, or as many more as it takes to
   * reach the number of microseconds since 2026. So a second restore of a backup does not repeat
   * the first one's versions. A group that was itself restored skips only to that number, if that
   * is at least 1 000 000 ahead.
   */
  readonly gap?: number | undefined;
  /** The time for the default of `gap`, in milliseconds since 1970. Default: `Date.now()`. */
  readonly nowMs?: number | undefined;
}

/** Options of {@link recoverGroup}. */
export interface RecoverGroupOptions<R = unknown> extends NewGroupOptions<R> {
  /**
   * The store of a surviving member that is stopped. Nothing is appended to it. It is closed at the
   * end.
   */
  readonly from: RaftStore;
  /**
   * The state machine, in its initial state. Afterwards it has the recovered state, also in a dry
   * run.
   */
  readonly stateMachine: StateMachine<R>;
  /** Used to yield to the event loop every 10 ms. Default: the system clock. */
  readonly clock?: Clock | undefined;
}

/** Options of {@link restoreGroup} for a backup that `node.backup()` made. */
export interface RestoreBackupOptions<R = unknown> extends NewGroupOptions<R> {
  /**
   * The state machine, in its initial state. Afterwards it has the restored state, also in a dry
   * run. Discard it after an error.
   */
  readonly stateMachine: StateMachine<R>;
  /** The bytes, or a stream of them such as `createReadStream(path)`. */
  readonly backup: AsyncIterable<Uint8Array> | Uint8Array;
}

/** Options of {@link restoreGroup} for a backup in your own format. */
export interface RestoreGroupOptions<R = unknown> extends NewGroupOptions<R> {
  /** A state machine that already holds the backup's state. */
  readonly stateMachine: StateMachine<R>;
  /** The applied index and the term of the member that made the backup. */
  readonly last: LogPosition;
}

/** What {@link recoverGroup} found and wrote. */
export interface RecoveryReport {
  /**
   * The last entry of the old log. Recover from the survivor with the highest term here, then the
   * highest index.
   */
  readonly last: LogPosition;
  /**
   * Entries at the end that were applied although this member did not know them to be committed.
   */
  readonly uncommittedEntries: number;
  /** Committed entries that the store is known to have lost. Later ones may be missing too. */
  readonly missingEntries: number;
  /** Everyone that the old log names as a member. None of them may run again with its store. */
  readonly formerMembers: readonly NodeId[];
  /** The position of the new group's first snapshot. */
  readonly start: LogPosition;
}

/**
 * Creates the store of a new group with one member from the log of a group that has lost its
 * majority. Applies all entries, including those that are not known to be committed: the lost
 * members may have committed them. Commands that only the lost members had are gone. Start the new
 * member with the survivor's old id in `formerIds`.
 * @throws RaftNodeError `invalid-argument`, `state-machine`; errors of the stores and of `amend`.
 *   The old log is unchanged; delete the new one before you try again.
 */
export async function recoverGroup<R>(options: RecoverGroupOptions<R>): Promise<RecoveryReport> {
  checkType("options", options, "object");
  const { from, id } = options;
  checkMethods("from", from, ["initial", "close"]);
  const { highestTerm, ...found } = await useAndClose(from, async () => {
    const stored = from.initial();
    const log = describeLog(stored);
    checkOptions(options);
    checkNewId(id, log.formerMembers);
    await replay(stored, options);
    return log;
  });
  const last = { index: found.last.index + found.missingEntries, term: highestTerm };
  return { ...found, start: await restoreGroup({ ...options, last }) };
}

/**
 * Creates the store of a new group with one member from a backup. Resolves to the position of the
 * group's first snapshot.
 * @throws like {@link recoverGroup}. A backup that is incomplete or damaged gives
 *   `invalid-argument`, before `to` is called.
 */
export async function restoreGroup<R>(
  options: RestoreBackupOptions<R> | RestoreGroupOptions<R>,
): Promise<LogPosition> {
  checkOptions(options);
  const { id } = options;
  const stateMachine = new GuardedMachine(options.stateMachine, { mayHaveState: true });
  const last = "last" in options ? checkLast(options) : await loadBackup(options);
  // A snapshot at the index of the empty state would never be restored.
  let index = logIndex(skipAhead(Math.max(last.index, EMPTY_STATE_INDEX), options));
  // Commands are chained, so the snapshot includes those that `amend` did not await, and is never
  // taken after a failed one.
  let amended: Promise<unknown> = Promise.resolve();
  await options.amend?.(async (data) => {
    const entry = {
      index: (index = logIndex(index + 1)),
      data: copyBytes("a command", data, 0, Infinity),
    };
    const result = amended.then(() => applyOne(stateMachine, entry));
    amended = result;
    return { index: entry.index, result: await result };
  });
  await amended;
  const start = { index, term: term(skipAhead(last.term, options)) };
  if (options.dryRun === true) return start;
  const store = await options.to();
  checkMethods("the result of to()", store, ["initial", "append", "close"]);
  await useAndClose(store, async () => {
    const { hardState, snapshot, entries } = loadInitialState(store, "to()");
    if ((hardState ?? snapshot ?? entries[0]) !== undefined) {
      throw invalid("the store for the new group already has a log; pass an empty one");
    }
    const others = { learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
    const metadata = { ...start, confState: { voters: [id], ...others } };
    await createIdentity(store, [id]);
    await saveAndVerifySnapshot(store, stateMachine.snapshot(), { metadata, truncateLog: true });
    const first = { term: start.term, vote: NO_NODE, commit: start.index };
    await store.append({ hardState: first, entries: [], sync: true });
  });
  return start;
}

function loadBackup({
  id,
  backup,
  stateMachine,
}: Omit<RestoreBackupOptions, "amend">): Promise<LogPosition> {
  return readBackup(backup, async (snapshot) => {
    checkNewId(id, [...membersOf(snapshot.metadata.confState)]);
    const store = { openSnapshot: () => Promise.resolve(snapshot) };
    await restore({ store, stateMachine: new GuardedMachine(stateMachine) }, snapshot.metadata);
  });
}

function checkLast(options: {
  readonly last: LogPosition;
  readonly backup?: unknown;
}): LogPosition {
  const { last, backup } = options;
  if (backup !== undefined) throw invalid("pass either backup or last");
  checkType("last", last, "object");
  checkInteger("last.index", last.index, 0);
  checkInteger("last.term", last.term, 0);
  return last;
}

function checkNewId(id: NodeId, formerMembers: readonly NodeId[]): void {
  if (!formerMembers.includes(id)) return;
  throw invalid(`${id} is an id of the old group; choose one that no member ever had`);
}

/** Returns an index or a term that the old group has not reached. */
function skipAhead(
  last: number,
  { gap, nowMs = Date.now() }: Pick<NewGroupOptions, "gap" | "nowMs">,
): number {
  if (gap !== undefined) return last + gap;
  // The bound keeps a clock that is far ahead from using up the numbers.
  const microseconds = Math.min((nowMs - GAP_EPOCH_MS) * 1_000, COUNTER_MAX / 2);
  // A restored group's numbers came from the clock. The whole gap would overtake it, and the next
  // restore would then start at the same number or below.
  const wasRestored = last >= RECOVERY_GAP_DEFAULT;
  if (wasRestored && microseconds >= last + CLOCK_LEAD_MIN) return microseconds;
  return Math.max(last + RECOVERY_GAP_DEFAULT, microseconds);
}

function checkOptions<R>(options: Omit<RestoreGroupOptions<R>, "last">): void {
  checkType("options", options, "object");
  checkMethods("stateMachine", options.stateMachine, ["apply", "snapshot", "restore"]);
  checkType("dryRun", options.dryRun ?? false, "boolean");
  if (options.dryRun !== true) checkType("to", options.to, "function");
  if (options.amend !== undefined) checkType("amend", options.amend, "function");
  const { id, gap = 1, nowMs = 0 } = options;
  checkInteger("id", id, 1);
  checkInteger("gap", gap, 1);
  checkInteger("nowMs", nowMs, 0);
}

function describeLog(
  stored: StoredState,
): Omit<RecoveryReport, "start"> & { readonly highestTerm: number } {
  const { hardState, snapshot, entries } = stored;
  // Every member gets its first state as a snapshot.
  if (snapshot === undefined) {
    throw invalid("the old store has no log; check its directory, or use another survivor");
  }
  const last = entries.findLast(({ index }) => index > snapshot.index) ?? snapshot;
  const commit = Math.max(hardState?.commit ?? 0, snapshot.index);
  const changed = entries.flatMap((entry) => confChangeOf(entry)?.changes ?? []);
  const members = new Set([...membersOf(snapshot.confState), ...changed.map(({ node }) => node)]);
  members.delete(NO_NODE);
  return {
    last: { index: last.index, term: last.term },
    uncommittedEntries: Math.max(0, last.index - commit),
    missingEntries: Math.max(0, commit - last.index),
    formerMembers: [...members],
    highestTerm: Math.max(hardState?.term ?? 0, last.term),
  };
}

async function replay<R>(
  { snapshot, entries }: StoredState,
  { from: store, stateMachine: given, clock = systemClock }: RecoverGroupOptions<R>,
): Promise<void> {
  const stateMachine = new GuardedMachine(given);
  const restored = snapshot && (await restore({ store, stateMachine }, snapshot));
  let sliceEndMs = clock.now() + RECOVERY_SLICE_MS;
  for (const { index, kind, data } of entries) {
    if (index <= (restored?.index ?? 0) || kind !== "normal" || data.byteLength === 0) continue;
    await applyOne(stateMachine, { index, data });
    if (clock.now() < sliceEndMs) continue;
    await new Promise<void>((resolve) => {
      if (clock.soon === undefined) clock.setTimer(0, resolve);
      else clock.soon(resolve);
    });
    sliceEndMs = clock.now() + RECOVERY_SLICE_MS;
  }
}

function restore(...call: Parameters<typeof restoreNewest>): Promise<SnapshotMetadata> {
  return restoreNewest(...call).catch((error: unknown) => {
    if (!isRaftNodeError(error) || error.code !== "state-machine") throw error;
    throw machineFailed("to restore the snapshot", error);
  });
}

async function applyOne<R>(stateMachine: StateMachine<R>, entry: AppliedEntry): Promise<R> {
  try {
    return (await stateMachine.apply([entry]))[0] as R;
  } catch (cause) {
    throw machineFailed(`at entry ${entry.index}`, cause);
  }
}

function machineFailed(where: string, error: unknown): RaftNodeError {
  const cause = isRaftNodeError(error) ? (error.cause ?? error) : error;
  const message = `the state machine failed ${where}, and nothing was written: ${String(cause)}`;
  return new RaftNodeError("state-machine", message, { cause });
}

async function useAndClose<T>(store: RaftStore, use: () => Promise<T>): Promise<T> {
  const result = await use().catch(async (error: unknown) => {
    // The caller must see the first error.
    await store.close().catch(() => undefined);
    throw error;
  });
  await store.close();
  return result;
}

function invalid(reason: string): RaftNodeError {
  return invalidArgument(`nothing was written: ${reason}`);
}
