import type { CertificateService, Grant, Manager } from "@waggle/swarm-manager";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { JOIN_TIMEOUT_MS } from "../limits.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { type AuthorityAnswer, type AuthorityCall, authorityCallSchema } from "./calls.ts";

type Authority = Pick<Manager, "certificates" | "managers">;

/** The holder of a certificate, or a node without one: this manager itself (`new`), or a worker of an earlier release. */
export type Caller = Peer | "new" | "shared-secret";

/** Serves one connection of `renew/1`. It allows one call, so that a node cannot keep the manager busy with signatures. */
export function serveRenewal(
  connection: Connection,
  caller: Caller,
  manager: Authority,
  clock: Clock,
): void {
  let isUsed = false;
  serveRpcFor(connection, clock, JOIN_TIMEOUT_MS, (_method, params) => {
    if (isUsed) throw new NodeError("protocol", "each call needs a new connection");
    isUsed = true;
    return answerAuthorityCall(manager, caller, authorityCallSchema.parse(params));
  });
}

/** @throws ControlError, as `CertificateService` does. */
export async function answerAuthorityCall(
  manager: Authority,
  caller: Caller,
  call: AuthorityCall,
): Promise<AuthorityAnswer> {
  const grant = await grantOf(manager.certificates, caller, call);
  return { ...grant, managers: [...manager.managers()] };
}

async function grantOf(
  certificates: CertificateService,
  caller: Caller,
  call: AuthorityCall,
): Promise<Grant> {
  if (typeof caller === "string") {
    if (call.type !== "issue") throw new NodeError("protocol", "this call needs a certificate");
    return certificates.issue({ type: caller, nodeId: call.nodeId }, call.request);
  }
  switch (call.type) {
    case "issue":
      return certificates.issue({ ...caller, type: "member" }, call.request);
    case "refresh":
      return certificates.refresh(caller, caller.role === "manager" ? call.request : undefined);
    case "complete-promotion":
      await certificates.completePromotion(caller, call);
      return certificates.refresh(caller, undefined);
    case "retire-member":
      if (certificates.retireMember !== undefined) return certificates.retireMember(caller);
      throw new NodeError("unimplemented", "this manager cannot remove members");
  }
}
