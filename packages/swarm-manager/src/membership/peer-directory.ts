import type { Change, ManagerMembership, SwarmStore } from "@waggle/swarm-state";
import { record, text } from "@waggle/swarm-state/schema";

/** The ids and the address of a manager. */
export interface KnownManager {
  readonly nodeId: string;
  readonly raftId: number;
  /** Address of its transport: `host:port`. */
  readonly address: string;
}

type MemberContext = Omit<KnownManager, "raftId">;

const contextSchema = record<MemberContext>({ nodeId: text(64), address: text(300) });

/** Encodes a new member's node id and address. They are sent with the change of the Raft group. */
export function encodeMemberContext({ nodeId, address }: MemberContext): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ nodeId, address }));
}

function decodeMemberContext(context: Uint8Array): MemberContext | undefined {
  try {
    return contextSchema.read(JSON.parse(new TextDecoder().decode(context)), "context");
  } catch {
    return undefined;
  }
}

/**
 * The addresses of the Raft group's members. They come from the store; for members that are not in
 * the store yet, from the change of the group that added them; after a restart, at first from
 * `known`.
 */
export interface PeerDirectory {
  addressOf(raftId: number): string | undefined;
  all(): readonly KnownManager[];
  /** Call it when a member was added to the group. `context` comes from `encodeMemberContext`. */
  memberAdded(raftId: number, context: Uint8Array): void;
  memberRemoved(raftId: number): void;
}

/** Options of {@link createPeerDirectory}. */
export interface PeerDirectoryOptions {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  /** The managers known before a restart. Default: none. */
  readonly known?: readonly KnownManager[];
  /**
   * Called after each change, so that the managers can be saved for the next start. Default:
   * nothing.
   */
  readonly onChange?: (managers: readonly KnownManager[]) => void;
}

/** Creates a directory that follows the store. */
export function createPeerDirectory({
  store,
  known = [],
  onChange,
}: PeerDirectoryOptions): PeerDirectory {
  const peers = new Map(known.map((peer) => [peer.raftId, peer]));
  const all = (): readonly KnownManager[] => [...peers.values()];
  const put = (peer: KnownManager): boolean => {
    const before = peers.get(peer.raftId);
    if (before?.address === peer.address && before.nodeId === peer.nodeId) return false;
    peers.set(peer.raftId, peer);
    return true;
  };
  /**
   * Raft id by node id, from the store. If a manager disappears from the store, it left the group
   * before; a snapshot does not report that separately. A member that was never in the store may be
   * newer than the store, and is kept.
   */
  const stored = new Map<string, number>();
  const read = (nodeId: string, manager: ManagerMembership | undefined): boolean => {
    const before = stored.get(nodeId);
    let changed = false;
    if (before !== undefined && before !== manager?.raftId) {
      stored.delete(nodeId);
      changed = peers.delete(before);
    }
    if (manager === undefined) return changed;
    const { raftId, address } = manager;
    stored.set(nodeId, raftId);
    return put({ nodeId, raftId, address }) || changed;
  };
  const readAll = (): boolean => {
    const view = store.view();
    const gone = [...stored.keys()].filter((nodeId) => view.get("node", nodeId) === undefined);
    const results = gone.map((nodeId) => read(nodeId, undefined));
    for (const { id, manager } of view.list("node")) results.push(read(id, manager));
    return results.includes(true);
  };
  const readChanges = (changes: readonly Change[]): boolean =>
    changes
      .map(({ type, object }) =>
        object.kind === "node"
          ? read(object.id, type === "delete" ? undefined : object.manager)
          : false,
      )
      .includes(true);
  store.subscribe(({ changes, restored }) => {
    if (restored ? readAll() : readChanges(changes)) onChange?.(all());
  });
  readAll();
  return {
    addressOf: (raftId) => peers.get(raftId)?.address,
    all,
    memberAdded: (raftId, context) => {
      const member = decodeMemberContext(context);
      if (member !== undefined && put({ raftId, ...member })) onChange?.(all());
    },
    memberRemoved: (raftId) => {
      if (peers.delete(raftId)) onChange?.(all());
    },
  };
}
