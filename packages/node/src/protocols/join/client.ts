import type { JoinToken } from "@waggle/swarm-identity";
import { orAborted } from "@waggle/swarm-state/internal";
import {
  type Address,
  type Connection,
  formatAddress,
  isTransportError,
  parseAddress,
} from "@waggle/transport";
import { NodeError, type NodeErrorCode, codeOf, messageOf } from "../../base/errors.ts";
import { describeUnsupported } from "../../base/oldest-peer.ts";
import { JOIN_REDIRECTS_MAX } from "../limits.ts";
import {
  decodeJoinMessage,
  encodeJoinMessage,
  type JoinMessage,
  type JoinMessageOf,
} from "./messages.ts";
import { checkManager, impostor } from "./check-manager.ts";
import { isSameProof, TOKEN_ADVICE, tokenProof } from "./token-proof.ts";

export interface JoinOptions {
  readonly remotes: readonly Address[];
  readonly dial: (to: Address, signal: AbortSignal) => Promise<Connection>;
  readonly request: Omit<JoinMessageOf<"join">, "type" | "proof">;
  readonly token: JoinToken;
  /** Unix milliseconds. */
  readonly now: () => number;
  readonly signal: AbortSignal;
}

/** An accepted join. A manager calls `ready` when its Raft protocols listen. */
export interface AcceptedJoin {
  readonly answer: JoinMessageOf<"accepted">;
  /** The address of the manager that has accepted it. */
  readonly remote: Address;
  /**
   * `complete`: this node is a member. `lost`: there was no response, so it may be one, and must
   * continue. If the others count it as a voter and it stops, the swarm can lose its quorum
   * permanently.
   * @throws NodeError if the join was refused. The node is then not a member.
   */
  ready(): Promise<"complete" | "lost">;
  close(): Promise<void>;
}

/**
 * Asks the given managers one after the other to add this machine. Follows redirects to the leader.
 * @throws NodeError of the last manager. Nothing was changed on this machine.
 */
export async function requestJoin(options: JoinOptions): Promise<AcceptedJoin> {
  let last: unknown = new NodeError(
    "invalid-argument",
    "at least 1 RemoteAddr is required to join",
  );
  for (const remote of options.remotes) {
    try {
      return await joinVia(remote, options);
    } catch (error) {
      if (options.signal.aborted) throw timedOut(error);
      last = error;
      if (error instanceof NodeError && error.code === "invalid-argument") break;
    }
  }
  throw last;
}

function timedOut(cause: unknown): NodeError {
  return new NodeError("timeout", `Timeout was reached before node joined: ${messageOf(cause)}`, {
    cause,
  });
}

async function joinVia(first: Address, options: JoinOptions): Promise<AcceptedJoin> {
  let remote = first;
  for (let hop = 0; hop <= JOIN_REDIRECTS_MAX; hop += 1) {
    const answer = await requestFrom(remote, options);
    if ("ready" in answer) return answer;
    remote = answer;
  }
  throw new NodeError("unavailable", "the managers do not agree on who leads; try again");
}

/** Asks one manager. Returns the accepted join, or the address of the leader. */
async function requestFrom(remote: Address, options: JoinOptions): Promise<AcceptedJoin | Address> {
  const { connection, inbox } = await dialSwarm(remote, options);
  try {
    const proof = tokenProof(connection, "dialer", options.token.secret);
    const expected = tokenProof(connection, "listener", options.token.secret);
    await connection.send(encodeJoinMessage({ type: "join", ...options.request, proof }));
    const answer = await receive(inbox, options.signal);
    if (answer.type === "accepted") {
      // Require the token proof: a former manager still has a certificate, and only members know
      // that it is revoked.
      if (!isSameProof(expected, answer.proof)) {
        throw impostor(connection, "it does not know the token");
      }
      return acceptedJoin(connection, inbox, answer, options.signal);
    }
    if (answer.type === "refused" && answer.code === "bad-token") {
      throw new NodeError(
        "bad-token",
        `${answer.message}: ${formatAddress(remote)} did not accept it. ${TOKEN_ADVICE}`,
      );
    }
    if (answer.type !== "redirect") throw refusal(answer);
    const leader = parseAddress(answer.address);
    await connection.close();
    return leader;
  } catch (error) {
    connection.destroy();
    throw toNodeError(error);
  }
}

interface ManagerConnection {
  readonly connection: Connection;
  readonly inbox: AsyncIterator<Uint8Array>;
}

/**
 * Connects to a manager, and sends nothing about this machine before the manager has named the
 * swarm of the token.
 * @throws NodeError `bad-token` if it is another swarm.
 */
