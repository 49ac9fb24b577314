import {
  type Client,
  ClientError,
  isClientError,
  type ContainerSpecJson,
  type StackPlanJson,
  type StackSpecJson,
} from "@waggle/client";
import { formatNotice, type Project } from "@waggle/compose";
import { type Source, translateProject, type Translation } from "@waggle/compose/stack";
import { applyToStack, type DeployResult } from "./apply.ts";
import { isDigest } from "./artifacts/names.ts";
import type { ShipOptions } from "./artifacts/ship-context.ts";
import { blankVariableHazards } from "./blank-variables.ts";
import { type Deployment, createDeployment, readDeployed, repeatWhileDown } from "./deployment.ts";
import { ignoredOverrideHazards } from "./ignored-override.ts";
import { ImageDetails } from "./images/image-details.ts";
import { ImageRequests } from "./images/image-requests.ts";
import type { DeployedImages } from "./images/deployed-index.ts";
import type { DeployOptions } from "./options.ts";
import { readRevisionSource } from "./revision-source.ts";
import { SecretGuard } from "./secret-files/guard.ts";
import { secretsInConfigs } from "./secret-files/hazards.ts";
import { shipSources } from "./ship.ts";
import { failureOf } from "./source-failure.ts";
import { requireSharedVolumes } from "./volumes-from.ts";
import { type TranslatedProject, translateWithGit, VolumeSeeder } from "./volumes/volume-seeder.ts";

/**
 * Deploys a Compose project as the stack of its name: builds its images, uploads them and its
 * folders, applies the plan of the managers, and waits until all services are ready.
 * @param client - A client of a manager.
 * @param project - The result of `loadProject` of `@waggle/compose`.
 * @throws DeployError; ComposeError if a stack cannot run the project; ClientError if a request
 *   fails.
 */
export async function deployProject(
  client: Client,
  project: Project,
  options: DeployOptions = {},
): Promise<DeployResult> {
  const { model, directory } = project;
  const { onFailure, timeoutMs, message, withRegistryAuth } = options;
  const deployment = { ...createDeployment(client, model.name, options), withRegistryAuth };
  // Read this first: the user may edit or commit while the builds run.
  const reading = readRevisionSource(deployment, { directory, message });
  const translated = await translate(deployment, project);
  const images = new ImageRequests(translated.translation, translated.deployed, options.pull);
  await using guard = new SecretGuard(deployment, project);
  const { spec, uploadRest } = await shipProject(deployment, translated, guard, images);
  const running = { services: translated.deployed.services, configs: client.configs };
  const ownHazards = await repeatWhileDown(deployment, () =>
    blankVariableHazards(project, running, spec),
  );
  const source = await reading;
  const timeout = timeoutMs === undefined ? undefined : Math.round(timeoutMs * 1e6);
  const request = { Spec: spec, OnFailure: onFailure, Timeout: timeout };
  const data = new VolumeSeeder(deployment, translated);
  // A plan comes after the deployments that this one has waited for.
  const confirm = async (plan: StackPlanJson): Promise<boolean> => {
    images.requireStillCurrent(await repeatWhileDown(deployment, () => readDeployed(deployment)));
    return (await options.confirm?.(plan)) ?? true;
  };
  try {
    await data.settle();
    return await applyToStack(deployment, request, {
      ...options,
      confirm,
      data,
      source,
      directory,
      ownHazards,
      uploadRest,
    });
  } catch (error) {
    throw withSourceLocation(error, translated.translation);
  } finally {
    await data.close();
  }
}

/** A translated project, and the services that its stack had at that time. */
interface ShippableProject extends TranslatedProject {
  readonly deployed: DeployedImages;
}

/** Adds the file and line to a refusal of the managers. */
function withSourceLocation(error: unknown, { locateRefusal }: Translation): unknown {
  if (!isClientError(error) || ![400, 409, 413].includes(error.status)) return error;
  const located = locateRefusal(error.message);
  if (located === undefined) return error;
  const { code, status, reason } = error;
  return new ClientError(code, formatNotice(located), { status, reason, cause: error });
}

/**
 * Translates the project to a stack.
 *
 * @throws ComposeError listing every unsupported setting.
 */
export async function translate(
  deployment: Deployment,
  project: Project,
): Promise<ShippableProject> {
  // This comes first, because such a file may be the reason that the translation fails.
  await deployment.requireAccepted(await ignoredOverrideHazards(deployment, project));
  const deployed = await readDeployed(deployment).catch(async (error: unknown) => {
    // Report errors in the Compose file first, even if no swarm is reachable.
    await translateProject(project);
    throw error;
  });
  const translation = await translateWithGit(deployment, project, deployed);
  deployment.emit({ type: "translated", notices: [...project.notices, ...translation.notices] });
  return { ...project, translation, deployed };
}

