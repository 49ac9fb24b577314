import { isClientError } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { isDigest } from "../artifacts/names.ts";
import type { Platform } from "../artifacts/shipment.ts";
import type { Deployment } from "../deployment.ts";
import { REGISTRY_TIMEOUT_MS } from "../limits.ts";
import type { ImageShipment } from "./engines.ts";

/** What a registry says about an image. `isAbsent`: it has answered, and has no such image for this user. */
export type Answer =
  | { readonly digest: string; readonly platforms: readonly Platform[] }
  | { readonly isAbsent: boolean; readonly why: string };

interface Distribution {
  readonly Descriptor: { readonly digest: string };
  readonly Platforms?: readonly { readonly os: string; readonly architecture: string }[] | null;
}

/** The Engine behind `client` asks the registry. */
export async function askRegistry(
  { client, signal }: Pick<Deployment, "client" | "signal">,
  image: string,
  registryAuth: string | undefined,
): Promise<Answer> {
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
    return isDigest(digest)
      ? { digest, platforms }
      : { isAbsent: false, why: "the manager reached no registry" };
  } catch (error) {
    signal.throwIfAborted();
    // Another manager can ask the registry.
    if (!isClientError(error) || error.code === "unreachable" || error.code === "interrupted")
      throw error;
    const why = error.code === "timeout" ? "its registry did not answer in time" : messageOf(error);
    return { isAbsent: [401, 403, 404].includes(error.status), why };
  }
}

/** The role `deploy` may not use the Engine of a manager, and a manager may have none. Only then the user's Engine asks. */
export async function askOwnEngine(
  shipment: ImageShipment,
  image: string,
  registryAuth: string | undefined,
): Promise<Answer | undefined> {
  const { builders, signal } = shipment;
  const engine = (await builders.manager()) ? undefined : await builders.local();
  if (engine === undefined) return undefined;
  return askRegistry({ client: engine.api, signal }, image, registryAuth).catch(() => undefined);
}
