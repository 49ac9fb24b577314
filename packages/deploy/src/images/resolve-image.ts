import { missingDockerfileOf } from "./build-plan.ts";
import { credentialsFor, encodeHeader, NO_LOGIN } from "./credentials.ts";
import { type BuildSource, findImage, type ImageShipContext } from "./engines.ts";
import {
  isFromRegistry,
  isSameRepository,
  isUploaded,
  registryHostOf,
  tagOf,
} from "./image-names.ts";
import type { ImageRequest } from "./image-requests.ts";
import { findLocalImage, isBuiltHere, shipLocalImage } from "./local-image.ts";
import { type FailedLookup, type FoundImage, ImageLookups } from "./registry-lookup.ts";

/** A request, with the access to its registry. */
interface Resolution extends ImageRequest {
  readonly shipment: ImageShipContext;
  readonly registryAuth: string | undefined;
  readonly lookups: ImageLookups;
}

/** Returns a name under which all nodes get the same image, also after a rollback. */
export async function resolveImage(
  shipment: ImageShipContext,
  request: ImageRequest,
): Promise<string> {
  const { image, pullPolicy, current, intent, build } = request;
  // Use no credentials with `never`: they would make the managers pull the image to store a copy.
  const credentials =
    pullPolicy === "never" ? undefined : await credentialsFor(image, shipment.env);
  const registryAuth = credentials && encodeHeader(credentials);
  const lookups = shipment.lookups.getOrInsertComputed(
    `${image.includes("@") ? image : tagOf(image)} ${registryAuth}`,
    () => new ImageLookups(shipment, { image, registryAuth }),
  );
  const resolution = { ...request, shipment, registryAuth, lookups };
  if (image.includes("@")) return pinnedImage(resolution);
  if (pullPolicy === "never") {
    const isKept = current !== undefined && !isUploaded(current);
    return isKept ? current : localImage(resolution, "pull_policy is never");
  }
  const keeps = intent === "keep" || (pullPolicy === "missing" && intent !== "pull");
  const wasBuilt = build !== undefined && isUploaded(current);
  if (current !== undefined && keeps && !wasBuilt) return keptImage(resolution, current);
  return newestImage(resolution);
}

/** Only the platforms of a new digest are looked up, and the deployment can do without them. */
async function pinnedImage(resolution: Resolution): Promise<string> {
  const { shipment, image, pullPolicy, lookups } = resolution;
  const isKnown = pullPolicy === "never" || shipment.currentImages?.includes(image) === true;
  const lookup = isKnown ? undefined : await lookups.once();
  return pulled(resolution, image, lookup && "digest" in lookup ? lookup : undefined);
}

async function keptImage(resolution: Resolution, current: string): Promise<string> {
  if (isUploaded(current)) return localImage(resolution, "the stack runs an uploaded one");
  if (resolution.pullPolicy !== "missing") await mentionNewer(resolution, current);
  return pulled(resolution, current);
}

/** Says if the registry has another image. Nothing depends on its answer. */
async function mentionNewer({ shipment, image, lookups }: Resolution, current: string) {
  const lookup = await lookups.once();
  if (!("digest" in lookup) || !current.includes("@") || current.endsWith(lookup.digest)) return;
  shipment.notify(
    tagOf(image),
    "the registry has a newer image. A service with data keeps its own until you run `swarm-node deploy --pull`",
  );
}

async function newestImage(resolution: Resolution): Promise<string> {
  const { shipment, image, current, intent, build, lookups, registryAuth } = resolution;
  const isOutage = await outageRuleOf(resolution);
  const lookup = await lookups.patiently(isOutage);
  if (!("digest" in lookup)) return withoutRegistry(resolution, lookup, isOutage(lookup));
  const missing = build && missingDockerfileOf(build.build);
  if (intent === "keep" && build !== undefined && current !== undefined) {
    if (missing === undefined) return builtImage(resolution, build, "");
    await mentionNewer(resolution, current);
    return current;
  }
  if (missing !== undefined && resolution.pullPolicy === undefined && !isFromRegistry(current)) {
    shipment.notify(image, `is pulled, because there is no ${missing} to build it`);
  }
  const isCopied = registryAuth !== undefined && !lookups.isPublic;
  const wouldReplace = isCopied && (await managerKeepsOwn(resolution, lookup));
  return wouldReplace
    ? pulled(resolution, image)
    : pulled(resolution, `${image}@${lookup.digest}`, lookup);
}

/**
 * Tells the failures of a registry that may have the image from those that mean a local image. A
 * swarm without Internet gets only failures, so the origin of the images counts too.
 */
async function outageRuleOf(resolution: Resolution): Promise<(lookup: FailedLookup) => boolean> {
  const { shipment, image, current } = resolution;
  const hasServed = (shipment.currentImages ?? []).some(
    (other) => isFromRegistry(other) && isSameRepository(other, image),
  );
  if (hasServed || isFromRegistry(current)) {
    return ({ failure }) => failure === "away" || failure === "no-route";
  }
  const host = registryHostOf(image);
  const isLocal =
    host === undefined &&
    (isUploaded(current) || isBuiltHere(await findLocalImage(shipment, image)));
  // A registry on the loopback of the user's machine does not exist for a manager.
  const isLoopback = /^(?:localhost|127\.)/.test(host ?? "");
  return ({ failure, why }) =>
    failure === "away" && !isLocal && !(isLoopback && why.includes("connection refused"));
}

