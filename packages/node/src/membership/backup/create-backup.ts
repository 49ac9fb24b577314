import { clusterOf, swarmStateVersion } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import { encodeIdentity } from "../../base/identity/identity-file.ts";
import { parseUnlockKey } from "../../base/identity/autolock.ts";
import type { Member } from "../member.ts";
import { blobParts, blobsToSave } from "./backup-blobs.ts";
import { sealBackup } from "./backup-file.ts";

/**
 * Captures the state with all changes that were acknowledged before the call, and returns the bytes
 * of a backup file. The swarm continues meanwhile. The first part has this manager's identity, the
 * others the snapshot and any blobs.
 * @param givenKey - The key in its user-facing format. Empty: the swarm's unlock key.
 * @throws NodeError `not-manager`, `invalid-argument`; ControlError if there is no leader.
 */
export async function createBackup(
  member: Member | undefined,
  givenKey: string,
  withLayers = false,
): Promise<AsyncIterable<Uint8Array>> {
  const manager = member?.manager;
  await manager?.control.getCluster();
  const keys = member?.identity.manager;
  if (member === undefined || manager === undefined || keys === undefined) {
    throw new NodeError("not-manager", "This node is not a swarm manager.");
  }
  const view = manager.store.view();
  const cluster = clusterOf(view);
  const key = givenKey === "" ? cluster?.keys?.unlock : parseUnlockKey(givenKey);
  if (key === undefined) {
    throw new NodeError(
      "invalid-argument",
      "a backup contains the swarm's secrets and keys, so it is encrypted. Autolock is off, so there is no unlock key for" +
        " that: name a key file with --key-file. It is created if it does not exist.",
    );
  }
  // Omit the log key and the unlock key, which protect only this machine's disk.
  const { raftId, swarmSecret, formerRaftIds } = keys;
  const identity = encodeIdentity({
    ...member.identity,
    manager: { raftId, swarmSecret, formerRaftIds },
  });
  const origin = { index: view.index, term: manager.log().term, identity };
  const snapshot = manager.store.snapshot();
  const blobs = withLayers ? blobsToSave(view) : [];
  const { artifacts } = manager;
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(JSON.stringify(origin));
    yield* snapshot;
    yield* blobParts(blobs, (digest) => artifacts.read(digest));
  }
  const header = {
    createdAtMs: member.network.clock.now(),
    stateVersion: swarmStateVersion(view),
    usesUnlockKey: givenKey === "",
  };
  return sealBackup(header, key, parts(), member.network.clock);
}
