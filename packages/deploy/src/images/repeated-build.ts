// The classic builder needs the whole context to find that its cache has every step. This finds the
// same from the times of the files, so that an unchanged context is not sent again.
import { createHash } from "node:crypto";
import type { BuildPlan } from "./build-plan.ts";
import { hasInstruction } from "./dockerfile-images.ts";
import { type Engine, type EngineImage, findImage, type ImageShipContext } from "./engines.ts";

/** All that the result of a build with the classic builder depends on. */
export interface BuildInputs {
  readonly plan: BuildPlan;
  readonly dockerfile: string;
  /** The images that the Dockerfile names. */
  readonly images: readonly string[];
  /** The parameters of the request. */
  readonly query: string;
  /** Of the context. Absent if its files may change unnoticed. */
  readonly fingerprint: string | undefined;
}

/**
 * Resolves to the id of the image that the same inputs gave last time, if it still has its names.
 * Otherwise runs the build.
 */
export async function buildUnlessRepeated(
  { cache }: Pick<ImageShipContext, "cache">,
  engine: Engine,
  inputs: BuildInputs,
  build: () => Promise<string>,
): Promise<{ readonly id: string; readonly isRepeated: boolean }> {
  if (!isRepeatable(inputs)) return { id: await build(), isRepeated: false };
  const findAll = (names: readonly string[]) =>
    Promise.all(names.map((name) => findImage(engine, name)));

  const bases = await findAll(inputs.images);
  const key = keyOf(inputs, bases);
  const earlier = key === undefined ? undefined : cache.get(key)?.digest;
  if (earlier !== undefined) {
    const named = await findAll(inputs.plan.tags);
    if (named.every((image) => image?.Id === earlier)) return { id: earlier, isRepeated: true };
  }

  const id = await build();
  // The build has pulled the missing bases. Another program may have replaced one meanwhile.
  const used = await findAll(inputs.images);
  const areSame = bases.every((base, at) => base === undefined || base.Id === used[at]?.Id);
  const usedKey = areSame ? keyOf(inputs, used) : undefined;
  if (usedKey !== undefined) cache.set(usedKey, { digest: id, size: 0 });
  return { id, isRepeated: false };
}

/** `ADD` may download a file. A build with secret files must leave no trace. */
function isRepeatable({
  plan: { build, secretFiles },
  dockerfile,
  fingerprint,
}: BuildInputs): boolean {
  const wantsNew = build.no_cache === true || build.pull === true;
  if (fingerprint === undefined || wantsNew || secretFiles !== undefined) return false;
  // With another escape character, the Dockerfile may name images that were not recognized.
  return !hasInstruction(dockerfile, "ADD") && !/^#\s*escape\s*=/im.test(dockerfile);
}

/** `undefined` if a base is missing, or has steps of its own, which may name further inputs. */
function keyOf(
  { fingerprint, query }: BuildInputs,
  bases: readonly (EngineImage | undefined)[],
): string | undefined {
  const ids = [];
  for (const base of bases) {
    const triggers = base?.Config?.["OnBuild"];
    if (base === undefined || (Array.isArray(triggers) && triggers.length > 0)) return undefined;
    ids.push(base.Id);
  }
  const text = JSON.stringify([fingerprint, query, ids]);
  return `build ${createHash("sha256").update(text).digest("hex")}`;
}
