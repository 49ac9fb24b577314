import { messageOf } from "@waggle/client/internal";
import type { Build } from "@waggle/compose";
import { BUILD_OUTPUT_CHARS_MAX } from "../limits.ts";
import { loadBuildGraph, type BuildNode, buildsIn, contextsOf } from "./build-graph.ts";
import { type BuildPlan, missingDockerfileOf } from "./build-plan.ts";
import { buildWithBuildx, exposedArgumentOf } from "./build-with-buildx.ts";
import { buildWithEngine, keyForBuildx } from "./build-with-engine.ts";
import {
  type BuildSource,
  type Engine,
  type EngineImage,
  type ImageShipContext,
  inspectImage,
  isSamePlatform,
} from "./engines.ts";
import { buildOnKeptBase } from "./kept-base.ts";
import { pullBaseImages } from "./local-base-images.ts";
import { repositoryOf, shipImage, shipLayers } from "./ship-image.ts";
import { withCompleteImage } from "./complete-image.ts";

/** Time between two reports of the progress of a build. */
const BUILD_PROGRESS_INTERVAL_MS = 2_000;

/** The line of buildx for the last step in the image store of containerd. */
const UNPACKING = /^#\d+ unpacking to /m;

/**
 * In that step, containerd sometimes deletes a layer of the previous image that the new one needs
 * (moby/buildkit#6521).
 */
const LOST_SNAPSHOT = /failed to prepare extraction snapshot .* does not exist/;

/** Where an image is built, and for which platform. */
interface BuildRequest {
  readonly node: BuildNode;
  readonly engine: Engine;
  readonly platform: string | undefined;
  /**
   * Called, perhaps repeatedly, if the image has its name and can be exported before the build
   * ends.
   */
  readonly onUnpacking?: () => void;
}

/** Builds an image, stores it on the managers, and returns its name there. */
export async function shipBuild(shipment: ImageShipContext, source: BuildSource): Promise<string> {
  // An image that cannot be built here comes from its registry, also as a base.
  const all = (shipment.projectSources ?? [])
    .filter((each) => each.kind === "build")
    .filter(({ image, build }) => image === undefined || missingDockerfileOf(build) === undefined);
  const node = await loadBuildGraph(source, all);
  const request = await chooseBuildTarget(shipment, node);
  const { engine } = request;
  const { guard } = shipment;
  const builds = buildsIn(node).map((each) => each.source);
  const secrets = await Promise.all(builds.map(async (each) => guard?.secretsOf(each)));
  // No layer may leave before the search for secret files.
  const maySendAhead = builds.every(({ build }, at) => !secrets[at] && !build.secrets?.length);
  let ahead: Promise<unknown> | undefined;
  const onUnpacking = (): void => {
    ahead ??= inspectImage(engine, repositoryOf(source.name))
      .then((image) => shipLayers(shipment, source.name, engine, image))
      // `shipImage` uploads what is still missing, and reports failures.
      .catch(() => undefined);
  };
  try {
    const built = await buildOnce(shipment, { ...request, ...(maySendAhead && { onUnpacking }) });
    const sources = buildsIn(node).flatMap(({ externalImages }) => externalImages);
    const { name } = source;
    const ship = async (image: EngineImage): Promise<string> => {
      if ((await guard?.checkImage(shipment, { name, engine, image }, builds)) ?? true) {
        return shipImage(shipment, name, engine, image);
      }
      for (const each of builds) shipment.builds.delete(keyOf(each, engine));
      return shipBuild(shipment, source);
    };
    return await withCompleteImage(shipment, { ...request, image: built, sources }, ship);
  } finally {
    await ahead;
  }
}

/** Chooses the Engine and the platform of a build. @throws Error if no Engine can build it. */
export async function chooseBuildTarget(
  shipment: Pick<ImageShipContext, "builders" | "notify" | "running">,
  node: BuildNode,
): Promise<BuildRequest> {
  const { builders, notify } = shipment;
  const { source } = node;
  const [platform, local] = await Promise.all([choosePlatform(shipment, source), builders.local()]);
  const isNew = shipment.running?.has(source.name) !== true;
  if (isNew && source.platform === undefined && (await builders.platforms()).length > 1) {
    notify(
      "builds",
      `images are built for ${platform}, and run only on such nodes. "platform" chooses another one`,
    );
  }
  const [key] = buildsIn(node).flatMap((each) => keyForBuildx(each.source.build) ?? []);
  if (key !== undefined && (local === undefined || !(await builders.hasBuildx()))) {
    throw new Error(
      `build.${key} needs a Docker Engine and the docker command with buildx on this machine. Install them, or remove the key`,
    );
  }
  const fits = (engine?: Engine): boolean =>
    engine !== undefined && isSamePlatform(engine.platform, platform ?? engine.platform);
  // Building for another architecture needs an emulator, and is slow.
  const manager = fits(local) || key !== undefined ? undefined : await builders.manager();
  const engine = fits(manager) ? manager : (local ?? manager);
  if (engine === undefined) {
    throw new Error(
      "neither this machine nor the manager has a Docker Engine that could build it, and only administrators may use that of a manager. Start Docker, or set DOCKER_HOST",
    );
  }
  return { node, engine, platform };
}

