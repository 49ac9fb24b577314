import type { ServerResponse } from "node:http";
import { EngineApiError } from "@waggle/engine-api";
import { pageEndpoints } from "./endpoints.ts";
import type { DashboardOptions } from "./options.ts";
import type { Authenticator } from "./authenticator.ts";
import {
  allowLoopbackOrigin,
  assertLoopbackHost,
  assertSameOrigin,
  invalidToken,
  sendJson,
  setSecurityHeaders,
} from "./http.ts";
import type { Proof } from "./protocol.ts";
import { isSameToken, proofOf, tokenOf } from "./token.ts";

/** Accepts the swarm token, from browsers on this machine or behind a tunnel. */
export function createLoopbackAuthenticator(
  options: DashboardOptions,
  port: number,
): Authenticator {
  const { manager, nodeId, socketPath } = options;
  const { store } = manager;
  /** Open responses with the token of their request. */
  const responses = new Map<ServerResponse, string>();
  store.subscribe(({ changes, restored }) => {
    if (!restored && !changes.some(({ object }) => object.kind === "cluster")) return;
    const token = tokenOf(store.view());
    for (const [response, used] of responses) if (used !== token) response.destroy();
  });
  const requireToken = (): string => {
    const token = tokenOf(store.view());
    if (token === undefined) throw new EngineApiError(503, "this manager has no state yet");
    return token;
  };
  return {
    receive: ({ request, response }) => {
      setSecurityHeaders(response, "http://127.0.0.1:*");
      assertLoopbackHost(request);
    },
    prove: ({ request, response, url }) => {
      allowLoopbackOrigin(request, response);
      const proof = proofOf(requireToken(), url.searchParams.get("nonce") ?? "", { nodeId, port });
      sendJson(response, 200, {
        proof,
        hasLeader: manager.leaderId() !== undefined,
      } satisfies Proof);
    },
    admit: ({ request, response, url }) => {
      assertSameOrigin(request, "http");
      const token = requireToken();
      if (!isSameToken(request.headers.authorization ?? "", `Bearer ${token}`)) {
        throw invalidToken();
      }
      // The live stream ends itself, with a last message.
      if (url.pathname !== pageEndpoints.streamState.path) responses.set(response, token);
      response.once("close", () => responses.delete(response));
      return { token, api: { socketPath, agent: false } };
    },
  };
}
