import {
  authorityFingerprint,
  isIdentityError,
  type JoinToken,
  verifyPeer,
} from "@waggle/swarm-identity";
import { type Connection, formatAddress } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import { CLOCK_DIFFERENCE_MS_MAX } from "../limits.ts";
import { CERTIFICATE_ROLES } from "../../peer/network/peer.ts";
import type { JoinMessageOf } from "./messages.ts";
import { isTls, TOKEN_ADVICE } from "./token-proof.ts";

/**
 * Checks that the other side is a manager of the swarm that the token names, and that the clocks
 * agree.
 * @throws NodeError `bad-token`, `invalid-argument`
 */
export function checkManager(
  connection: Connection,
  identity: JoinMessageOf<"identity">,
  token: JoinToken,
  ownMs: number,
): void {
  const where = formatAddress(connection.remote);
  const { root = "", nowMs = ownMs } = identity;
  const fingerprint = isTls(connection) ? authorityFingerprint(root) : identity.fingerprint;
  if (fingerprint !== token.fingerprint) {
    throw new NodeError(
      "bad-token",
      `invalid join token: ${where} is a manager of another swarm than the token names. ${TOKEN_ADVICE}`,
    );
  }
  if (isTls(connection)) {
    // The clocks are compared below, which gives a clearer message than the dates.
    const expected = {
      authorities: [root],
      roles: [CERTIFICATE_ROLES.manager],
      allowExpired: true,
      nowMs: ownMs,
    };
    const manager = verifyPeer(connection.peer.chain, expected);
    if (isIdentityError(manager)) throw impostor(connection, manager.message);
  }
  if (Math.abs(nowMs - ownMs) <= CLOCK_DIFFERENCE_MS_MAX) return;
  throw new NodeError(
    "invalid-argument",
    `the clocks differ: it is ${new Date(ownMs).toISOString()} on this machine, and ${new Date(nowMs).toISOString()} on the` +
      ` manager at ${where}. Nothing changed. Correct the wrong one, for example with \`timedatectl set-ntp true\`.`,
  );
}

/** The error for a peer that only pretends to be a manager. */
export function impostor({ remote }: Connection, reason: string): NodeError {
  return new NodeError(
    "bad-token",
    `${formatAddress(remote)} is not a manager of the token's swarm: ${reason}. Nothing changed, and the token was not sent.` +
      ' Use the address that "docker swarm join-token worker" prints on a manager.',
  );
}
