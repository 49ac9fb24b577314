/*
 * Sticky sessions. Relays share no state about clients: the choice follows from the ids of the
 * targets, so it is the same on every relay and after a restart.
 */
import { createHash } from "node:crypto";
import type { Route } from "../../http-types.ts";
import type { Target } from "../../types.ts";
import type { Origin } from "../clients/client.ts";
import type { Request } from "../clients/request.ts";
import { valueOf } from "../fields.ts";

/** Ties one request to the target of its client. */
export interface Affinity {
  /** The client's target. `undefined` if any will do. */
  choose(candidates: readonly Target[]): Target | undefined;
  /** The `Set-Cookie` that makes the client return to this target, if it needs one. */
  cookieFor(target: Target): string | undefined;
}

/** What stands for a target in the eyes of clients. Its id may contain an address. */
interface Alias {
  /** Routes to the same pool share a cookie, and those to other pools have their own. */
  readonly cookie: string;
  readonly seed: number;
}

const aliases = new WeakMap<Target, Alias>();

/** `undefined` if the route is not sticky. */
export function affinityOf(
  { sticky }: Route,
  request: Request,
  origin: Origin,
): Affinity | undefined {
  if (sticky === undefined) return undefined;
  return sticky === "cookie" ? byCookie(request, origin) : byAddress(origin);
}

function byCookie({ fields }: Request, { scheme }: Origin): Affinity {
  const cookies = new Set(valueOf(fields, "cookie").split(/\s*;\s*/));
  const isNamed = (target: Target): boolean => cookies.has(aliasOf(target).cookie);
  // Without `SameSite=None`, a POST from another site, as after a login or a payment, would move
  // the client to another target. The cookie grants nothing.
  const attributes = `Path=/; HttpOnly${scheme === "https" ? "; Secure; SameSite=None" : ""}`;
  return {
    choose: (candidates) => candidates.find(isNamed),
    cookieFor: (target) =>
      isNamed(target) ? undefined : `${aliasOf(target).cookie}; ${attributes}`,
  };
}

/** Rendezvous hashing: when a target comes or goes, only its own clients move. */
function byAddress({ network }: Origin): Affinity {
  const client = digestOf(network).readInt32BE();
  const scoreOf = (target: Target): number => mix(client ^ aliasOf(target).seed);
  return {
    choose: (candidates) =>
      candidates.reduce<Target | undefined>(
        (best, target) => (best && scoreOf(best) >= scoreOf(target) ? best : target),
        undefined,
      ),
    cookieFor: () => undefined,
  };
}

function aliasOf(target: Target): Alias {
  return aliases.getOrInsertComputed(target, () => {
    const [pool, id] = [digestOf(target.pool), digestOf(target.id)];
    const cookie = `waggle-${pool.toString("hex", 0, 4)}=${id.toString("hex", 0, 8)}`;
    return { cookie, seed: id.readInt32BE() };
  });
}

function digestOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}

/** Scrambles 32 bits, so that the order of the scores is unrelated to that of the seeds. */
function mix(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x9e3779b1);
  return Math.imul(once ^ (once >>> 15), 0x9e3779b1);
}
