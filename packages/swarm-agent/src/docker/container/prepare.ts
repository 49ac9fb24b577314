import type { Mount, Task } from "@waggle/swarm-state";
import { imageRequestOf } from "@waggle/swarm-state/internal";
import { unsupported, withoutOverlay, withoutRelay } from "../../errors.ts";
import type { StepOptions, TaskContext } from "../../executor.ts";
import type { LocalPort, TaskNetwork } from "../../task-networks.ts";
import { withKeptVolumes, withVolumeOwner } from "../data/kept-volumes.ts";
import { readEngineInfo } from "../engine/info.ts";
import type { MountedFile } from "../files/task-files.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { provideSubpaths } from "../subpaths/subpaths.ts";
import { checkRequiredVolumes } from "../volumes/required-volumes.ts";
import type { ContainerPlan } from "./host-config.ts";
import { withoutNdots, writeResolverFile } from "./ndots.ts";
import { type Relabels, findRelabels } from "./selinux.ts";

interface Feature {
  /** Minor version of the Engine's API: 42 means 1.42. */
  readonly since: number;
  readonly name: string;
  readonly isUsed: (task: Task) => boolean;
}

const hasMount = (matches: (mount: Mount) => unknown) => (task: Task) =>
  (task.spec.container.mounts ?? []).some((mount) => matches(mount) === true);

/** Features that older Engines would silently ignore. */
const features: readonly Feature[] = [
  {
    since: 42,
    name: "creating the source of a bind mount",
    isUsed: hasMount(({ bind }) => bind?.createMountpoint),
  },
  {
    since: 44,
    name: "the start interval of health checks",
    isUsed: ({ spec }) => (spec.container.healthCheck?.startIntervalMs ?? 0) > 0,
  },
  {
    since: 44,
    name: "the read-only options of bind mounts",
    isUsed: hasMount(
      ({ bind }) => bind?.readOnlyNonRecursive === true || bind?.readOnlyForceRecursive === true,
    ),
  },
  { since: 48, name: "mounting an image", isUsed: hasMount(({ type }) => type === "image") },
];

/** @throws ExecutorError `spec-unsupported` if the node's Engine is too old for the task. */
export function checkEngineVersion(task: Task, apiMinor: number): void {
  const missing = features.find(({ since, isUsed }) => apiMinor < since && isUsed(task));
  if (missing === undefined) return;
  throw unsupported(
    `the Docker Engine of this node (API 1.${apiMinor}) does not support ${missing.name}, which needs API 1.${missing.since}`,
  );
}

/** A task, and what is needed to create its container. */
export interface PrepareContext {
  readonly task: Task;
  readonly context: TaskContext | undefined;
  readonly deps: DockerDependencies;
}

/** Prepares the image, networks and files of a container. @throws EngineError, ExecutorError. */
export async function planContainer(
  preparation: PrepareContext,
  options: StepOptions & { readonly hasImage: boolean },
): Promise<ContainerPlan> {
  const { task, deps } = preparation;
  const apiMinor = await deps.engine.apiMinor();
  checkEngineVersion(task, apiMinor);
  if (!options.hasImage) await deps.images.provide(imageRequestOf(task), options);
  const local = await deps.images.withLocalImage(task, options.signal);
  const limited = await deps.logLimits.apply(local);
  await checkRequiredVolumes(deps.engine, task, options.signal);
  const networks = await joinNetworks(preparation, options);
  const files = await writeFiles(preparation, options);
  const localPorts = await reservePorts(preparation, options);
  const kept = await withKeptVolumes(deps.engine, limited, deps.node, options.signal);
  const forEngine = await withoutNdots(
    await deps.sockets.provide(
      deps.bundles.withLocalMounts(await provideSubpaths(deps, withVolumeOwner(kept))),
    ),
  );
  const relabels = await neededRelabels(preparation, options);
  const { node, oomScoreBase } = deps;
  return { task: forEngine, node, networks, localPorts, files, relabels, apiMinor, oomScoreBase };
}

/**
 * Writes the task's bundles, secrets, configs and `resolv.conf`. Called again before the start,
 * because a reboot deletes them.
 */
export async function writeFiles(
  { task, context, deps }: PrepareContext,
  options: StepOptions,
): Promise<readonly MountedFile[]> {
  const { secrets = [], configs = [] } = task.spec.container;
  await deps.bundles.provide(task.id, options);
  const resolver = await writeResolverFile(task, deps.files);
  if (secrets.length + configs.length === 0) return resolver;
  const { rootUid, rootGid } =
    deps.watch.info() ?? (await readEngineInfo(deps.engine, options.signal));
  const contents = context?.files;
  return [
    ...resolver,
    ...(await deps.files.write(task, { ...options, contents, rootUid, rootGid })),
  ];
}

async function neededRelabels(
  { task, deps }: PrepareContext,
  { signal }: StepOptions,
): Promise<Relabels | undefined> {
  const relabels = await findRelabels(task);
  if (relabels.size === 0) return undefined;
  const { hasSeLinux } = deps.watch.info() ?? (await readEngineInfo(deps.engine, signal));
  return hasSeLinux ? relabels : undefined;
}

async function joinNetworks(
  { task, deps }: PrepareContext,
  options: StepOptions,
): Promise<readonly TaskNetwork[]> {
  if (!hasNetworks(task)) return [];
  if (deps.taskNetworks === undefined) throw withoutOverlay();
  return deps.taskNetworks.join(task, options);
}

async function reservePorts(
  { task, deps: { relay } }: PrepareContext,
  options: StepOptions,
): Promise<readonly LocalPort[]> {
  if (task.relayNetworkIds === undefined) return [];
  if (relay === undefined) throw withoutRelay();
  return relay.localPorts(task, options);
}

export function hasNetworks({ addresses = [], spec }: Task): boolean {
  return addresses.length + (spec.networks ?? []).length > 0;
}
