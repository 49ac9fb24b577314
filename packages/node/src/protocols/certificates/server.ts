import type { CertificateRequester, Grant, Manager } from "@waggle/swarm-manager";
import { createServer } from "@waggle/swarm-state/calls";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { JOIN_TIMEOUT_MS } from "../limits.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { type AuthorityResponse, type AuthorityClient, RENEW_CALLS } from "./calls.ts";

type Authority = Pick<Manager, "certificates" | "managers">;

/**
 * The holder of a certificate, or a node without one: this manager itself (`new`), or a worker
 * with the shared key.
 */
export type Caller = Peer | "new" | "shared-secret";

/**
 * Serves one connection of `renew/1`. It allows one call, so that a node cannot keep the manager
 * busy with signatures.
 */
export function serveRenewal(
  connection: Connection,
  caller: Caller,
  manager: Authority,
  clock: Clock,
): void {
  const server = createServer(RENEW_CALLS, authorityFor(manager, caller), NodeError);
  let isUsed = false;
  serveRpcFor(connection, clock, JOIN_TIMEOUT_MS, (method, params) => {
    if (isUsed) throw new NodeError("protocol", "each call needs a new connection");
    isUsed = true;
    return server(method, params);
  });
}

/** Handles the calls of one caller. They throw ControlError, as `CertificateService` does. */
export function authorityFor(manager: Authority, caller: Caller): AuthorityClient {
  const { certificates } = manager;
  const answer = (grant: Grant): AuthorityResponse => ({
    ...grant,
    managers: [...manager.managers()],
  });
  const peer = (): Peer => {
    if (typeof caller !== "string") return caller;
    throw new NodeError("protocol", "this call needs a certificate");
  };
  return {
    issue: async ({ nodeId, request }) => {
      const applicant: CertificateRequester =
        typeof caller === "string" ? { type: caller, nodeId } : { ...caller, type: "member" };
      return answer(await certificates.issue(applicant, request));
    },
    refresh: async ({ request }) =>
      answer(await certificates.refresh(peer(), peer().role === "manager" ? request : undefined)),
    "complete-promotion": async (promotion) => {
      await certificates.completePromotion(peer(), promotion);
      return answer(await certificates.refresh(peer(), undefined));
    },
    "retire-member": async () => answer(await certificates.retireMember(peer())),
  };
}
