import { authorityFingerprint, swarmFingerprint } from "@waggle/swarm-identity";
import type { Joiner, Manager } from "@waggle/swarm-manager";
import type { Cluster, NodeRole } from "@waggle/swarm-state";
import { OLDEST_STATE_VERSION } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { describeUnsupported, PEER_VERSION } from "../../base/oldest-peer.ts";
import { CONCURRENT_JOINS_MAX, JOIN_TIMEOUT_MS } from "../limits.ts";
import { nodeKeyOf } from "../../migrations/shared-keys.ts";
import { assertReachable, type ReachabilityOptions } from "./assert-reachable.ts";
import {
  decodeJoinMessage,
  encodeJoinMessage,
  type JoinMessage,
  type JoinMessageOf,
} from "./messages.ts";
import { isSameProof, isTls, tokenProof } from "./token-proof.ts";

type JoinedCluster = Pick<Cluster, "joinSecrets" | "authority" | "keys">;

/** What the join protocol needs from a manager. */
export interface JoinServerOptions extends ReachabilityOptions {
  readonly manager: Pick<Manager, "joins" | "managers" | "certificates">;
  readonly cluster: () => JoinedCluster | undefined;
  /** Rejects if the session of a joining manager shows an unsupported release. */
  readonly checkJoiner: (nodeId: string) => Promise<void>;
  /** The shared secret in the identity, for the time before the state has it. */
  readonly swarmSecret: Uint8Array | undefined;
  readonly clock: Clock;
}

/**
 * Returns a function that serves one joining machine. Errors are sent to it and end only its
 * connection.
 */
export function createJoinServer(
  options: JoinServerOptions,
): (connection: Connection) => Promise<void> {
  const all = new Set<Connection>();
  /**
   * Connections that have not presented a valid token yet, oldest first. They must not starve
   * others.
   */
  const unauthenticated = new Set<Connection>();
  const forget = (connection: Connection): void => {
    all.delete(connection);
    unauthenticated.delete(connection);
  };
  return async (connection) => {
    all.add(connection);
    unauthenticated.add(connection);
    const [oldest = connection] = unauthenticated;
    if (all.size > CONCURRENT_JOINS_MAX) {
      forget(oldest);
      oldest.destroy();
    }
    const cancelTimer = options.clock.setTimer(JOIN_TIMEOUT_MS, () => connection.destroy());
    try {
      await handleJoin(connection, options, () => unauthenticated.delete(connection));
    } catch (error) {
      const refused = { type: "refused", code: codeOf(error), message: messageOf(error) } as const;
      await connection.send(encodeJoinMessage(refused)).catch(() => undefined);
    } finally {
      cancelTimer();
      forget(connection);
      await connection.close();
    }
  };
}

async function handleJoin(
  connection: Connection,
  options: JoinServerOptions,
  onProved: () => void,
): Promise<void> {
  const { joins } = options.manager;
  const inbox = connection.frames[Symbol.asyncIterator]();
  const reply = (message: JoinMessage): Promise<void> =>
    connection.send(encodeJoinMessage(message));
  const first = await nextMessage(inbox);
  if (first.type === "identify") await reply(identityOf(connection, options));
  const request = expectType(first.type === "identify" ? await nextMessage(inbox) : first, "join");
  const { joinSecrets } = requireCluster(options);
  const role = roleOf(connection, request, joinSecrets);
  onProved();
  if (request.stateVersion < OLDEST_STATE_VERSION || request.certificateRequest === undefined) {
    throw new NodeError("invalid-argument", describeUnsupported("This machine"));
  }
  const leader = joins.leaderElsewhere();
  if (leader !== undefined) {
    await reply({ type: "redirect", address: leader });
    return;
  }
  await assertReachable(request.address, connection.remote.host, options);
  const joiner = await joins.register({ ...request, role });
  let isMember = false;
  try {
    const proof = tokenProof(connection, "listener", joinSecrets[role]);
    await reply({ ...acceptance(joiner, options), proof });
    if (role === "manager") {
      expectType(await nextMessage(inbox), "ready");
      if (request.peerVersion === undefined) await options.checkJoiner(joiner.nodeId);
      const outcome = await joins.activate(joiner);
      isMember = true;
      // If the joiner gets no response, it continues as a member.
      if (outcome === "unknown") return;
      await reply({ type: "complete" });
    }
    isMember = true;
  } finally {
    if (!isMember) await joins.withdraw(joiner);
  }
  // The joiner closes the connection after it has read the response.
  await inbox.next();
}

/** Tells the joiner which swarm this is. */
function identityOf(connection: Connection, options: JoinServerOptions): JoinMessageOf<"identity"> {
  const root = requireCluster(options).authority?.root.certificate;
  const common = { type: "identity", nowMs: options.clock.now() } as const;
  if (isTls(connection) && root !== undefined) {
    return { ...common, fingerprint: authorityFingerprint(root), root };
  }
  const secret = sharedSecret(options);
  return { ...common, fingerprint: secret === undefined ? "" : swarmFingerprint(secret) };
}

/** Determines the joiner's role from its token. @throws NodeError `bad-token` */
function roleOf(
  connection: Connection,
  { proof }: JoinMessageOf<"join">,
  secrets: Cluster["joinSecrets"],
): NodeRole {
  const role = (["worker", "manager"] as const).find((each) =>
    isTls(connection)
      ? isSameProof(tokenProof(connection, "dialer", secrets[each]), proof)
      : connection.keyId === `join-${each}`,
  );
  if (role !== undefined) return role;
  throw new NodeError("bad-token", "invalid join token");
}

/** The id, the certificate and the keys of the new node. */
function acceptance(
  { nodeId, raftId, certificate }: Joiner,
  options: JoinServerOptions,
): JoinMessageOf<"accepted"> {
  const { manager } = options;
  const { authority } = requireCluster(options);
  const usesSharedKeys = authority === undefined || authority.upgrade?.stage === "issuing";
  const secret = usesSharedKeys ? sharedSecret(options) : undefined;
  const trust = certificate && manager.certificates.trustOf(nodeId);
  const grant = trust && { trust, certificate };
  return {
    type: "accepted",
    nodeId,
    peerVersion: PEER_VERSION,
    grant,
    nodeKey: secret && nodeKeyOf(secret).toBase64(),
    manager: raftId === undefined ? undefined : { raftId, swarmSecret: secret?.toBase64() },
    managers: [...manager.managers()],
  };
}

function sharedSecret(options: JoinServerOptions): Uint8Array | undefined {
  const { keys } = requireCluster(options);
  if (keys === undefined) return options.swarmSecret;
  return keys.sharedSecret === undefined ? undefined : Uint8Array.fromBase64(keys.sharedSecret);
}

function requireCluster({ cluster }: JoinServerOptions): JoinedCluster {
  const found = cluster();
  if (found !== undefined) return found;
  throw new NodeError("unavailable", "this manager does not have the swarm's state yet; try again");
}

async function nextMessage(inbox: AsyncIterator<Uint8Array>): Promise<JoinMessage> {
  const next = await inbox.next();
  if (next.done === true) throw new NodeError("protocol", "the joiner closed the connection");
  return decodeJoinMessage(next.value);
}

function expectType<T extends JoinMessage["type"]>(
  message: JoinMessage,
  type: T,
): JoinMessageOf<T> {
  if (message.type !== type) {
    throw new NodeError("protocol", `expected ${type}, got ${message.type}`);
  }
  return message as JoinMessageOf<T>;
}
