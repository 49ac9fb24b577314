import { createHash, createHmac, timingSafeEqual } from "node:crypto";
import type { Server } from "./protocol.ts";
import type { User, View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import type { Credential } from "../users/sessions.ts";

/**
 * The token of the dashboard. It is derived from the join token for managers, so it is valid at
 * every manager and changes with that one. `undefined` until this manager has the state of the
 * swarm.
 */
export function tokenOf(view: View): string | undefined {
  const cluster = clusterOf(view);
  if (cluster === undefined) return undefined;
  const mac = createHmac("sha256", cluster.joinSecrets.manager).update("waggle dashboard");
  return mac.digest("hex").slice(0, 32);
}

/**
 * A token of a user, which every manager accepts: `USER_EXPIRY_MAC`. It depends on the user's first
 * key, so it ends when the keys are revoked. `undefined` for a user without a key.
 */
export function userTokenOf(view: View, user: User, expiresAtMs: number): string | undefined {
  const secret = clusterOf(view)?.keys?.userAuthority?.key;
  const [key] = user.keys;
  if (secret === undefined || key === undefined) return undefined;
  const claim = `${user.id}_${Math.floor(expiresAtMs).toString(36)}`;
  const mac = createHmac("sha256", secret).update(`waggle dashboard ${claim} ${key.keyHash}`);
  return `${claim}_${mac.digest("hex").slice(0, 32)}`;
}

/** Verifies a user token, but not its expiry. Returns `undefined` unless a manager issued it. */
export function readUserToken(
  view: View,
  token: string,
): (Credential & { readonly expiresAtMs: number }) | undefined {
  const [userId = "", expiry = ""] = token.split("_");
  const [user, expiresAtMs] = [view.get("user", userId), Number.parseInt(expiry, 36)];
  const keyHash = user?.keys[0]?.keyHash;
  const expected = user && userTokenOf(view, user, expiresAtMs);
  if (keyHash === undefined || expected === undefined || !isSameToken(token, expected)) {
    return undefined;
  }
  return { userId, keyHash, expiresAtMs };
}

/** Compares tokens in constant time. */
export function isSameToken(given: string, token: string): boolean {
  const hash = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(hash(given), hash(token));
}

/**
 * Computes the proof that this process knows the token. It covers the node id and port, so another
 * process cannot relay it as its own.
 */
export function proofOf(token: string, nonce: string, { nodeId, port }: Server): string {
  return createHmac("sha256", token).update(`${nonce} ${nodeId} ${port}`).digest("base64");
}
