import { createHash } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { endpoints } from "@waggle/client/internal/endpoints";
import { type EngineApi, EngineApiError, isEngineApiError } from "@waggle/engine-api";
import { keyHashOf } from "@waggle/swarm-identity";
import type { UserWrites } from "@waggle/swarm-manager";
import { invitedUser, userWithKey } from "@waggle/swarm-state/internal";
import { codeOf, messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import { UNAUTHENTICATED_HEADER_BYTES_MAX } from "./limits.ts";
import { type UserSessions, type SessionSource, UNKNOWN_KEY } from "./sessions.ts";
import type { TlsService } from "./tls-port.ts";

export interface ApiServiceOptions {
  readonly api: Pick<EngineApi, "serveConnection">;
  readonly manager: Pick<SessionSource, "store"> & {
    readonly control: Pick<UserWrites, "acceptInvitation">;
  };
  readonly sessions: UserSessions;
  readonly logger: Logger;
}

/** Why a connection does not get to the Engine API. */
interface RefusedConnection {
  /** Absent without a client certificate. */
  readonly keyHash: string | undefined;
  readonly reason: unknown;
}

const NO_CERTIFICATE =
  "this port needs the client certificate of a user. `swarm-node context add` makes one from an invitation";

const NO_INVITATION =
  "the invitation was already used, has expired, or was replaced. Ask an administrator for a new one: swarm-node user invite NAME";

/** The hash by which the state knows an invitation. */
export function hashSecret(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

/**
 * Serves the Engine API to clients that have a user's key. The TLS handshake proves possession of
 * the key; the rest of the client certificate is ignored. Any other client may send one request,
 * which can only accept an invitation.
 */
export function createApiService(options: ApiServiceOptions): TlsService {
  const refused = new WeakMap<Socket, RefusedConnection>();
  const others = createServer({ maxHeaderSize: UNAUTHENTICATED_HEADER_BYTES_MAX });
  others.on("request", (request, response) => {
    const connection = refused.get(request.socket);
    // Only the first request is served. A client may have pipelined more.
    if (connection === undefined) return void request.socket.destroy();
    refused.delete(request.socket);
    response.setHeader("Connection", "close");
    handleUnauthenticated(request, connection, options).then(
      () => response.writeHead(204).end(),
      (error: unknown) => {
        const status = isEngineApiError(error) ? error.status : 503;
        response.writeHead(status, { "Content-Type": "application/json" });
        response.end(JSON.stringify({ message: messageOf(error) }));
      },
    );
  });
  const serve = async (socket: TLSSocket, authenticated: () => void): Promise<void> => {
    let keyHash: string | undefined;
    try {
      const certificate = socket.getPeerX509Certificate();
      if (certificate === undefined) throw new EngineApiError(401, NO_CERTIFICATE);
      keyHash = keyHashOf(certificate);
      await serveUser(socket, keyHash, options);
      authenticated();
    } catch (reason) {
      refused.set(socket, { keyHash, reason });
      if (!socket.destroyed) others.emit("connection", socket);
    }
  };
  return {
    tls: { minVersion: "TLSv1.3", requestCert: true, rejectUnauthorized: false },
    serve: (socket, authenticated) => void serve(socket, authenticated),
    close: () => undefined,
  };
}

/** @throws EngineApiError */
async function serveUser(
  socket: TLSSocket,
  keyHash: string,
  { api, manager, sessions }: ApiServiceOptions,
): Promise<void> {
  // Another manager may have added the key just now.
  const user =
    userWithKey(manager.store.view(), keyHash) ??
    userWithKey(await sessions.confirmedView(), keyHash);
  if (user === undefined) throw new EngineApiError(401, UNKNOWN_KEY);
  if (socket.destroyed) return;
  const credential = { userId: user.id, keyHash };
  socket.once(
    "close",
    sessions.open(credential, () => socket.destroy()),
  );
  api.serveConnection(socket, () => sessions.resolveCaller(credential));
}

/**
 * Handles the one request of an unauthenticated client. Resolves if it accepts an invitation, and
 * rejects otherwise.
 */
async function handleUnauthenticated(
  { method, url, headers, socket }: IncomingMessage,
  { keyHash, reason }: RefusedConnection,
  { manager, sessions, logger }: ApiServiceOptions,
): Promise<void> {
  const accept = endpoints.acceptInvitation;
  if (method !== accept.method || url !== accept.path || keyHash === undefined) throw reason;
  const secretHash = hashSecret((headers.authorization ?? "").replace(/^Bearer /, ""));
  // Only a client with the secret causes work for the leader.
  const user = invitedUser(await sessions.confirmedView(), secretHash);
  if (user === undefined) throw new EngineApiError(403, NO_INVITATION);
  await manager.control.acceptInvitation({ secretHash, keyHash }).catch((error: unknown) => {
    throw codeOf(error) === "not-found" ? new EngineApiError(403, NO_INVITATION) : error;
  });
  logger.info("invitation accepted", { user: user.name, keyHash, from: socket.remoteAddress });
}