/** The image of a service whose registry names no digest. */
async function withoutRegistry(
  resolution: Resolution,
  { failure, why }: FailedLookup,
  isOutage: boolean,
): Promise<string> {
  const { shipment, image, current, build } = resolution;
  const reason = `its registry does not name the image (${why})`;
  const requireAccepted = (outcome: string, advice: string): Promise<void> => {
    const remedy = failure === "denied" ? "Run `docker login`" : "Deploy again later";
    const Message = `${image}: ${reason}, so ${outcome}. ${remedy}, or ${advice}.`;
    return shipment.requireAccepted([{ Code: "stale-image", Message }]);
  };
  if (current !== undefined && isFromRegistry(current)) {
    const local = failure === "absent" ? await findLocalImage(shipment, image) : undefined;
    if (build === undefined && isBuiltHere(local)) return localImage(resolution, why);
    const digest = current.replace(/.*@/, "");
    const hasNoOther = local?.RepoDigests?.some((each) => each.endsWith(digest)) ?? true;
    // A tag that was deleted has no newer image.
    if (failure !== "absent" || !hasNoOther) {
      await requireAccepted(
        "the stack would keep the one that it runs, which may be outdated",
        "set `pull_policy: missing` to keep it",
      );
    }
    return pulled(resolution, current);
  }
  if (isOutage) {
    await (build === undefined
      ? requireAccepted(
          "a copy on this machine or on the nodes would run, which may be outdated",
          "set `pull_policy: never` if it is a local image",
        )
      : requireAccepted("it would be built instead", "set `pull_policy: build`"));
  }
  return build === undefined ? localImage(resolution, why) : builtImage(resolution, build, reason);
}

async function builtImage(
  { shipment }: Resolution,
  source: BuildSource,
  whyNotPulled: string,
): Promise<string> {
  const missing = missingDockerfileOf(source.build);
  if (missing !== undefined) {
    throw new Error(
      `there is no ${missing} to build ${source.image}, and ${whyNotPulled}. Correct \`build\`, or push the image`,
    );
  }
  await shipment.onFallbackBuild?.(source);
  return (await import("./ship-build.ts")).shipBuild(shipment, source);
}

/** The image of this machine, or else the one that the stack or the nodes have. */
async function localImage(resolution: Resolution, why: string): Promise<string> {
  const { shipment, image, current, intent, pullPolicy } = resolution;
  const { stored, problem } = await shipLocalImage(shipment, resolution);
  if (stored !== undefined) {
    if (stored !== current && intent === "keep" && pullPolicy !== "never") {
      const Message = `${image}: this machine has another image than the one that has written the stack's data, and would replace it. If you want that, add \`--pull\` or set \`pull_policy: never\`. If not, run \`docker rmi ${image}\` here.`;
      await shipment.requireAccepted([{ Code: "other-local-image", Message }]);
    }
    return stored;
  }
  if (current === undefined) {
    const unsent = problem === undefined ? "" : `, and that of this machine ${problem}`;
    shipment.notify(image, `the nodes need their own image: no digest is known (${why})${unsent}`);
  } else if (problem !== undefined && isUploaded(current)) {
    const Message = `${image}: the image of this machine ${problem}, so the stack would keep the one that it runs. Build it again for the nodes, or run \`docker rmi ${image}\` here.`;
    await shipment.requireAccepted([{ Code: "stale-image", Message }]);
  }
  return isUploaded(current) ? (current ?? image) : pulled(resolution, current ?? image);
}

/** Records what the nodes need to pull the reference, and returns it. */
function pulled(
  { shipment, registryAuth, lookups }: Resolution,
  reference: string,
  found?: FoundImage,
): string {
  if (registryAuth !== undefined) {
    const isUnneeded = lookups.isPublic && shipment.withRegistryAuth !== true;
    shipment.onRegistryAuth?.(reference, isUnneeded ? NO_LOGIN : registryAuth);
  }
  if (found !== undefined) shipment.onPlatforms?.(reference, found.platforms);
  return reference;
}

/**
 * Whether the policy keeps another image that the manager has under the tag. The pull for a copy
 * would replace that one.
 */
async function managerKeepsOwn(
  { shipment, image, pullPolicy, intent }: Resolution,
  { digest }: FoundImage,
): Promise<boolean> {
  const keeps = pullPolicy === "missing" && intent !== "pull";
  const manager = keeps ? await shipment.builders.manager() : undefined;
  const own = manager && (await findImage(manager, image));
  if (own === undefined || own.RepoDigests?.some((each) => each.endsWith(digest))) return false;
  shipment.notify(image, "the manager keeps its own image, as `pull_policy: missing` asks");
  return true;
}
