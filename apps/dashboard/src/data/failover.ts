import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import type { Proof, Server } from "@waggle/node/internal/dashboard";
import { linkAt, token } from "../router.ts";
import { pageUrl } from "./endpoints.ts";
import { type OtherManager, otherManagers } from "./other-managers.ts";
import { nodes, server } from "./swarm.ts";

/** Time for a manager to prove that it knows the token. Then it counts as stopped. */
const PROOF_TIMEOUT_MS = 3_000;

const isHttps = location.protocol === "https:";
let isLeaving = false;

/**
 * Verifies that the server at `origin` is the expected manager, without sending the token: any
 * local user could take over a stopped manager's port. Over HTTPS, the certificate is the proof.
 * Returns `undefined` if the server fails the check or does not respond.
 */
export async function verifyManager(origin: string, expected: Server): Promise<Proof | undefined> {
  const nonce = crypto.randomUUID();
  const bytes = (text: string) => new TextEncoder().encode(text);
  try {
    const response = await fetch(origin + pageUrl(pageEndpoints.getProof, { query: { nonce } }), {
      credentials: "omit",
      signal: AbortSignal.timeout(PROOF_TIMEOUT_MS),
    });
    if (!response.ok) return undefined;
    const answer = (await response.json()) as Proof;
    if (isHttps) return answer;
    const algorithm = { name: "HMAC", hash: "SHA-256" };
    const key = await crypto.subtle.importKey("raw", bytes(token()), algorithm, false, ["verify"]);
    const mac = Uint8Array.from(atob(answer.proof), (character) => character.charCodeAt(0));
    const signed = bytes(`${nonce} ${expected.nodeId} ${expected.port}`);
    return (await crypto.subtle.verify(algorithm, key, mac, signed)) ? answer : undefined;
  } catch {
    return undefined;
  }
}

/** Opens the same page at the first other manager that the browser reaches, if there is one. */
export async function moveToAnotherManager(options: {
  readonly needsLeader: boolean;
}): Promise<void> {
  const attempts = otherManagers(nodes.value.values(), server.value, location).map((manager) =>
    originIfUsable(manager, options.needsLeader),
  );
  const origin = await Promise.any(attempts).catch(() => undefined);
  if (origin === undefined || isLeaving) return;
  isLeaving = true;
  location.replace(linkAt(origin));
}

async function originIfUsable(manager: OtherManager, needsLeader: boolean): Promise<string> {
  const answer = await verifyManager(manager.origin, manager);
  if (answer === undefined || (needsLeader && !answer.hasLeader)) throw new Error("not usable");
  return manager.origin;
}
