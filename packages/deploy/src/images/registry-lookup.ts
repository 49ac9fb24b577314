import { type Client, type ClientError, isClientError } from "@waggle/client";
import { messageOf, sleep, systemClock } from "@waggle/client/internal";
import { isDigest } from "../artifacts/names.ts";
import type { Platform, ShipContext } from "../artifacts/ship-context.ts";
import type { Deployment } from "../deployment.ts";
import { REGISTRY_OUTAGE_MS_MAX, REGISTRY_PAUSES_MS, REGISTRY_TIMEOUT_MS } from "../limits.ts";

export interface FoundImage {
  readonly digest: string;
  readonly platforms: readonly Platform[];
}

export interface FailedLookup {
  /**
   * - `absent`: the registry has no such image.
   * - `denied`: it wants another login. Many registries also say that of an image that they lack.
   * - `no-route`: its name does not resolve, or no network leads there.
   * - `away`: it is slow, overloaded or down.
   */
  readonly failure: "absent" | "denied" | "no-route" | "away";
  readonly why: string;
}

export type RegistryLookup = FoundImage | FailedLookup;

/** An image, and the value of `X-Registry-Auth` with which to ask for it. */
export interface RegistryQuery {
  readonly image: string;
  readonly registryAuth?: string | undefined;
  readonly timeoutMs?: number;
}

/** What a lookup needs of a shipment. */
interface LookupContext extends ShipContext {
  readonly builders: Record<"local" | "manager", () => Promise<{ api: Client } | undefined>>;
}

const TIMED_OUT: FailedLookup = { failure: "away", why: "no answer in time" };
const NO_DIGEST: FailedLookup = { failure: "no-route", why: "the manager reached no registry" };

interface Distribution {
  readonly Descriptor: { readonly digest: string };
  readonly Platforms?: readonly { readonly os: string; readonly architecture: string }[] | null;
}

/** Looks up an image in its registry through the Engine behind `client`. */
export async function queryRegistry(
  { client, signal }: Pick<Deployment, "client" | "signal">,
  { image, registryAuth, timeoutMs = REGISTRY_TIMEOUT_MS }: RegistryQuery,
): Promise<RegistryLookup> {
  // The Engine would report a server error.
  if (/^(?:sha256:)?[\da-f]{64}$/.test(image)) return { failure: "absent", why: "it is an id" };
  const headers = registryAuth === undefined ? {} : { "x-registry-auth": registryAuth };
  try {
    const options = { headers, query: { failures: true }, signal, timeoutMs };
    const answer = await client.request("GET", `/distribution/${image}/json`, options);
    const { Descriptor, Platforms } = answer as Distribution;
    const { digest } = Descriptor;
    const platforms = (Platforms ?? []).map((each) => ({
      OS: each.os,
      Architecture: each.architecture,
    }));
    return isDigest(digest) ? { digest, platforms } : NO_DIGEST;
  } catch (error) {
    signal.throwIfAborted();
    // Another manager can ask the registry.
    if (!isClientError(error) || error.code === "unreachable" || error.code === "interrupted") {
      throw error;
    }
    if (error.code === "timeout") return TIMED_OUT;
    return { failure: failureOf(error), why: messageOf(error) };
  }
}

function failureOf({ status, reason }: ClientError): FailedLookup["failure"] {
  if (status === 400 || status === 404) return "absent";
  if (status === 401 || status === 403) return "denied";
  return reason === "no-route" ? "no-route" : "away";
}

/**
 * Looks up an image through the manager, so that all users get the same result. Falls back to this
 * machine if the manager has no Engine.
 */
export async function lookUpImage(
  shipment: LookupContext,
  query: RegistryQuery,
): Promise<RegistryLookup> {
  const { builders, signal } = shipment;
  const answer = await queryRegistry(shipment, query);
  if (answer !== NO_DIGEST || (await builders.manager()) !== undefined) return answer;
  const engine = await builders.local();
  return engine ? queryRegistry({ client: engine.api, signal }, query) : answer;
}

/**
 * The lookups of one image in one deployment. Its services share them, and so get one digest. The
 * login leaves this machine only after the registry has refused a lookup without it.
 */
export class ImageLookups {
  readonly #shipment: LookupContext;
  readonly #query: RegistryQuery;
  #isPublic = false;
  #first: Promise<RegistryLookup> | undefined;
  #last: Promise<RegistryLookup> | undefined;

  constructor(shipment: LookupContext, query: RegistryQuery) {
    this.#shipment = shipment;
    this.#query = query;
  }

  /** Whether the registry has named the image without a login. */
  get isPublic(): boolean {
    return this.#isPublic;
  }

  /** The result of one short attempt. */
  once(): Promise<RegistryLookup> {
    return (this.#first ??= this.#attempt(REGISTRY_TIMEOUT_MS));
  }

  /** Asks again while the failure is one of an outage. The first caller defines that. */
  patiently(isOutage: (lookup: FailedLookup) => boolean): Promise<RegistryLookup> {
    return (this.#last ??= this.#repeat(isOutage));
  }

  async #attempt(timeoutMs: number): Promise<RegistryLookup> {
    const { image, registryAuth } = this.#query;
    const anonymous = await lookUpImage(this.#shipment, { image, timeoutMs });
    this.#isPublic = "digest" in anonymous;
    if ("digest" in anonymous || registryAuth === undefined) return anonymous;
    // A registry that is overloaded may limit only anonymous requests.
    if (anonymous === TIMED_OUT || anonymous.failure === "no-route") return anonymous;
    return lookUpImage(this.#shipment, { image, registryAuth, timeoutMs });
  }

  async #repeat(isOutage: (lookup: FailedLookup) => boolean): Promise<RegistryLookup> {
    const { clock = systemClock, emit, signal } = this.#shipment;
    const deadlineMs = clock.now() + REGISTRY_OUTAGE_MS_MAX;
    let lookup = await this.once();
    let timeoutMs = REGISTRY_TIMEOUT_MS;
    for (const pauseMs of REGISTRY_PAUSES_MS) {
      if (lookup === TIMED_OUT) timeoutMs *= 3;
      timeoutMs = Math.min(timeoutMs, deadlineMs - clock.now() - pauseMs);
      if ("digest" in lookup || !isOutage(lookup) || timeoutMs <= 0) break;
      emit({ type: "registry-retry", image: this.#query.image, reason: lookup.why, pauseMs });
      await sleep(clock, pauseMs, signal);
      lookup = await this.#attempt(timeoutMs);
    }
    return lookup;
  }
}
