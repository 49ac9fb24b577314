// Looks up which images a stack runs, and which of them have written its data.
import type { MountJson, PinnedVolumeJson, ServiceSpecJson } from "@waggle/client";
import { isSameTag, isUploaded, tagOf } from "./image-names.ts";

/** The base of a built service with data, as `TAG@DIGEST`. */
export const BASE_IMAGE_LABEL = "waggle.base-image";

type DeployedVolume = Pick<
  PinnedVolumeJson,
  "Name" | "Node" | "Services" | "Target" | "LastImages"
>;

/** What a stack has before a deployment. */
export interface DeployedImages {
  readonly services: readonly ServiceSpecJson[];
  readonly volumes: readonly DeployedVolume[];
}

/** A service, with a tag that it names. */
export interface TaggedService {
  readonly spec: ServiceSpecJson;
  readonly image: string;
}

type Key = string | undefined;

/** Answers for one service without reading all others. */
export class DeployedIndex {
  readonly #servicesNamed: Finder<ServiceSpecJson>;
  readonly #servicesWithTag: Finder<ServiceSpecJson>;
  readonly #servicesWithData: Finder<ServiceSpecJson>;
  readonly #volumesOfService: Finder<DeployedVolume>;
  /** By the source of their mount, and by the services of their last images. */
  readonly #pinnedVolumes: Finder<DeployedVolume>;

  constructor({ services, volumes }: DeployedImages) {
    this.#servicesNamed = createFinder(services, ({ Name }) => [Name]);
    this.#servicesWithTag = createFinder(services, (service) => [tagOf(givenImageOf(service))]);
    this.#servicesWithData = createFinder(services, (service) =>
      dataMountsOf(service).map(({ Source = "" }) => Source),
    );
    this.#volumesOfService = createFinder(volumes, ({ Services }) => Services);
    this.#pinnedVolumes = createFinder(
      volumes.filter(({ Node }) => Node !== undefined),
      ({ Name, LastImages = [] }) => [sourceOf(Name), ...LastImages.map(({ Service }) => Service)],
    );
  }

  /** The services whose image the file has named by this tag. */
  servicesUnderTag(image: string): ServiceSpecJson[] {
    return this.#servicesWithTag([tagOf(image)]);
  }

  /** Whether the service has a writable volume or host path, or ran an image with a `VOLUME`. */
  hasData(spec: ServiceSpecJson): boolean {
    const { Name: name = "" } = spec;
    return (
      dataMountsOf(spec).length > 0 ||
      // The volumes of a global service's image have no target.
      this.#volumesOfService([name]).some(
        ({ Name, Target }) => Target !== undefined || Name.startsWith(`${name}.0.`),
      )
    );
  }

  /**
   * The tag's image in the user's service, or in the one whose data it takes over. That service may
   * also be built on it.
   */
  ownImageOf(user: TaggedService): string | undefined {
    const { spec, image } = user;
    const imageOf = (service: ServiceSpecJson) =>
      baseUnderTag(service, image) ?? imageUnderTag(service, image) ?? [];
    const [own] = this.#servicesNamed([spec.Name]).flatMap(imageOf);
    const sources = dataMountsOf(spec).map(({ Source }) => Source);
    return own ?? this.lastImageOf(user) ?? this.#servicesWithData(sources).flatMap(imageOf)[0];
  }

  /** For a service that is not deployed: the tag's image that wrote the data which it gets. */
  lastImageOf({ spec, image }: TaggedService): string | undefined {
    if (this.#servicesNamed([spec.Name]).length > 0) return undefined;
    const sources = dataMountsOf(spec).map(({ Source }) => Source);
    return this.#pinnedVolumes([...sources, spec.Name])
      .flatMap(({ Name, Target, LastImages = [] }) => {
        const isMounted = sources.includes(sourceOf(Name));
        const isOwn = (service: string): boolean => Target !== undefined && service === spec.Name;
        return LastImages.filter(({ Service }) => isMounted || isOwn(Service));
      })
      .find(({ Image }) => isSameTag(Image, image))?.Image;
  }
}

/** Returns the items that have one of the keys, in their original order. */
type Finder<T> = (keys: readonly Key[]) => T[];

function createFinder<T>(items: readonly T[], keysOf: (item: T) => readonly Key[]): Finder<T> {
  const entries = new Map<Key, (readonly [number, T])[]>();
  for (const entry of items.entries()) {
    for (const key of keysOf(entry[1])) entries.getOrInsert(key, []).push(entry);
  }
  return (keys) => {
    const found = new Set(keys.flatMap((key) => entries.get(key) ?? []));
    return [...found].sort(([a], [b]) => a - b).map(([, item]) => item);
  };
}

/** The pin of a host path is called `SERVICE.SLOT:PATH`. */
function sourceOf(volume: string): string {
  return volume.replace(/^[^:]*:/, "");
}

/** The name that the file has given the image of a deployed service. */
function givenImageOf({ Labels, TaskTemplate }: ServiceSpecJson): string {
  const { Image } = TaskTemplate.ContainerSpec;
  return isUploaded(Image) ? (Labels?.["com.docker.stack.image"] ?? "") : Image;
}

function imageUnderTag(service: ServiceSpecJson, tag: string): string | undefined {
  const { Image } = service.TaskTemplate.ContainerSpec;
  return isSameTag(givenImageOf(service), tag) ? Image : undefined;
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
