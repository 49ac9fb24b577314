import type { View } from "@waggle/swarm-state";
import { clusterOf, issuersOf } from "@waggle/swarm-state/internal";
import { expiryTimesOf } from "../rules/routes/certificate-expiry.ts";
import { exactTimeText } from "../rules/exact-time.ts";
import { type ExplainContext, problem, type TopicFinding } from "./context.ts";
import { ROOT_WARNING_DAYS } from "./limits.ts";

const DAY_MS = 86_400_000;
const REPLACE_ALL =
  "Replace all of the swarm's roots: `swarm-node ca rotate --compromised`. Then invite the users again, set the ACME authority again, and distribute the new `swarm-node certificate root`.";

interface Root {
  readonly topic: string;
  readonly name: string;
  /** Undefined if the swarm does not use such a root. */
  readonly notAfterMs: number | undefined;
  readonly effect: string;
  readonly advice: string;
}

/** Reports the root certificates that expire soon. The swarm renews none of them by itself. */
export function rootExpiryFindings({ view, nowMs }: ExplainContext): TopicFinding[] {
  return rootsOf(view).flatMap(({ topic, name, notAfterMs = Infinity, effect, advice }) => {
    const reached = ROOT_WARNING_DAYS.filter((days) => notAfterMs - nowMs <= days * DAY_MS);
    if (reached.length === 0) return [];
    const verb = nowMs < notAfterMs ? "expires" : "expired";
    const text = `The root certificate of ${name} ${verb} at ${exactTimeText(notAfterMs)}. Without it, ${effect}.`;
    const finding = problem("root-expiring", text, { advice: [advice] });
    return { topic, finding, causeCodes: reached.map((days) => `${days}-days`) };
  });
}

function rootsOf(view: View): Root[] {
  const { authority, keys } = clusterOf(view) ?? {};
  const { acme } = issuersOf(view) ?? {};
  return [
    {
      topic: "node-root",
      name: "the swarm's nodes",
      notAfterMs: authority?.root.notAfterMs ?? lastExpiryOf(authority?.root.certificate),
      effect: "nodes cannot connect to each other",
      advice:
        authority?.rotation === undefined
          ? "Replace it: `swarm-node ca rotate`."
          : "Its rotation has begun. `swarm-node ca status` shows the progress.",
    },
    {
      topic: "user-root",
      name: "the ports for users",
      notAfterMs: lastExpiryOf(keys?.userAuthority?.certificate),
      effect: "users cannot connect",
      advice: REPLACE_ALL,
    },
    {
      topic: "acme-root",
      name: "the ACME server",
      notAfterMs: lastExpiryOf(acme?.trustedRoots),
      effect: "the certificates of routes cannot be renewed",
      advice: "Run `swarm-node certificate authority set URL` again, with the server's new root.",
    },
  ];
}

/** A trust bundle can contain a root and its successor, so the last expiry counts. */
function lastExpiryOf(pem = ""): number | undefined {
  const times = expiryTimesOf(pem);
  return times.length === 0 ? undefined : Math.max(...times);
}
