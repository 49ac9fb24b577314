import type { Socket } from "node:net";
import type { EngineApi } from "@waggle/engine-api";
import type { Clock } from "../../base/clock.ts";
import type { UserSessions } from "../users/sessions.ts";
import type { Authenticator } from "./authenticator.ts";
import { assertSameOrigin, invalidToken, sendJson, setSecurityHeaders } from "./http.ts";
import type { DashboardSource } from "./options.ts";
import type { Proof } from "./protocol.ts";
import { socketPair } from "./socket-pair.ts";
import { readUserToken } from "./token.ts";

export interface UserAuthenticatorOptions {
  readonly manager: DashboardSource;
  readonly sessions: UserSessions;
  readonly api: Pick<EngineApi, "serveConnection">;
  readonly clock: Clock;
}

/** Accepts the tokens of users over HTTPS, and never that of the swarm. */
export function createUserAuthenticator({
  manager,
  sessions,
  api,
  clock,
}: UserAuthenticatorOptions): Authenticator {
  return {
    receive: ({ response }) => setSecurityHeaders(response, "https://*:*"),
    // TLS has already authenticated the server. A manager without a leader rejects all tokens, so
    // 503 makes the page use another one.
    prove: ({ response }) => {
      const hasLeader = manager.leaderId() !== undefined;
      response.setHeader("Access-Control-Allow-Origin", "*");
      sendJson(response, hasLeader ? 200 : 503, { proof: "", hasLeader } satisfies Proof);
    },
    admit: async ({ request, response }) => {
      assertSameOrigin(request, "https");
      const given = request.headers.authorization?.replace(/^Bearer /, "") ?? "";
      const token = readUserToken(manager.store.view(), given);
      if (token === undefined || token.expiresAtMs <= clock.now()) throw invalidToken();
      const caller = await sessions.resolveCaller(token);
      const revoked = new AbortController();
      const close = (isRevoked: boolean): void => {
        if (isRevoked) revoked.abort();
        response.destroy();
      };
      if (!response.destroyed) {
        response.once("close", sessions.open(token, close));
        response.once(
          "close",
          clock.setTimer(token.expiresAtMs - clock.now(), () => close(true)),
        );
      }
      const createConnection = (): Socket => {
        const [near, far] = socketPair();
        api.serveConnection(far, () => caller);
        return near;
      };
      return { caller, revoked: revoked.signal, api: { createConnection } };
    },
  };
}
