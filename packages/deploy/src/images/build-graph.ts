// Which builds of a project use the images of other builds.
import { codeOf } from "@waggle/client/internal";
import type { Build } from "@waggle/compose";
import { readDockerfileImages } from "./build-with-engine.ts";
import type { BuildSource } from "./engines.ts";
import { isSameTag } from "./image-names.ts";
import { repositoryOf } from "./ship-image.ts";

/** A build, and what it is built from. */
export interface BuildNode {
  readonly source: BuildSource;
  /**
   * The builds that must finish first, by the name under which this one uses them: an image, or
   * `service:KEY`.
   */
  readonly bases: ReadonlyMap<string, BuildNode>;
  /** The images that it uses and that the project does not build. */
  readonly externalImages: readonly string[];
}

/**
 * Loads the dependency graph of a build.
 *
 * @throws Error if the dependencies form a cycle.
 */
export async function loadBuildGraph(
  source: BuildSource,
  all: readonly BuildSource[],
  dependents: readonly BuildSource[] = [],
): Promise<BuildNode> {
  const path = [...dependents, source];
  if (dependents.includes(source)) {
    const cycle = path.map(({ name }) => name).join(" → ");
    throw new Error(`its builds need each other's images: ${cycle}. Give one of them another base`);
  }
  const bases = new Map<string, BuildNode>();
  const externalImages: string[] = [];
  for (const name of await namesUsedBy(source.build)) {
    // A build may extend the image whose name it then takes.
    const base = produces(source, name) ? undefined : all.find((each) => produces(each, name));
    if (base === undefined) externalImages.push(name);
    else bases.set(name, await loadBuildGraph(base, all, path));
  }
  return { source, bases, externalImages };
}

/** The build, and all that it needs directly or indirectly. */
export function buildsIn(node: BuildNode): BuildNode[] {
  return [node, ...[...node.bases.values()].flatMap(buildsIn)];
}

/** The build's `additional_contexts`, with the image of each service that they name. */
export function contextsOf({ source, bases }: BuildNode): Record<string, string> {
  const contexts = Object.entries(source.build.additional_contexts ?? {}).map(([key, context]) => {
    const base = bases.get(context)?.source.name;
    return [key, base === undefined ? context : `docker-image://${repositoryOf(base)}`] as const;
  });
  return Object.fromEntries(contexts);
}

function produces({ name, aliases = [] }: BuildSource, image: string): boolean {
  return (
    !image.includes("@") && [repositoryOf(name), ...aliases].some((each) => isSameTag(each, image))
  );
}

async function namesUsedBy(build: Build): Promise<string[]> {
  const contexts = Object.entries(build.additional_contexts ?? {});
  const images = await readDockerfileImages(build).catch((error: unknown) => {
    // The builder reports a missing Dockerfile.
    if (codeOf(error) === "ENOENT") return [];
    throw error;
  });
  return [
    ...images.filter((image) => !contexts.some(([key]) => isSameTag(key, image))),
    ...contexts
      .filter(([, context]) => /^(?:service|docker-image):/.test(context))
      .map(([, context]) => context.replace("docker-image://", "")),
  ];
}