async function dialSwarm(remote: Address, options: JoinOptions): Promise<ManagerConnection> {
  const connection = await dialWithToken(remote, options);
  const inbox = connection.frames[Symbol.asyncIterator]();
  try {
    await connection.send(encodeJoinMessage({ type: "identify" }));
    const answer = await receive(inbox, options.signal);
    // Managers of 0.0.0 do not know the message.
    if (answer.type === "refused" && answer.code === "protocol") throw unsupportedManager(remote);
    if (answer.type !== "identity") throw refusal(answer);
    checkManager(connection, answer, options.token, options.now());
    return { connection, inbox };
  } catch (error) {
    connection.destroy();
    throw toNodeError(error);
  }
}

/** The error of a join at a manager of an unsupported release. */
export function unsupportedManager(remote: Address): NodeError {
  const message = describeUnsupported(`The manager at ${formatAddress(remote)}`);
  return new NodeError("invalid-argument", message);
}

/** Converts an error of the connection into an error of this node. */
function toNodeError(error: unknown): NodeError {
  if (error instanceof NodeError) return error;
  const message = `the manager did not answer: ${messageOf(error)}`;
  return new NodeError("unavailable", message, { cause: error });
}

async function dialWithToken(remote: Address, options: JoinOptions): Promise<Connection> {
  try {
    return await options.dial(remote, options.signal);
  } catch (cause) {
    const where = formatAddress(remote);
    if (isTransportError(cause) && cause.reason === "not-served") {
      throw new NodeError(
        "not-manager",
        `the node at ${where} is not a manager. Nothing changed. Use the address that "docker swarm join-token worker"` +
          " prints on a manager.",
        { cause },
      );
    }
    // A handshake of TLS does not check the token. An overloaded manager closes it at its deadline.
    if (options.token.pinsAuthority === true && isCutOff(cause)) {
      throw new NodeError(
        "unavailable",
        `${where} closed the connection before it had checked the token. Nothing changed. If it is a busy manager, try` +
          " again. If it is not a manager of a Waggle swarm, name one instead.",
        { cause },
      );
    }
    if (isCutOff(cause) || ["unauthenticated", "protocol"].includes(codeOf(cause))) {
      throw new NodeError(
        "bad-token",
        `invalid join token: ${where} did not accept it. ${TOKEN_ADVICE} If ${where} is not a manager of a Waggle swarm,` +
          " name one instead.",
        { cause },
      );
    }
    throw new NodeError(
      "unavailable",
      `no manager answers at ${where}: ${whyNoAnswer(remote, cause)}. Nothing changed.`,
      { cause },
    );
  }
}

/** Whether something listens there, but has closed the connection in the handshake. */
function isCutOff(error: unknown): boolean {
  return (
    codeOf(error) === "broken" || (isTransportError(error) && error.isHandshakeCutOff === true)
  );
}

function whyNoAnswer({ host, port }: Address, cause: unknown): string {
  switch (codeOf(cause)) {
    case "refused":
      return (
        `nothing listens on port ${port} there. Compare the address with the one that "docker swarm join-token worker"` +
        " prints on the manager"
      );
    case "timeout":
    case "aborted":
      return `there was no answer in time. Check the address ${host}, and that firewalls let TCP port ${port} through`;
    default:
      return messageOf(cause);
  }
}

function acceptedJoin(
  connection: Connection,
  inbox: AsyncIterator<Uint8Array>,
  answer: JoinMessageOf<"accepted">,
  signal: AbortSignal,
): AcceptedJoin {
  return {
    answer,
    remote: connection.remote,
    ready: async () => {
      try {
        await connection.send(encodeJoinMessage({ type: "ready" }));
      } catch (error) {
        throw toNodeError(error);
      }
      const reply = await receive(inbox, signal).catch(() => undefined);
      if (reply === undefined) return "lost";
      if (reply.type !== "complete") throw refusal(reply);
      return reply.type;
    },
    close: () => connection.close(),
  };
}

async function receive(
  inbox: AsyncIterator<Uint8Array>,
  signal: AbortSignal,
): Promise<JoinMessage> {
  const next = await orAborted(inbox.next(), signal).catch((error: unknown) => {
    throw signal.aborted ? new NodeError("timeout", "the manager did not answer in time") : error;
  });
  if (next.done !== true) return decodeJoinMessage(next.value);
  throw new NodeError("unavailable", "the manager closed the connection; try again");
}

const refusalCodes: readonly NodeErrorCode[] = ["invalid-argument", "bad-token", "unavailable"];

function refusal(message: JoinMessage): NodeError {
  if (message.type !== "refused") {
    return new NodeError("protocol", `the manager answered with ${message.type}`);
  }
  const code = refusalCodes.find((known) => known === message.code) ?? "unavailable";
  return new NodeError(code, message.message);
}
