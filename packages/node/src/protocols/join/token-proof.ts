import { equalJoinSecrets, joinKey } from "@waggle/swarm-identity";
import type { Connection } from "@waggle/transport";
import type { TlsConnection } from "@waggle/transport/tls";
import { proveKey } from "../../peer/network/key-proof.ts";

/** The end of each message about a wrong token. */
export const TOKEN_ADVICE =
  "Nothing changed. The token may have been replaced, also by a root rotation, or be that of another swarm: a manager prints" +
  ' the valid one with "docker swarm join-token worker".';

/**
 * Whether the connection uses TLS. Tokens of the old form use a sealed connection instead, whose
 * handshake proves their secret.
 */
export function isTls(connection: Connection): connection is TlsConnection {
  return "peer" in connection;
}

/** Proves the secret of a join token without sending it. */
export function tokenProof(
  connection: Connection,
  side: "dialer" | "listener",
  secret: string,
): string | undefined {
  return isTls(connection) ? proveKey(connection, side, joinKey(secret)).toBase64() : undefined;
}

/** Compares in constant time. */
export function isSameProof(expected = "", given = ""): boolean {
  return equalJoinSecrets(expected, given);
}