/** Builds an image once in each Engine, and resolves to a name of it there. */
function buildOnce(shipment: ImageShipContext, request: BuildRequest): Promise<string> {
  const key = keyOf(request.node.source, request.engine);
  return shipment.builds.getOrInsertComputed(key, async () => {
    await buildBases(shipment, request);
    return buildOnKeptBase(shipment, request, (build) => runBuild(shipment, request, build));
  });
}

function keyOf({ name }: BuildSource, { host }: Engine): string {
  return `${name} ${host}`;
}

function runBuild(
  shipment: ImageShipContext,
  request: BuildRequest,
  build: Build,
): Promise<string> {
  const { node, engine, platform, onUnpacking } = request;
  const { name, image } = node.source;
  const onManager = engine.host === undefined;
  const { builders, signal } = shipment;
  shipment.emit({ type: "building", source: name, onManager });
  return withOutput(shipment, name, async (output) => {
    let plan: BuildPlan = {
      build: { ...build, additional_contexts: contextsOf(node) },
      tags: [repositoryOf(name), ...(image ? [image] : []), ...(build.tags ?? [])],
      platform: platform === engine.platform ? undefined : platform,
      builtBases: [...node.bases.keys()],
      fastCompression: engine.hasContainerd,
      onOutput: (text) => {
        output.append(text);
        if (UNPACKING.test(text)) onUnpacking?.();
      },
    };
    if (node.bases.size > 0 && build.pull) {
      // The builder would also replace the new base with the registry's.
      await pullBaseImages(shipment, engine, plan, node.externalImages);
      plan = { ...plan, build: { ...plan.build, pull: false } };
    }
    const [exposed, key] = [exposedArgumentOf(shipment, build), keyForBuildx(build)];
    if (exposed !== undefined && key !== undefined) {
      throw new Error(
        `build.${key} needs buildx, which reads the variable ${exposed} itself. So all users of this machine would see the build argument ${exposed} on its command line. Rename the argument, or export it with the same value`,
      );
    }
    if (!onManager && builders.allowsBuildx && exposed === undefined) {
      try {
        return await buildWithBuildx(shipment, plan);
      } catch (error) {
        // Check for buildx only after a failure. Checking first would delay every build by another
        // start of docker and its plugin.
        if (signal.aborted || (await builders.hasBuildx())) throw error;
        output.clear();
      }
    }
    const secretFiles = onManager ? await shipment.guard?.secretsOf(node.source) : undefined;
    if (secretFiles === undefined) return buildWithEngine(shipment, engine, plan);
    // Such builds take turns, because each removes the stages and the cache that another may use.
    const id = await shipment.locks.hold(["build with secret files"], () =>
      buildWithEngine(shipment, engine, { ...plan, secretFiles }),
    );
    shipment.guard?.noteImage(engine, id);
    return id;
  });
}

/**
 * Gives the Engine the images of the other services that a build uses, under the names that it
 * expects.
 */
async function buildBases(
  shipment: ImageShipContext,
  { node, engine }: BuildRequest,
): Promise<void> {
  for (const [repo, base] of node.bases) {
    const platform = await choosePlatform(shipment, base.source);
    const image = await buildOnce(shipment, { node: base, engine, platform });
    if (!repo.startsWith("service:")) {
      await engine.api.request("POST", `/images/${image}/tag`, { query: { repo } });
    }
  }
}

/** Chooses the platform to build for. A stored image supports only one. */
async function choosePlatform(
  { builders }: Pick<ImageShipContext, "builders">,
  { platform, build: { platforms: offered = [] } }: BuildSource,
): Promise<string | undefined> {
  if (platform !== undefined) return platform;
  const ofNodes = await builders.platforms();
  const [chosen] =
    offered.length === 0
      ? ofNodes
      : ofNodes.flatMap((each) => offered.filter((other) => isSamePlatform(each, other)));
  if (chosen === undefined && offered.length > 0) {
    throw new Error(
      `build.platforms has none of the nodes' platforms. Add ${ofNodes.join(" or ")}`,
    );
  }
  return chosen;
}

interface BuildOutput {
  append(text: string): void;
  clear(): void;
}

/**
 * Runs a build, periodically reports its latest line, and reports the tail of the output on
 * failure. Retries once after a lost snapshot.
 */
async function withOutput(
  { emit, signal }: ImageShipContext,
  source: string,
  build: (output: BuildOutput) => Promise<string>,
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
  const attempt = () =>
    build({
      append: (text) => (output = (output + text).slice(-BUILD_OUTPUT_CHARS_MAX)),
      clear: () => (output = ""),
    });
  try {
    return await attempt().catch((error: unknown) => {
      if (LOST_SNAPSHOT.test(output + messageOf(error))) return attempt();
      throw error;
    });
  } catch (cause) {
    if (!signal.aborted && output !== "") emit({ type: "build-failed", source, output });
    throw new Error(`the build failed: ${messageOf(cause)}`, { cause });
  } finally {
    clearInterval(timer);
  }
}
