import { bootstrapState, createRaftCore, type InitialState, NO_NODE } from "@waggle/raft-core";
import type { RaftNode } from "./node.ts";
import type { RaftStore } from "@waggle/raft-storage";
import { type RaftNodeOptions, type ResolvedOptions, resolveOptions } from "./options.ts";
import { checkMethods, checkType } from "./arguments.ts";
import { loadInitialState } from "./guards/store.ts";
import { Watchdog } from "./guards/watchdog.ts";
import {
  createIdentity,
  hasMetadata,
  loadIdentity,
  type StoredIdentity,
} from "./identity/stored-identity.ts";
import { restoreNewest } from "./replica/apply/applier.ts";
import { checkLogComplete } from "./replica/log/lost-log.ts";
import { Replica } from "./replica/replica.ts";
import { RaftNodeImpl } from "./raft-node-impl.ts";
import { registerGauges } from "./telemetry/gauges.ts";

/**
 * Starts a member: restores the state machine from the snapshot, replays committed entries, and
 * joins the group.
 * @throws RaftNodeError `invalid-argument`, `log-lost`, `wrong-store`, `state-machine`, `storage`;
 *   RaftOptionsError if the stored data is inconsistent; any error from the store or the
 *   transport's `listen`. In each case, the store is closed.
 */
export function createRaftNode<R>(options: RaftNodeOptions<R>): Promise<RaftNode<R>>;
export function createRaftNode(options: RaftNodeOptions): Promise<RaftNode>;
export async function createRaftNode(options: RaftNodeOptions): Promise<RaftNode> {
  checkType("options", options, "object");
  const { storage: store, transport } = options;
  checkMethods("storage", store, ["initial", "append", "close"]);
  try {
    const resolved = resolveOptions(options);
    const { stateMachine } = resolved;
    const watchdog = new Watchdog(resolved);
    const { initial, identity } = await watchdog.watch(
      "the store's first write",
      prepareStore(store, resolved),
    );
    const { snapshot } = initial;
    if (snapshot !== undefined) {
      const restoring = restoreNewest({ store, stateMachine }, snapshot);
      await watchdog.watch("the state machine's restore", restoring);
    }
    const core = createRaftCore({
      id: resolved.id,
      initial,
      // Unguarded on purpose: the core validates the results itself, and the guard's constant
      // fallback could make every election a split vote.
      random: options.core?.random ?? Math.random,
      electionTicks: resolved.electionTicks,
      heartbeatTicks: resolved.heartbeatTicks,
      preVote: resolved.preVote,
      checkQuorum: resolved.checkQuorum,
      priority: resolved.priority,
      asyncStorageWrites: true,
      // A follower that forwards a proposal would not learn its outcome.
      forwardProposals: false,
      ...(resolved.trace === undefined ? {} : { trace: resolved.trace }),
    });
    const replica = new Replica({ options: resolved, store, core, initial, identity });
    const node = new RaftNodeImpl(replica, store, transport);
    if (options.metrics !== undefined) registerGauges(options.metrics, node);
    replica.identity.watchGroupId((groupId) => transport.setGroupId?.(groupId));
    replica.start();
    await watchdog.watch("the transport's listen", node.listen());
    return node;
  } catch (error) {
    // The caller must see the first error.
    await store.close().catch(() => undefined);
    throw error;
  }
}

/**
 * Returns the content of the store. For a new group, first stores the initial state, which is the
 * same on all members.
 */
async function prepareStore(
  store: RaftStore,
  { id, bootstrap, logger }: ResolvedOptions,
): Promise<{ readonly initial: InitialState; readonly identity: StoredIdentity }> {
  const stored = loadInitialState(store, "storage");
  let identity = await loadIdentity(store, stored, id);
  checkLogComplete(stored, id);
  if (!hasMetadata(store)) {
    logger.warn(
      "the store has no methods for metadata, so it cannot be told from that of another group",
      { id },
    );
  }
  const isEmpty =
    stored.hardState === undefined && stored.snapshot === undefined && stored.entries.length === 0;
  const state = isEmpty && bootstrap !== undefined ? bootstrapState(bootstrap.voters) : stored;
  if (state !== stored && state.snapshot !== undefined) {
    identity = await createIdentity(store, state.snapshot.confState.voters);
    await store.saveSnapshot(state.snapshot, emptySnapshot(), { truncateLog: true });
  }
  const completed = completeHardState(state);
  if (completed !== stored && completed.hardState !== undefined) {
    await store.append({ hardState: completed.hardState, entries: [], sync: true });
  }
  return { initial: completed, identity };
}

// Fills in the hard state if a crash happened after a snapshot was saved but before its hard state
// was.
function completeHardState(state: InitialState): InitialState {
  const { snapshot, hardState } = state;
  if (snapshot === undefined) return state;
  const term = hardState?.term ?? snapshot.term;
  const commit = hardState?.commit ?? snapshot.index;
  if (hardState !== undefined && term >= snapshot.term && commit >= snapshot.index) return state;
  const raised = term < snapshot.term;
  return {
    ...state,
    hardState: {
      term: raised ? snapshot.term : term,
      vote: raised ? NO_NODE : (hardState?.vote ?? NO_NODE),
      commit: commit < snapshot.index ? snapshot.index : commit,
    },
  };
}

async function* emptySnapshot(): AsyncGenerator<Uint8Array> {
  // The initial snapshot is empty.
}
