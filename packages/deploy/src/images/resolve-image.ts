import { isClientError } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import type { Source } from "@waggle/compose/stack";
import { isDigest, storedImageDigest } from "../artifacts/names.ts";
import type { Shipment } from "../artifacts/shipment.ts";
import { REGISTRY_TIMEOUT_MS } from "../limits.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import { type ImageShipment, inspectImage, isSamePlatform } from "./engines.ts";

type ImageSource = Extract<Source, { kind: "image" }>;

/** What a registry says about a tag. `isAbsent`: it has answered, and has no such image for this user. */
type Answer = { readonly digest: string } | { readonly isAbsent: boolean; readonly why: string };

const KEEPING_POLICIES: ReadonlySet<string | undefined> = new Set([
  "missing",
  "if_not_present",
  "never",
]);

/** Returns a name under which all nodes get the same image, also after a rollback. */
export async function resolveImage(shipment: ImageShipment, source: ImageSource): Promise<string> {
  const { name, image, pullPolicy } = source;
  const { env, notify } = shipment;
  const credentials = await credentialsFor(image, env);
  const registryAuth = credentials && encodeHeader(credentials);
  const pulled = (reference: string): string => {
    if (registryAuth !== undefined) shipment.onRegistryAuth?.(reference, registryAuth);
    return reference;
  };
  if (image.includes("@")) return pulled(image);
  const current = currentImageOf(shipment, source);
  if (current !== undefined && KEEPING_POLICIES.has(pullPolicy)) {
    if (storedImageDigest(current) === undefined) return pulled(current);
    // It came from the user's Engine. As with Compose, a new build under that tag replaces it.
    return (await shipLocal(shipment, source)) ?? current;
  }
  const answer =
    pullPolicy === "never"
      ? { isAbsent: true, why: "pull_policy is never" }
      : await askRegistry(shipment, image, registryAuth);
  if ("digest" in answer) return pulled(`${image}@${answer.digest}`);
  if (answer.isAbsent || !isFromRegistry(current)) {
    const stored = await shipLocal(shipment, source);
    if (stored !== undefined) return stored;
  }
  const outcome =
    current === undefined
      ? "Each node will use the image that it has or finds under this name"
      : "It keeps the present one";
  notify(name, `the digest of ${image} is unknown (${answer.why}). ${outcome}`);
  return pulled(current ?? image);
}

/** What the tag stands for in the stack: in the source's own service, or else in another one. */
function currentImageOf(
  { running, currentImages = [] }: Shipment,
  { name, image }: ImageSource,
): string | undefined {
  const hasTag = (other: string): boolean => tagOf(other) === tagOf(image);
  const own = running?.get(name);
  if (own !== undefined && hasTag(storedImageDigest(own.image) ? (own.given ?? "") : own.image))
    return own.image;
  return currentImages.find((each) => each.includes("@") && hasTag(each));
}

function isFromRegistry(image: string | undefined): boolean {
  return image?.includes("@") === true && storedImageDigest(image) === undefined;
}

function tagOf(image: string): string {
  const name = image.replace(/@.*/, "").replace(/^(?:docker\.io\/)?(?:library\/)?/, "");
  return /:[^/]*$/.test(name) ? name : `${name}:latest`;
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
  shipment: ImageShipment,
  source: ImageSource,
): Promise<string | undefined> {
  const { name, image, platform } = source;
  const engine = await shipment.builders.local();
  const found = engine && (await inspectImage(engine, image).catch(() => undefined));
  if (engine === undefined || found === undefined) return undefined;
  const own = `${found.Os}/${found.Architecture}`;
  const wanted = platform === undefined ? await shipment.builders.platforms() : [platform];
  if (!wanted.some((each) => isSamePlatform(each, own))) {
    shipment.notify(name, `${image} on this machine is for ${own}, not for ${wanted.join(" or ")}`);
    return undefined;
  }
  const { shipImage } = await import("./ship-image.ts");
  // Named after the image, so that the order of the services that share it does not matter.
  const stored = await shipImage(shipment, image.replace(/^.*\/|:[^:/]*$/g, ""), engine, found);
  const current = currentImageOf(shipment, source);
  if (current !== undefined && current !== stored)
    shipment.notify(
      name,
      `the tag ${image} has moved: this machine has another image than the stack`,
    );
  return stored;
}
