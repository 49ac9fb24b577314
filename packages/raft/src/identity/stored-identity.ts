import { randomUUID } from "node:crypto";
import type { NodeId } from "@waggle/raft-core";
import type { RaftStore, StoredState } from "@waggle/raft-storage";
import { RaftNodeError } from "../errors.ts";
import { storeContractError } from "../guards/errors.ts";
import { decodeJson, encodeJson } from "../internal/json.ts";
import { logLost } from "../replica/log/lost-log.ts";
import { EMPTY_RECORD, type GroupRecord, hasCounters, isGroupRecord } from "./record.ts";

/** The metadata of a store, as JSON with `version: 1`. */
export interface StoredIdentity {
  /** The member whose log this is. Set once that member has a committed entry. */
  readonly owner?: NodeId | undefined;
  /** The evidence, if the member was found to have lost its log. */
  readonly loss?: string | undefined;
  readonly record: GroupRecord;
  /** The formats that members support. `readStoredFormats` validates it. */
  readonly formats?: unknown;
}

const VERSION = 1;

/**
 * Whether a store has the optional methods for metadata. Without them, a member has no group id.
 */
export function hasMetadata(store: RaftStore): boolean {
  return store.readMetadata !== undefined && store.writeMetadata !== undefined;
}

export async function writeIdentity(store: RaftStore, identity: StoredIdentity): Promise<void> {
  await store.writeMetadata?.(encodeJson({ ...identity, version: VERSION }));
}

/** Writes the identity of a new group. A sole founder needs nobody's agreement on the id. */
export async function createIdentity(
  store: RaftStore,
  voters: readonly NodeId[],
): Promise<StoredIdentity> {
  const founders = voters.toSorted((left, right) => left - right);
  const groupId = voters.length === 1 && hasMetadata(store) ? randomUUID() : undefined;
  const identity = { record: { ...EMPTY_RECORD, groupId, founders } };
  await writeIdentity(store, identity);
  return identity;
}

/**
 * Reads the identity of a store, and checks that this member may use the store.
 * @throws RaftNodeError `log-lost`, `wrong-store`, `storage`; store errors.
 */
export async function loadIdentity(
  store: RaftStore,
  { snapshot }: StoredState,
  id: NodeId,
): Promise<StoredIdentity> {
  const { owner, loss, record, formats } = await readIdentity(store);
  if (loss !== undefined) throw logLost(owner ?? id, loss);
  // Every member gets its first state as a snapshot.
  if (snapshot === undefined) {
    if (owner === id) throw logLost(id, "its store has metadata, but no log");
    return { record: EMPTY_RECORD };
  }
  // This member's own mark is derived from the log, which `raft-log truncate` may have shortened on
  // purpose.
  const { [id]: mark, ...marks } = record.marks;
  // A new member may start from a copy of another member's store: it has cast no votes and
  // acknowledged no entries that the copy could lack.
  const isNew =
    mark === undefined && !(id in record.removed) && !snapshot.confState.voters.includes(id);
  if (owner === undefined || owner === id || isNew) {
    return { owner, record: { ...record, marks }, formats };
  }
  throw new RaftNodeError(
    "wrong-store",
    `member ${id} was started with the store of member ${owner}, which is unchanged.` +
      " Check the id and the directory",
  );
}

async function readIdentity(store: RaftStore): Promise<StoredIdentity> {
  const bytes = await store.readMetadata?.();
  if (bytes === undefined) return { record: EMPTY_RECORD };
  const stored = decodeJson(bytes);
  if (hasCounters(stored, "version") && stored["version"] === VERSION) {
    const { record } = stored;
    if (isGroupRecord(record)) return { ...stored, record };
  }
  throw storeContractError("readMetadata gave bytes that this release has not written");
}
