import { createHash, createHmac, timingSafeEqual } from "node:crypto";
import type { Server } from "./protocol.ts";
import { clusterOf, type View } from "@waggle/swarm-state";

/**
 * The token of the dashboard. It is derived from the join token for managers, so it is valid at every manager and changes
 * with that one. `undefined` until this manager has the state of the swarm.
 */
export function tokenOf(view: View): string | undefined {
  const cluster = clusterOf(view);
  if (cluster === undefined) return undefined;
  const mac = createHmac("sha256", cluster.joinSecrets.manager).update("waggle dashboard");
  return mac.digest("hex").slice(0, 32);
}

/** Takes the same time wherever the texts differ. */
export function isSameToken(given: string, token: string): boolean {
  const hash = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(hash(given), hash(token));
}

/** Shows that this process knows the token. It names the server, so another process cannot pass it on as its own. */
export function proofOf(token: string, nonce: string, { nodeId, port }: Server): string {
  return createHmac("sha256", token).update(`${nonce} ${nodeId} ${port}`).digest("base64");
}
