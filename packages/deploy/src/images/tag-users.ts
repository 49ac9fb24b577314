// Decides which services keep the image that their tag stands for. A new version of a database may
// convert its files, so a service with data gets one only if the user asks for it.
import type { MountJson, PinnedVolumeJson, ServiceSpecJson } from "@waggle/client";
import { isFromRegistry, isSameTag, isUploaded } from "./image-names.ts";

/** The base of a built service with data, as `TAG@DIGEST`. */
export const BASE_IMAGE_LABEL = "waggle.base-image";

/** What a stack has before a deployment. */
export interface DeployedImages {
  readonly services: readonly ServiceSpecJson[];
  readonly volumes: readonly Pick<
    PinnedVolumeJson,
    "Name" | "Node" | "Services" | "Target" | "LastImages"
  >[];
}

/** A service of the project, or one of its `pre_start` steps, with the tag that it names. */
export interface TagUser {
  readonly spec: ServiceSpecJson;
  readonly image: string;
  readonly pullPolicy: string | undefined;
  readonly isStep: boolean;
  /** Whether the option `pull` names its service. */
  readonly isPulled: boolean;
}

export interface TagChoice {
  /** The image that the tag stands for so far. */
  readonly current?: string | undefined;
  /** `keep`: data depend on `current`. `pull`: the user asks for the newest image. */
  readonly intent?: "keep" | "pull" | undefined;
}

/** @param users - All of the project, with `user`. */
export function chooseForTag(
  deployed: DeployedImages,
  users: readonly TagUser[],
  user: TagUser,
): TagChoice {
  const imagesOf = (services: readonly ServiceSpecJson[]): string[] =>
    services.flatMap((service) => imageUnderTag(service, user.image) ?? []);
  const own = ownImageOf(deployed, user);
  const current = own ?? imagesOf(deployed.services).find(isFromRegistry);
  if (asksForNewest(user)) return { current, intent: "pull" };
  const sharers = users.filter(({ image }) => isSameTag(image, user.image));
  const ownsData = (each: TagUser): boolean =>
    hasData(deployed, each.spec) || lastImageOf(deployed, each) !== undefined;
  // A job, or a service without data, is often a tool of the database, and needs the same version.
  if (!ownsData(user) || isJob(user)) {
    const leaders = sharers.filter((each) => ownsData(each) && !isJob(each));
    const deciders = leaders.length > 0 ? leaders : sharers;
    if (deciders.some(({ isPulled }) => isPulled)) return { current, intent: "pull" };
    if (leaders.some(asksForNewest)) return { current };
  }
  const unlisted = deployed.services.filter(({ Name }) => !users.some(hasName(Name)));
  const [held] = [
    ...[user, ...sharers]
      .filter((each) => ownsData(each) && !asksForNewest(each))
      .flatMap((each) => ownImageOf(deployed, each) ?? []),
    ...imagesOf(unlisted.filter((service) => hasData(deployed, service))),
  ];
  return held === undefined ? { current } : { current: own ?? held, intent: "keep" };
}

/** Whether the service has a writable volume or host path, or has run an image with a `VOLUME`. */
export function hasData({ volumes }: DeployedImages, spec: ServiceSpecJson): boolean {
  const { Name: name = "" } = spec;
  return (
    dataMountsOf(spec).length > 0 ||
    // The volumes of a global service's image have no target.
    volumes.some(
      ({ Name, Services, Target }) =>
        Services.includes(name) && (Target !== undefined || Name.startsWith(`${name}.0.`)),
    )
  );
}

/** Whether a policy has Compose ask the registry although it has the image. */
export function refreshes(pullPolicy: string | undefined): boolean {
  return /^(?:always|refresh|daily|weekly|every_.*)$/.test(pullPolicy ?? "");
}

/**
 * The tag's image in the user's service, or in the one whose data it takes over. That service may
 * also be built on it.
 */
export function ownImageOf(
  deployed: DeployedImages,
  user: Pick<TagUser, "spec" | "image">,
): string | undefined {
  const [{ services }, { spec, image }] = [deployed, user];
  const sources = new Set(dataMountsOf(spec).flatMap(({ Source }) => Source ?? []));
  const sharesData = (other: ServiceSpecJson): boolean =>
    dataMountsOf(other).some(({ Source = "" }) => sources.has(Source));
  const imageOf = (service: ServiceSpecJson) =>
    baseUnderTag(service, image) ?? imageUnderTag(service, image) ?? [];
  const [own] = services.filter(({ Name }) => Name === spec.Name).flatMap(imageOf);
  return own ?? lastImageOf(deployed, user) ?? services.filter(sharesData).flatMap(imageOf)[0];
}

/** For a service that is not deployed: the tag's image that has written the data which it gets. */
function lastImageOf(
  { services, volumes }: DeployedImages,
  { spec, image }: Pick<TagUser, "spec" | "image">,
): string | undefined {
  if (services.some(({ Name }) => Name === spec.Name)) return undefined;
  const sources = dataMountsOf(spec).map(({ Source }) => Source);
  return volumes
    .filter(({ Node }) => Node !== undefined)
    .flatMap(({ Name, Target, LastImages = [] }) => {
      // The pin of a host path is called `SERVICE.SLOT:PATH`.
      const isMounted = sources.includes(Name.replace(/^[^:]*:/, ""));
      const isOwn = (service: string): boolean => Target !== undefined && service === spec.Name;
      return LastImages.filter(({ Service }) => isMounted || isOwn(Service));
    })
    .find(({ Image }) => isSameTag(Image, image))?.Image;
}

/** The image of a deployed service, if the file has named it by this tag. */
function imageUnderTag({ Labels, TaskTemplate }: ServiceSpecJson, tag: string): string | undefined {
  const { Image } = TaskTemplate.ContainerSpec;
  const given = isUploaded(Image) ? (Labels?.["com.docker.stack.image"] ?? "") : Image;
  return isSameTag(given, tag) ? Image : undefined;
}

function baseUnderTag({ Labels }: ServiceSpecJson, tag: string): string | undefined {
  const base = Labels?.[BASE_IMAGE_LABEL];
  return base !== undefined && isSameTag(base, tag) ? base : undefined;
}

function dataMountsOf({ TaskTemplate }: ServiceSpecJson): MountJson[] {
  return (TaskTemplate.ContainerSpec.Mounts ?? []).filter(
    ({ Type, Source = "", ReadOnly }) =>
      ReadOnly !== true && (Type === "volume" || (Type === "bind" && !Source.endsWith(".sock"))),
  );
}

function asksForNewest({ isPulled, pullPolicy }: TagUser): boolean {
  return isPulled || refreshes(pullPolicy);
}

function isJob({ isStep, spec: { Mode } }: TagUser): boolean {
  return isStep || (Mode?.ReplicatedJob ?? Mode?.GlobalJob) !== undefined;
}

function hasName(name: string | undefined): (user: TagUser) => boolean {
  return ({ spec }) => spec.Name === name;
}
