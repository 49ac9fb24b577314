import { messageOf } from "@waggle/client/internal";
import { BUILD_OUTPUT_CHARS_MAX, BUILD_PROGRESS_INTERVAL_MS } from "../limits.ts";
import type { BuildPlan } from "./build-plan.ts";
import { buildWithBuildx } from "./build-with-buildx.ts";
import { buildWithEngine, imagesOfBuild, keyForBuildx } from "./build-with-engine.ts";
import {
  type BuildOrder,
  type BuildSource,
  type Engine,
  type ImageShipment,
  inspectImage,
  isSamePlatform,
} from "./engines.ts";
import { repositoryOf, shipImage, shipLayers } from "./ship-image.ts";
import { withWholeImage } from "./whole-image.ts";

/** The line of buildx for the last step in the image store of containerd. */
const UNPACKING = /^#\d+ unpacking to /m;

/** Builds an image, stores it on the managers, and returns its name there. */
export async function shipBuild(shipment: ImageShipment, source: BuildSource): Promise<string> {
  const order = await orderFor(shipment, source);
  const { engine } = order;
  let ahead: Promise<unknown> | undefined;
  const onUnpacking = (): void => {
    ahead ??= inspectImage(engine, repositoryOf(source.name))
      .then((image) => shipLayers(shipment, source.name, engine, image))
      // `shipImage` uploads what is still missing, and reports failures.
      .catch(() => undefined);
  };
  const built = await carryOut(shipment, order, onUnpacking).finally(() => ahead);
  const located = { ...order, image: built, sources: () => imagesOfBuild(source.build) };
  return withWholeImage(shipment, located, (image) =>
    shipImage(shipment, source.name, engine, image),
  );
}

async function orderFor(shipment: ImageShipment, source: BuildSource): Promise<BuildOrder> {
  const { builders } = shipment;
  const [platform, local, hasBuildx] = await Promise.all([
    platformFor(shipment, source),
    builders.local(),
    builders.hasBuildx(),
  ]);
  const key = keyForBuildx(source.build);
  if (key !== undefined && (local === undefined || !hasBuildx))
    throw new Error(
      `build.${key} needs a Docker Engine and the docker command with buildx on this machine. Install them, or remove the key`,
    );
  const fits = (engine?: Engine): boolean =>
    engine !== undefined && isSamePlatform(engine.platform, platform ?? engine.platform);
  // Building for another architecture needs an emulator, and is slow.
  const manager = fits(local) || key !== undefined ? undefined : await builders.manager();
  const engine = fits(manager) ? manager : (local ?? manager);
  if (engine === undefined)
    throw new Error(
      "neither this machine nor the manager has a Docker Engine that could build it, and only administrators may use that of a manager. Start Docker, or set DOCKER_HOST",
    );
  return { source, engine, platform };
}

/**
 * Resolves to a name of the image in the Engine.
 * @param onUnpacking - Called, perhaps repeatedly, if the image has its name and can be exported before the build ends.
 */
async function carryOut(
  shipment: ImageShipment,
  order: BuildOrder,
  onUnpacking: () => void,
): Promise<string> {
  const { source, engine, platform } = order;
  const { name, build, image } = source;
  const onManager = engine.host === undefined;
  const usesBuildx = !onManager && (await shipment.builders.hasBuildx());
  shipment.emit({ type: "building", source: name, onManager });
  const tags = [repositoryOf(name), ...(image ? [image] : []), ...(build.tags ?? [])] as const;
  return withOutput(shipment, name, (show) => {
    const onOutput = (text: string): void => {
      show(text);
      if (UNPACKING.test(text)) onUnpacking();
    };
    const isNative = platform === engine.platform;
    const plan: BuildPlan = { build, tags, platform: isNative ? undefined : platform, onOutput };
    return usesBuildx ? buildWithBuildx(shipment, plan) : buildWithEngine(shipment, engine, plan);
  });
}

/** A stored image has one platform. */
async function platformFor(
  { notify, builders }: ImageShipment,
  { name, platform, build: { platforms: offered = [] } }: BuildSource,
): Promise<string | undefined> {
  if (platform !== undefined) return platform;
  const ofNodes = await builders.platforms();
  const [chosen] =
    offered.length === 0
      ? ofNodes
      : ofNodes.flatMap((each) => offered.filter((other) => isSamePlatform(each, other)));
  if (chosen === undefined && offered.length > 0)
    throw new Error(
      `build.platforms has none of the nodes' platforms. Add ${ofNodes.join(" or ")}`,
    );
  if (ofNodes.length > 1)
    notify(
      name,
      `the image is built for ${chosen}, and runs only on such nodes. "platform" chooses another one`,
    );
  return chosen;
}

/** Reports the latest line of a long build now and then, and the end of the output if it fails. */
async function withOutput(
  { emit, signal }: ImageShipment,
  source: string,
  build: (onOutput: (text: string) => void) => Promise<string>,
): Promise<string> {
  let output = "";
  let shown = "";
  const timer = setInterval(() => {
    const line =
      output
        .trimEnd()
        .split(/[\r\n]/)
        .at(-1) ?? "";
    if (line !== shown) emit({ type: "build-progress", source, line });
    shown = line;
  }, BUILD_PROGRESS_INTERVAL_MS);
  try {
    return await build((text) => (output = (output + text).slice(-BUILD_OUTPUT_CHARS_MAX)));
  } catch (cause) {
    if (!signal.aborted && output !== "") emit({ type: "build-failed", source, output });
    throw new Error(`the build failed: ${messageOf(cause)}`, { cause });
  } finally {
    clearInterval(timer);
  }
}
