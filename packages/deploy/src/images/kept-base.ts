// Builds a service with data on the base that it has, whichever image its builder would choose.
import { copyFile, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Build } from "@waggle/compose";
import { ignoreAbsence } from "../absence.ts";
import type { BuildNode } from "./build-graph.ts";
import { argumentsOf, isRemote } from "./build-plan.ts";
import { readDockerfile } from "./build-with-engine.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import { baseImageOf, withBaseImage } from "./dockerfile-images.ts";
import { type Engine, findImage, type ImageShipContext, inspectImage } from "./engines.ts";
import { isSameRepository } from "./image-names.ts";
import { ImageLookups } from "./registry-lookup.ts";

/** Builds an image, and resolves to a name of it in the Engine. */
type RunBuild = (build: Build) => Promise<string>;

/** The tag on which an image is built. */
interface BaseTag {
  readonly shipment: ImageShipContext;
  readonly engine: Engine;
  readonly tag: string;
}

/** Runs a build, and records its base in `shipment.bases` if data will depend on it. */
export async function buildOnKeptBase(
  shipment: ImageShipContext,
  { node, engine }: { readonly node: BuildNode; readonly engine: Engine },
  run: RunBuild,
): Promise<string> {
  const { bases } = shipment;
  const { name, build } = node.source;
  const tag = bases && (await baseTagOf(node));
  if (bases === undefined || tag === undefined) return run(build);
  const base = { shipment, engine, tag };
  const { hasData, isPulled, kept } = bases.of(name, tag);
  const pull = build.pull === true || (isPulled && kept !== undefined);
  if (kept !== undefined && !pull) {
    bases.record(name, kept);
    if (await wouldUse(base, kept)) return run(build);
    shipment.notify(
      name,
      `has data, so it is built on the same ${tag} as before. \`swarm-node deploy --pull ${name}\` takes the newest one`,
    );
    return runOn(kept, build, run);
  }
  const built = await run(pull ? { ...build, pull } : build);
  if (hasData || (await inspectImage(engine, built)).Config?.["Volumes"]) {
    const digest = await usedDigestOf(base, pull);
    if (digest !== undefined) bases.record(name, `${tag}@${digest}`);
  }
  return built;
}

/** The base of the build, if it is a tag that the project does not build itself. */
async function baseTagOf({ source: { build }, externalImages }: BuildNode) {
  if (isRemote(build.context)) return undefined;
  const { dockerfile = "" } = (await readDockerfile(build).catch(ignoreAbsence)) ?? {};
  const image = baseImageOf(dockerfile, argumentsOf(build), build.target);
  return externalImages.find((each) => each === image && !each.includes("@"));
}

/** Whether the tag is known to mean this image for the builder, which prefers its Engine's. */
async function wouldUse(base: BaseTag, reference: string): Promise<boolean> {
  const isIt = (digest: string): boolean => reference.endsWith(`@${digest}`);
  const own = await ownDigestsOf(base);
  if (own !== undefined) return own.some(isIt);
  const lookup = await (await lookupsOf(base, base.tag)).once();
  return "digest" in lookup && isIt(lookup.digest);
}

/** The digest of the base of a build that has just ended. None if no registry has that image. */
async function usedDigestOf(base: BaseTag, hasPulled: boolean): Promise<string | undefined> {
  const own = hasPulled ? undefined : await ownDigestsOf(base);
  if (own === undefined) {
    const lookups = await lookupsOf(base, base.tag);
    const lookup = await lookups.patiently(({ failure }) => failure === "away");
    return "digest" in lookup ? lookup.digest : undefined;
  }
  // The image store of containerd also gives a digest to an image that was never pushed.
  for (const digest of own) {
    if ("digest" in (await (await lookupsOf(base, `${base.tag}@${digest}`)).once())) return digest;
  }
  return undefined;
}

/** The digests of the Engine's image. `undefined` if it has none under the tag. */
async function ownDigestsOf({ engine, tag }: BaseTag): Promise<string[] | undefined> {
  const image = await findImage(engine, tag);
  return (
    image &&
    (image.RepoDigests ?? [])
      .filter((each) => isSameRepository(each, tag))
      .map((each) => each.replace(/.*@/, ""))
  );
}

/** The builder asks, since the managers may have no access to the registry of a base. */
async function lookupsOf({ shipment, engine }: BaseTag, image: string): Promise<ImageLookups> {
  const account = await credentialsFor(image, shipment.env);
  const registryAuth = account && encodeHeader(account);
  return new ImageLookups({ ...shipment, client: engine.api }, { image, registryAuth });
}

/** Builds from a copy of the Dockerfile that names the reference. All builders can do that. */
async function runOn(reference: string, build: Build, run: RunBuild): Promise<string> {
  const { dockerfile, ignoreFile } = await readDockerfile(build);
  const text = withBaseImage(dockerfile, argumentsOf(build), build.target, reference);
  if (ignoreFile === undefined) return run({ ...build, dockerfile_inline: text });
  await using folder = await mkdtempDisposable(join(tmpdir(), "waggle-build-"));
  const file = join(folder.path, "Dockerfile");
  await writeFile(file, text);
  await copyFile(ignoreFile, `${file}.dockerignore`).catch(ignoreAbsence);
  return await run({ ...build, dockerfile: file });
}
