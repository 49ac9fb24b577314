import type { NodeRow, Proof, Server } from "@waggle/node/dashboard";
import { PROOF_TIMEOUT_MS } from "../limits.ts";
import { linkAt, token } from "../router.ts";
import { nodes, server } from "./swarm.ts";

const isHttps = location.protocol === "https:";
let isLeaving = false;

/**
 * Checks that the program at `origin` is this manager, without sending the token. Any user of the machine can take the
 * port of a manager that has stopped. Over HTTPS, the certificate is the proof. `undefined` if it is not, or does not answer.
 */
export async function askForProof(origin: string, expected: Server): Promise<Proof | undefined> {
  const nonce = crypto.randomUUID();
  const bytes = (text: string) => new TextEncoder().encode(text);
  try {
    const response = await fetch(`${origin}/proof?nonce=${nonce}`, {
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
  const answer = await askForProof(manager.origin, manager);
  if (answer === undefined || (needsLeader && !answer.hasLeader)) throw new Error("not usable");
  return manager.origin;
}

interface OtherManager extends Server {
  readonly origin: string;
}

/**
 * The dashboards at which the page may continue. On loopback, none has the port of the present manager: if that has stopped,
 * any user may have taken its port, and pass on the proof of another manager.
 * @param page - The page's address. Behind a tunnel, its port is not that of `present`.
 */
export function otherManagers(
  nodes: Iterable<Pick<NodeRow, "id" | "dashboardPort" | "dashboardAddress">>,
  present: Server | undefined,
  page: Pick<URL, "protocol" | "port">,
): OtherManager[] {
  return [...nodes].flatMap(({ id: nodeId, dashboardPort: port, dashboardAddress: address }) => {
    if (nodeId === present?.nodeId) return [];
    if (page.protocol === "https:")
      return address === undefined ? [] : [{ nodeId, port: 0, origin: `https://${address}` }];
    if (port === undefined || port === present?.port || port === Number(page.port)) return [];
    return [{ nodeId, port, origin: `http://127.0.0.1:${port}` }];
  });
}
