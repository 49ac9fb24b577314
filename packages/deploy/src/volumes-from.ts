// `volumes_from` copies the mounts in the Compose file. Only an image shows its own `VOLUME`s.
import { posix } from "node:path";
import type { ServiceSpecJson, StackSpecJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { ComposeError } from "@waggle/compose";
import type { VolumesFrom } from "@waggle/compose/stack";
import { storedImageDigest } from "./artifacts/names.ts";
import type { ImageConfig } from "./artifacts/ship-context.ts";
import type { Deployment } from "./deployment.ts";
import { type Builders, createBuilders, findImage, pullImage } from "./images/engines.ts";
import type { ImageDetails } from "./images/image-details.ts";

/** A stack whose images are shipped, and the services that it had before. */
export interface ShippedStack {
  readonly spec: StackSpecJson;
  readonly running: readonly ServiceSpecJson[];
  readonly images: Pick<ImageDetails, "logins" | "configs">;
}

/**
 * Checks that no service misses a `VOLUME` of the image of a service in its `volumes_from`.
 * @throws ComposeError `unsupported` if one would, or if no Engine can read a new image.
 */
export async function requireSharedVolumes(
  deployment: Deployment,
  items: readonly VolumesFrom[],
  { spec, running, images }: ShippedStack,
): Promise<void> {
  const coming = spec.Services.map(({ Spec }) => Spec);
  const builders = createBuilders(deployment);
  try {
    for (const { service, from, describe } of items) {
      const pair = pairIn(coming, service, from);
      if (pair === undefined) continue;
      const refusal = (problem: string, advice: string): ComposeError => {
        const { message, place } = describe(`${problem}. No service was changed. ${advice}`);
        return new ComposeError("unsupported", message, place);
      };
      const config =
        images.configs.get(pair.image) ??
        (await readConfig(deployment, builders, pair.image, images).catch((error: unknown) => {
          deployment.signal.throwIfAborted();
          // An outage of a registry must not stop a deployment that changes nothing about this.
          const isUnchanged =
            JSON.stringify(pairIn(running, service, from)) === JSON.stringify(pair);
          if (isUnchanged || deployment.dryRun) return undefined;
          throw refusal(
            `it is unknown whether the image of ${from} has a \`VOLUME\`, which cannot be shared (${messageOf(error)})`,
            "List the mounts in `volumes` instead",
          );
        }));
      const missing = Object.keys(config?.["Volumes"] ?? {})
        .map((path) => posix.resolve("/", path))
        .filter((path) => !pair.targets.includes(path));
      if (missing.length === 0) continue;
      throw refusal(
        `cannot share ${missing.join(" and ")}, which ${from} gets from a \`VOLUME\` of its image`,
        `Mount a named volume there in ${from}. If ${service} does not need it, list its mounts in \`volumes\` instead`,
      );
    }
  } finally {
    await builders.close();
  }
}

/** The image of `from`, and the paths at which either service has a mount. */
function pairIn(specs: readonly ServiceSpecJson[], service: string, from: string) {
  const [heir, owner] = [service, from].map(
    (name) => specs.find(({ Name }) => Name === name)?.TaskTemplate.ContainerSpec,
  );
  if (heir === undefined || owner === undefined || owner.Image === "process") return undefined;
  const mounts = [heir, owner].flatMap(({ Mounts = [] }) => Mounts);
  const targets = mounts.map(({ Target = "" }) => posix.resolve("/", Target));
  return { image: owner.Image, targets: targets.sort() };
}

/** Inspects an image in an Engine that has it, or else pulls it. A dry run pulls nothing. */
async function readConfig(
  { signal, dryRun }: Deployment,
  builders: Builders,
  image: string,
  { logins }: ShippedStack["images"],
): Promise<ImageConfig> {
  const found = await Promise.all([builders.manager(), builders.local()]);
  const engines = found.filter((engine) => engine !== undefined);
  for (const engine of engines) {
    const known = await findImage(engine, image);
    if (known !== undefined && known.Os !== "") return known.Config;
  }
  const [engine] = engines;
  // Without a digest, a pull could replace what the user has under that tag.
  const mayPull = !dryRun && image.includes("@") && storedImageDigest(image) === undefined;
  if (engine === undefined || !mayPull) {
    throw new Error("no Docker Engine that you may use has the image");
  }
  const [platform = ""] = await builders.platforms();
  await pullImage(engine, image, { registryAuth: logins.get(image) ?? "", platform, signal });
  const pulled = await findImage(engine, image);
  if (pulled === undefined || pulled.Os === "") throw new Error("the Engine does not describe it");
  return pulled.Config;
}
