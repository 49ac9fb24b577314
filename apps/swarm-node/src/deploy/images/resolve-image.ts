import { isClientError } from "@waggle/client";
import type { Source } from "@waggle/compose/stack";
import { isDigest } from "@waggle/swarm-state";
import { messageOf } from "../../errors.ts";
import { REGISTRY_TIMEOUT_MS } from "../../limits.ts";
import type { Shipment } from "../shipment.ts";
import type { Builders } from "./builders.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import { inspectImage, isSamePlatform } from "./engines.ts";

type ImageSource = Extract<Source, { kind: "image" }>;

/** What a registry says about a tag. `isAbsent`: it has answered, and has no such image for this user. */
type Answer = { readonly digest: string } | { readonly isAbsent: boolean; readonly why: string };

/** Returns a name under which all nodes get the same image, also after a rollback. */
export async function resolveImage(
  shipment: Shipment,
  builders: Builders,
  source: ImageSource,
): Promise<string> {
  const { name, image, pullPolicy } = source;
  const { io, say, currentImages = [] } = shipment;
  const credentials = await credentialsFor(image, io.env);
  const registryAuth = credentials && encodeHeader(credentials);
  const pulled = (reference: string): string => {
    if (registryAuth !== undefined) shipment.onRegistryAuth?.(reference, registryAuth);
    return reference;
  };
  if (image.includes("@")) return pulled(image);
  const current = currentImages.find((each) => each.startsWith(`${image}@`));
  if (current !== undefined && (pullPolicy === "missing" || pullPolicy === "if_not_present"))
    return pulled(current);
  const answer =
    pullPolicy === "never"
      ? { isAbsent: true, why: "pull_policy is never" }
      : await askRegistry(shipment, image, registryAuth);
  if ("digest" in answer) return pulled(`${image}@${answer.digest}`);
  if (answer.isAbsent || current === undefined) {
    const stored = await shipLocal(shipment, builders, source);
    if (stored !== undefined) return stored;
  }
  const outcome =
    current === undefined
      ? "Each node will use the image that it has or finds under this name"
      : "It keeps the present one";
  say(name, `the digest of ${image} is unknown (${answer.why}). ${outcome}`);
  return pulled(current ?? image);
}

async function askRegistry(
  { client, signal }: Shipment,
  image: string,
  registryAuth: string | undefined,
): Promise<Answer> {
  const headers = registryAuth === undefined ? {} : { "x-registry-auth": registryAuth };
  try {
    const options = { headers, signal, timeoutMs: REGISTRY_TIMEOUT_MS };
    const answer = await client.request("GET", `/distribution/${image}/json`, options);
    const { digest } = (answer as { Descriptor: { digest: string } }).Descriptor;
    return isDigest(digest)
      ? { digest }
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

/** Stores the image of the local Engine, if that has one which the nodes can run. */
async function shipLocal(
  shipment: Shipment,
  builders: Builders,
  { name, image, platform }: ImageSource,
): Promise<string | undefined> {
  const engine = await builders.local();
  const found = engine && (await inspectImage(engine, image).catch(() => undefined));
  if (engine === undefined || found === undefined) return undefined;
  const own = `${found.Os}/${found.Architecture}`;
  const wanted = platform === undefined ? await builders.platforms() : [platform];
  if (!wanted.some((each) => isSamePlatform(each, own))) {
    shipment.say(name, `${image} on this machine is for ${own}, not for ${wanted.join(" or ")}`);
    return undefined;
  }
  const { shipImage } = await import("./ship-image.ts");
  // Named after the image, so that the order of the services that share it does not matter.
  return shipImage(shipment, image.replace(/^.*\/|:[^:/]*$/g, ""), engine, found);
}
