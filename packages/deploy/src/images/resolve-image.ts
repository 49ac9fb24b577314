import type { Source } from "@waggle/compose/stack";
import { storedImageDigest } from "../artifacts/names.ts";
import type { ShipContext } from "../artifacts/ship-context.ts";
import { type RegistryLookup, lookUpImage } from "./registry-lookup.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import {
  type Engine,
  type EngineImage,
  findImage,
  type ImageShipContext,
  isSamePlatform,
} from "./engines.ts";
import { isSameTag } from "./image-names.ts";

type ImageSource = Extract<Source, { kind: "image" }>;

const KEEPING_POLICIES: ReadonlySet<string | undefined> = new Set([
  "missing",
  "if_not_present",
  "never",
]);

/** Returns a name under which all nodes get the same image, also after a rollback. */
export async function resolveImage(
  shipment: ImageShipContext,
  source: ImageSource,
): Promise<string> {
  const { name, image, pullPolicy } = source;
  const { env, notify } = shipment;
  if (pullPolicy === "never" && image.includes("@")) return image;
  // Use no credentials with `never`: they would make the managers pull the image to store a copy.
  const credentials = pullPolicy === "never" ? undefined : await credentialsFor(image, env);
  const registryAuth = credentials && encodeHeader(credentials);
  const pulled = (reference: string, lookup?: RegistryLookup): string => {
    if (registryAuth !== undefined) shipment.onRegistryAuth?.(reference, registryAuth);
    if (lookup && "digest" in lookup) shipment.onPlatforms?.(reference, lookup.platforms);
    return reference;
  };
  const queryDigest = async (): Promise<RegistryLookup> =>
    pullPolicy === "never"
      ? { isAbsent: true, why: "pull_policy is never" }
      : lookUpImage(shipment, image, registryAuth);
  if (image.includes("@")) return pulled(image, await queryDigest());
  const current = currentImageOf(shipment, source);
  if (current !== undefined && KEEPING_POLICIES.has(pullPolicy)) {
    if (storedImageDigest(current) === undefined) return pulled(current);
    // It came from the user's Engine. As with Compose, a new build under that tag replaces it.
    return (await shipLocal(shipment, source)) ?? current;
  }
  const lookup = await queryDigest();
  if ("digest" in lookup) {
    const wouldReplace =
      registryAuth !== undefined && (await managerKeepsOwn(shipment, source, lookup.digest));
    return wouldReplace ? pulled(image) : pulled(`${image}@${lookup.digest}`, lookup);
  }
  // While a registry is down or refuses the login, an old pull must not replace the registry's
  // image.
  if (lookup.isAbsent || !isFromRegistry(current)) {
    const stored = await shipLocal(shipment, source);
    if (stored !== undefined) return stored;
  }
  const risk =
    registryAuth !== undefined && current?.includes("@") !== true
      ? ". Without a digest the managers keep no copy, so a private image needs a login that stays valid"
      : "";
  const outcome =
    current === undefined
      ? `Each node will use the image that it has${pullPolicy === "never" ? "" : " or finds"} under this name`
      : "It keeps the current one";
  notify(name, `the digest of ${image} is unknown (${lookup.why}). ${outcome}${risk}`);
  return pulled(current ?? image);
}

/**
 * Whether the policy keeps another image that the manager has under the tag. The pull for a copy
 * would replace that one.
 */
async function managerKeepsOwn(
  { builders, notify }: ImageShipContext,
  { name, image, pullPolicy }: ImageSource,
  digest: string,
): Promise<boolean> {
  const manager = KEEPING_POLICIES.has(pullPolicy) ? await builders.manager() : undefined;
  const own = manager && (await findImage(manager, image));
  if (own === undefined || own.RepoDigests?.some((each) => each.endsWith(digest))) return false;
  notify(
    name,
    `the manager keeps its own ${image}. Nodes that lack it pull the registry's, which needs a login that stays valid`,
  );
  return true;
}

/**
 * The image that the tag currently resolves to in the stack: in the source's own service, or else
 * in another one.
 */
function currentImageOf(
  { running, currentImages = [] }: ShipContext,
  { name, image }: ImageSource,
): string | undefined {
  const hasTag = (other: string): boolean => isSameTag(other, image);
  const own = running?.get(name);
  if (own !== undefined && hasTag(storedImageDigest(own.image) ? (own.given ?? "") : own.image)) {
    return own.image;
  }
  return currentImages.find((each) => each.includes("@") && hasTag(each));
}

function isFromRegistry(image: string | undefined): boolean {
  return image?.includes("@") === true && storedImageDigest(image) === undefined;
}

/** Stores the image of the local Engine, if that has one which the nodes can run. */
async function shipLocal(
  shipment: ImageShipContext,
  source: ImageSource,
): Promise<string | undefined> {
  const { name, image, platform } = source;
  const engine = await shipment.builders.local();
  if (engine === undefined || (await findImage(engine, image)) === undefined) return undefined;
  const { IncompleteImage, withCompleteImage } = await import("./complete-image.ts");
  const ship = (found: EngineImage) => shipIfRunnable(shipment, source, engine, found);
  return withCompleteImage(shipment, { engine, image, platform }, ship).catch((error: unknown) => {
    // This Engine may also be the node's, which can run the image without an upload. That does not
    // work after an earlier upload, which the service would keep using.
    const isUploaded = storedImageDigest(currentImageOf(shipment, source) ?? "") !== undefined;
    if (!(error instanceof IncompleteImage) || isUploaded) throw error;
    shipment.notify(name, `${image} was not uploaded: ${error.message}`);
    return undefined;
  });
}

async function shipIfRunnable(
  shipment: ImageShipContext,
  source: ImageSource,
  engine: Engine,
  found: EngineImage,
): Promise<string | undefined> {
  const { name, image, platform } = source;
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
  if (current !== undefined && current !== stored) {
    shipment.notify(
      name,
      `the tag ${image} has moved: this machine has another image than the stack`,
    );
  }
  return stored;
}
