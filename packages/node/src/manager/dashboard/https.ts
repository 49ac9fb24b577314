import { createServer } from "node:http";
import type { Socket } from "node:net";
import { createSecureContext, type SecureContext } from "node:tls";
import type { KeyedCertificate, View } from "@waggle/swarm-state";
import { certificateOf } from "@waggle/swarm-state/internal";
import type { TlsService } from "../users/tls-port.ts";
import { serveBrowsers, TIMEOUTS } from "./dashboard.ts";
import { REQUESTS_PER_CONNECTION_MAX } from "./limits.ts";
import type { HandlerSettings } from "./options.ts";
import { createUserAuthenticator, type UserAuthenticatorOptions } from "./user-authenticator.ts";

/** The dashboard for users on other machines. */
export function createHttpsDashboard(
  options: HandlerSettings & UserAuthenticatorOptions,
  port: number,
): TlsService {
  const { manager, clock } = options;
  const server = createServer(TIMEOUTS);
  server.maxRequestsPerSocket = REQUESTS_PER_CONNECTION_MAX;
  const authenticate = new WeakMap<Socket, () => void>();
  serveBrowsers(server, {
    ...options,
    port,
    createAuthenticator: () => createUserAuthenticator(options),
    onAuthorized: (socket) => authenticate.get(socket)?.(),
  });
  // Node's HTTP server starts enforcing its timeouts on this event, and this server never listens
  // itself.
  server.emit("listening");
  const contexts = new WeakMap<KeyedCertificate, SecureContext>();
  return {
    tls: {
      // Without a context, the port's own certificate is used.
      SNICallback: (name, done) => {
        const issued = validCertificate(manager.store.view(), name, clock.now());
        if (issued !== undefined && !contexts.has(issued)) {
          contexts.set(issued, createSecureContext({ cert: issued.chain, key: issued.key }));
        }
        done(null, issued && contexts.get(issued));
      },
    },
    serve: (socket, authenticated) => {
      authenticate.set(socket, authenticated);
      server.emit("connection", socket);
    },
    close: () => void server.close(),
  };
}

/** The automatic certificate of a route with this host name. */
function validCertificate(view: View, name: string, nowMs: number): KeyedCertificate | undefined {
  const issued = certificateOf(view, name)?.issued;
  return issued !== undefined && nowMs < issued.notAfterMs ? issued : undefined;
}