interface ShippedProject {
  readonly spec: StackSpecJson;
  /** Uploads the images and bundles that have a secret file. They wait for the user's consent. */
  readonly uploadRest: () => Promise<void>;
}

/** Builds and uploads the sources, and completes the spec. */
export async function shipProject(
  deployment: Deployment,
  project: ShippableProject,
  guard: SecretGuard,
  requests: ImageRequests = new ImageRequests(project.translation, project.deployed),
): Promise<ShippedProject> {
  const { services } = project.deployed;
  const tasks = new Map(services.map(({ Name = "", TaskTemplate }) => [Name, TaskTemplate]));
  const secretsIn = (sources: readonly Source[]) =>
    guard.hazardsOfSources(sources, project.translation.sources);
  await deployment.requireAccepted([
    ...(await secretsIn(requests.sources)),
    ...secretsInConfigs(requests.draft),
  ]);
  await guard.noteBundles(requests.sources);
  const images = new ImageDetails(tasks);
  const secrets = buildSecretVariables(project).map(
    (name) => [name, deployment.env[name] ?? project.env[name]] as const,
  );
  const shipping: ShipOptions = {
    ...deployment,
    env: { ...deployment.env, ...Object.fromEntries(secrets) },
    currentImages: services.map(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Image),
    running: new Map(
      Array.from(tasks, ([name, task]) => [name, { bundles: bundlesOf(task.ContainerSpec) }]),
    ),
    projectSources: project.translation.sources,
    leaveOut: filesToLeaveOut(project),
    variables: project.env,
    secrets: project.model.secrets,
    onFallbackBuild: async (build) => deployment.requireAccepted(await secretsIn([build])),
    onRegistryAuth: (image, auth) => images.logins.set(image, auth),
    onPlatforms: (image, platforms) => images.platforms.set(image, platforms),
    onConfig: (image, config) => images.configs.set(image, config),
  };
  const heldBack = { names: guard.carriers, digests: new Set<string>() };
  const builds = new Map<string, Promise<string>>();
  // If the manager dies, the next one of the context gets the layers that it lacks.
  const references = await repeatWhileDown(deployment, () => {
    builds.clear();
    const options = { ...shipping, bases: requests.bases, builds, guard, heldBack };
    return shipSources(requests.sources, options, images);
  });
  const uploadRest = async (): Promise<void> => {
    const rest = [...references].filter(([, name]) =>
      heldBack.digests.has(name.replace(/.*@/, "")),
    );
    if (rest.length === 0) return;
    const sources = rest.map(([source]) => source);
    const ship = () => shipSources(sources, { ...shipping, builds });
    const sent = await repeatWhileDown(deployment, ship);
    const [changed] = rest.find(([source, name]) => sent.get(source) !== name) ?? [];
    if (changed) throw failureOf(changed, new Error("it has changed since the plan. Deploy again"));
  };
  const spec = requests.toSpec(references);
  await requireSharedVolumes(deployment, project.translation.volumesFrom, {
    spec,
    running: services,
    images,
  });
  const Services = spec.Services.map((service) => withImageDetails(service, images));
  return { spec: { ...spec, Services }, uploadRest };
}

/**
 * The variables that supply build secrets. No other project variable is passed to `docker`, because
 * one such as `DOCKER_HOST` would change its behaviour.
 */
function buildSecretVariables({ model: { services, jobs, secrets } }: Project): string[] {
  return Object.values({ ...services, ...jobs })
    .flatMap(({ build }) => build?.secrets ?? [])
    .flatMap(({ source = "" }) => secrets?.[source]?.environment ?? []);
}

/**
 * The project's own files and the files of its secrets. They can hold secrets, and a change of them
 * must not restart other services.
 */
function filesToLeaveOut({ model, files }: Project): string[] {
  const secretFiles = Object.values(model.secrets ?? {}).flatMap(({ file }) => file ?? []);
  return [...files, ...secretFiles];
}

type StackService = StackSpecJson["Services"][number];

/**
 * Adds what the shipping has learned of the service's images: their platforms, and the login to
 * their registry.
 */
function withImageDetails(
  { Spec, PreStart, ...service }: StackService,
  images: ImageDetails,
): StackService {
  const name = Spec.Name ?? "";
  return {
    ...service,
    Spec: { ...Spec, TaskTemplate: images.complete(name, Spec.TaskTemplate) },
    PreStart: PreStart?.map((task) => images.complete(name, task)),
    RegistryAuth: images.logins.get(Spec.TaskTemplate.ContainerSpec.Image),
  };
}

function bundlesOf({ Bundle, Mounts = [] }: ContainerSpecJson): string[] {
  const mounted = Mounts.filter(({ Type }) => Type === "bundle").map(({ Source }) => Source);
  return [Bundle, ...mounted].flatMap((digest) => digest ?? []).filter(isDigest);
}
