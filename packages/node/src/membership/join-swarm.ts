import { createCertificateRequest, type JoinToken, parseJoinToken } from "@waggle/swarm-identity";
import { STATE_VERSION } from "@waggle/swarm-state";
import { timeoutSignal } from "../base/clock.ts";
import { messageOf, NodeError } from "../base/errors.ts";
import { writeIdentity } from "../base/identity/identity-file.ts";
import { createLogKey, type Identity } from "../base/identity/identity.ts";
import { PEER_VERSION } from "../base/oldest-peer.ts";
import { isUnsupportedManager } from "../peer/network/manager-release.ts";
import { createJoinDialer } from "../protocols/join/dialer.ts";
import { type AcceptedJoin, requestJoin, unsupportedManager } from "../protocols/join/client.ts";
import type { JoinMessageOf } from "../protocols/join/messages.ts";
import { JOIN_TIMEOUT_MS } from "../protocols/limits.ts";
import { openNodeNetwork } from "../peer/network/node-network.ts";
import {
  chooseNewAddresses,
  type MemberAddresses,
  memberAddresses,
} from "../peer/network/member-addresses.ts";
import type { MemberOptions, NodeContext } from "../base/context.ts";
import { deleteMemberData, undoOnFailure } from "../member-files.ts";
import { assertNotItself, assertReachableFrom, resolveJoinTargets } from "./join-targets.ts";
import { managerProblem } from "./manager-outage.ts";
import { type Member, startMember } from "./member.ts";

export interface JoinSwarmOptions extends MemberOptions {
  readonly remoteAddresses: readonly string[];
  readonly joinToken: string;
}

/** Makes this node a member of an existing swarm. @throws NodeError; nothing changed then. */
export async function joinSwarm(context: NodeContext, options: JoinSwarmOptions): Promise<Member> {
  const { hostname, dataDirectory, platform } = context;
  const { clock, disk, random } = platform;
  const { availability } = options;
  const token = readToken(options.joinToken);
  const targets = await resolveJoinTargets(options.remoteAddresses, platform.network);
  const { listen, advertise } = await chooseNewAddresses(context, {
    ...options,
    remote: targets[0]?.ip,
  });
  await assertReachableFrom(targets, advertise, platform.network);
  const network = await openNodeNetwork(context, listen);
  const dialer = createJoinDialer(platform.network, token);
  const { request: certificateRequest, key } = createCertificateRequest(undefined, random);
  return undoOnFailure(context, network, async () => {
    assertNotItself(targets, network.address, platform.network);
    const addresses = memberAddresses(network.address, advertise);
    const join = await requestJoin({
      remotes: targets.map(({ address }) => address),
      dial: dialer.dial,
      request: {
        availability,
        hostname,
        address: addresses.advertiseAddress,
        stateVersion: STATE_VERSION,
        peerVersion: PEER_VERSION,
        certificateRequest,
      },
      token,
      now: clock.now,
      signal: timeoutSignal(clock, JOIN_TIMEOUT_MS),
    });
    const identity = identityOf(join.answer, addresses, key, context);
    network.setIdentity(identity);
    const isUnknown = join.answer.peerVersion === undefined;
    if (isUnknown && (await isUnsupportedManager(network, join.remote))) {
      throw unsupportedManager(join.remote);
    }
    await deleteMemberData(disk, dataDirectory);
    await writeIdentity(disk, dataDirectory, identity);
    const member = await startMember(context, { network, identity, isFirst: false, availability });
    try {
      if (managerProblem(context.conditions) !== "") {
        throw new NodeError(
          "unavailable",
          `This node has not joined, because it cannot write a Raft log in ${dataDirectory}. Free some space, or repair the disk.`,
        );
      }
      await completeJoin(context, identity, join);
    } catch (error) {
      // Its agent has a session already, and may have tasks.
      await member.stop({ tasks: "stop" });
      throw error;
    }
    return member;
  }).finally(dialer.close);
}

function identityOf(
  answer: JoinMessageOf<"accepted">,
  addresses: MemberAddresses,
  key: string,
  { platform: { random } }: NodeContext,
): Identity {
  const { nodeId, nodeKey, manager, managers, grant } = answer;
  return {
    version: nodeKey === undefined ? 2 : 1,
    nodeId,
    nodeKey: bytes(nodeKey),
    manager: manager && {
      raftId: manager.raftId,
      swarmSecret: bytes(manager.swarmSecret),
      logKey: createLogKey(random),
      unlockKey: grant?.trust.unlockKey,
    },
    credentials: grant?.certificate && { ...grant.certificate, key, isProvisional: false },
    trust: grant?.trust,
    ...addresses,
    managers,
  };
}

/** A new manager reports that it is ready, and waits until it is a member of the Raft group. */
async function completeJoin(
  { logger }: NodeContext,
  { nodeId, manager }: Identity,
  join: AcceptedJoin,
): Promise<void> {
  if (manager !== undefined && (await join.ready()) === "lost") {
    logger.warn(
      "lost the connection before the Raft group confirmed this manager. It continues; if it finds no" +
        " leader, leave the swarm with --force and join again",
      { nodeId },
    );
  }
  await join.close();
}

function readToken(text: string): JoinToken {
  try {
    return parseJoinToken(text);
  } catch (cause) {
    throw new NodeError("bad-token", messageOf(cause), { cause });
  }
}

function bytes(base64: string | undefined): Uint8Array | undefined {
  return base64 === undefined ? undefined : Uint8Array.fromBase64(base64);
}
