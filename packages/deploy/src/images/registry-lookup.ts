import { isClientError } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { isDigest } from "../artifacts/names.ts";
import type { Platform } from "../artifacts/ship-context.ts";
import type { Deployment } from "../deployment.ts";
import type { ImageShipContext } from "./engines.ts";

/** How long a deployment waits for a registry to name the digest of an image. */
const REGISTRY_TIMEOUT_MS = 5_000;

/**
 * The result of a registry lookup. `isAbsent` means that the registry responded, and has no such
 * image.
 */
export type RegistryLookup =
  | { readonly digest: string; readonly platforms: readonly Platform[] }
  | { readonly isAbsent: boolean; readonly why: string };

const NO_DIGEST: RegistryLookup = { isAbsent: false, why: "the manager reached no registry" };

interface Distribution {
  readonly Descriptor: { readonly digest: string };
  readonly Platforms?: readonly { readonly os: string; readonly architecture: string }[] | null;
}

/** Looks up an image in its registry through the Engine behind `client`. */
export async function queryRegistry(
  { client, signal }: Pick<Deployment, "client" | "signal">,
  image: string,
  registryAuth: string | undefined,
): Promise<RegistryLookup> {
  const headers = registryAuth === undefined ? {} : { "x-registry-auth": registryAuth };
  try {
    const options = { headers, signal, timeoutMs: REGISTRY_TIMEOUT_MS };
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
    const why = error.code === "timeout" ? "its registry did not answer in time" : messageOf(error);
    return { isAbsent: error.status === 404, why };
  }
}

/**
 * Looks up an image through the manager, so that all users get the same result. Falls back to this
 * machine if the manager has no Engine.
 */
export async function lookUpImage(
  shipment: ImageShipContext,
  image: string,
  registryAuth: string | undefined,
): Promise<RegistryLookup> {
  const { builders, signal } = shipment;
  const answer = await queryRegistry(shipment, image, registryAuth);
  if (answer !== NO_DIGEST || (await builders.manager()) !== undefined) return answer;
  const engine = await builders.local();
  return engine ? queryRegistry({ client: engine.api, signal }, image, registryAuth) : answer;
}
