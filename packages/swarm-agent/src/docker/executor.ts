import { hostname, uptime } from "node:os";
import { resolve } from "node:path";
import type { Task } from "@waggle/swarm-state";
import { executorFor, runPeriodically, STACK_LABEL } from "@waggle/swarm-state/internal";
import { BundleStore } from "../bundles/bundle-store.ts";
import { createSystemClock } from "../clock.ts";
import { KnownDisks } from "../disks/known-disks.ts";
import { silentLogger } from "../events.ts";
import type { AttachOptions, Executor } from "../executor.ts";
import type { AttachmentOptions, ContainerAttachments } from "./attachments/types.ts";
import { EngineConditions } from "./conditions.ts";
import { chooseBundleFolder, removeBundlesAtEngine } from "./confined-engine.ts";
import { ContainerController } from "./container/controller.ts";
import {
  createStrayContainerStopper,
  retainPreviousContainer,
} from "./container/ended-containers.ts";
import type { EngineData } from "./data/engine-data.ts";
import { EngineDisks } from "./engine-disks.ts";
import { VolumeInventory } from "./data/inventory.ts";
import { EngineClient } from "./engine/client.ts";
import { listContainers, listRunningContainers, removeContainer } from "./engine/containers.ts";
import { ignoreOutage, toStepError } from "./engine/errors.ts";
import { describeEngine, platformOf, readEngineInfo } from "./engine/info.ts";
import { EngineWatch } from "./engine/watch.ts";
import { createTaskFiles } from "./files/task-files.ts";
import { ImageStore } from "./images/image-store.ts";
import { NODE_LABEL, TASK_LABEL } from "./labels.ts";
import { LogLimits } from "./logs/log-limits.ts";
import { EngineNetworks } from "./networks/engine-networks.ts";
import { SOCKET_PATH_DEFAULT, validateDockerOptions } from "./options.ts";
import type { DockerExecutorOptions } from "./options.ts";
import type { DockerDependencies } from "./dependencies.ts";
import { PauseRegistry } from "./pauses/pauses.ts";
import { ExitPoll } from "./processes/exit-poll.ts";
import { createLocalProcesses } from "./processes/local-processes.ts";
import { TaskSockets } from "./socket/task-sockets.ts";
import { releaseSubpaths } from "./subpaths/subpaths.ts";
import type { Volumes } from "./volume-access.ts";

/** Interval between scans for unused images. */
const STORED_IMAGE_CHECK_MS = 3_600_000;

/** The executor for containers. */
export interface DockerExecutor extends Executor {
  /**
   * Opens the networks of the swarm for the Engine's other containers. Call it at most once, and
   * close the result.
   */
  openAttachments(options: AttachmentOptions): Promise<ContainerAttachments>;
  /**
   * The folder in which the Engine keeps images, containers and volumes. `undefined` while that is
   * not known.
   */
  rootFolder(): string | undefined;
  /**
   * Deletes the bundles that are outside of `directory`, because the Engine does not see that. Call
   * it after the last task.
   */
  removeBundles(): Promise<void>;
}

/**
 * Runs tasks as containers of a Docker Engine, which does not need swarm mode. Containers continue
 * without the agent; the next agent finds them by their labels.
 * @throws AgentError `options-invalid`. Does not call the Engine.
 */
export function createDockerExecutor(options: DockerExecutorOptions): DockerExecutor {
  validateDockerOptions(options);
  const deps = createDependencies(options);
  const { bundles, disks, engine, images, watch } = deps;
  const ownLabel = `${NODE_LABEL}=${options.nodeId}`;
  const conditions = new EngineConditions(deps);
  const stopEnded = createStrayContainerStopper(deps, options.nodeId);
  let volumes: Volumes | undefined;
  const inventory = new VolumeInventory(deps);
  let data: EngineData | undefined;
  let isOver: ((taskId: string) => boolean) | undefined;
  let opened: AbortController | undefined;
  return {
    name: "docker",
    supports: (task) => executorFor(task.spec.container.image) === "docker",
    controller: (task, context) =>
      Promise.resolve(new ContainerController({ task, context, deps })),
    reset: (task) => retainPreviousContainer(engine, task),
    missingDiskOf: (task, { signal }) => disks.missingDiskOf(task, signal),
    attach: (task, streams) => attach(engine, task, streams),
    heldTaskIds: () => heldTaskIds(deps, ownLabel),
    runningContainers: (step) => listRunningContainers(engine, options.nodeId, step),
    discard: (taskId) => discard(deps, ownLabel, taskId),
    removeUnused: () => deps.engineNetworks.removeUnused(),
    volumes: async ({ signal }) => {
      const { createVolumeAccess } = await import("./volume-access.ts");
      volumes ??= createVolumeAccess(deps, options.nodeId);
      return volumes.open(signal);
    },
    data: async () => {
      const { EngineData } = await import("./data/engine-data.ts");
      return (data ??= new EngineData(deps, (taskId) => isOver?.(taskId) === true));
    },
    openAttachments: async (attachmentOptions) =>
      new (await import("./attachments/attachments.ts")).Attachments(deps, attachmentOptions),
    open: async ({ onChange, hasEnded, keepLog }) => {
      [isOver, engine.keepLog] = [hasEnded, keepLog];
      opened?.abort();
      opened = new AbortController();
      const { signal } = opened;
      bundles.open();
      disks.known.open();
      conditions.watch(options.nodeId, onChange, signal);
      if (options.artifacts !== undefined) {
        runPeriodically({ ...deps, signal }, "remove unused images", STORED_IMAGE_CHECK_MS, () =>
          images.stored.removeUnused().catch(ignoreOutage),
        );
      }
      const onRunning = (taskId: string): void => {
        if (hasEnded?.(taskId) === true) void stopEnded(taskId);
      };
      const onEngineChange = (): void => {
        inventory.retry();
        onChange();
      };
      await Promise.all([
        watch.open({ onChange: onEngineChange, onRunning }),
        inventory.open(onChange, signal),
        deps.pauses.open(),
      ]);
    },
    removeBundles: () => removeBundlesAtEngine(engine, options.nodeId),
    rootFolder: () => watch.info()?.rootFolder,
    conditions: () => conditions.current(),
    describe: () => describeEngine(watch.info(), bundles.features, inventory.current()),
    close: () => {
      opened?.abort();
      for (const part of [images, bundles, disks.known, watch, volumes]) part?.close();
      return Promise.resolve();
    },
  };
}

/** Loads the code on demand, as for `exec`. */
async function attach(engine: EngineClient, task: Task, options: AttachOptions) {
  return (await import("./access/attach.ts")).attachContainer(engine, task, options);
}

async function heldTaskIds(
  { engine, files }: DockerDependencies,
  ownLabel: string,
): Promise<string[]> {
  const containers = await listContainers(engine, { label: [ownLabel] });
  const ids = containers.flatMap(({ labels }) => labels.get(TASK_LABEL) ?? []);
  return [...new Set([...ids, ...(await files.taskIds())])];
}

async function discard(deps: DockerDependencies, ownLabel: string, taskId: string): Promise<void> {
  const { engine, files } = deps;
  try {
    const label = [ownLabel, `${TASK_LABEL}=${taskId}`];
    for (const container of await listContainers(engine, { label })) {
      // Without the task's record, it is unknown whether its anonymous volumes must survive, so
      // keep them for any container of a stack.
      const keepsVolumes = container.labels.has(STACK_LABEL);
      await removeContainer(engine, container.id, { keepsVolumes });
      await deps.engineNetworks.release(taskId, container.networks);
    }
  } catch (error) {
    throw toStepError(error, "stop-failed", "removing container failed: ");
  }
  await releaseSubpaths(taskId);
  await files.remove(taskId);
}

function createDependencies(options: DockerExecutorOptions): DockerDependencies {
  const { nodeId, clock = createSystemClock(), logger = silentLogger, apiSockets = [] } = options;
  const socketPath = options.socketPath ?? SOCKET_PATH_DEFAULT;
  const engine = new EngineClient(socketPath, clock);
  const watch = new EngineWatch({ engine, nodeId, clock, logger });
  const node = {
    hostname: options.nodeHostname ?? hostname(),
    get os() {
      return platformOf(watch.info()).os;
    },
    get architecture() {
      return platformOf(watch.info()).architecture;
    },
  };
  const usesNftables = async (): Promise<boolean> =>
    (watch.info() ?? (await readEngineInfo(engine, new AbortController().signal))).usesNftables;
  const diskFolder = options.directory && resolve(options.directory, "files");
  const files = createTaskFiles({ folder: options.memoryFolder, diskFolder, nodeId, node });
  const known = new KnownDisks({ directory: options.directory, clock, logger });
  return {
    engine,
    watch,
    processes: createLocalProcesses(socketPath, options.directory),
    exits: new ExitPoll(clock),
    pauses: new PauseRegistry(engine, clock, options.directory),
    disks: new EngineDisks({ engine, watch, node, known }),
    images: new ImageStore({ engine, clock, logger, artifacts: options.artifacts }),
    logLimits: new LogLimits(engine, watch, nodeId),
    files,
    bundles: new BundleStore({
      directory: resolve(options.directory ?? "", "bundles"),
      chooseDirectory: (signal) =>
        chooseBundleFolder(engine, { nodeId, directory: resolve(options.directory ?? "") }, signal),
      artifacts: options.directory === undefined ? undefined : options.artifacts,
      clock,
      logger,
    }),
    sockets: new TaskSockets({ engineSocket: socketPath, apiSockets, files, clock, logger }),
    engineNetworks: new EngineNetworks(engine, nodeId, usesNftables),
    relay: options.relay,
    taskNetworks: options.networks,
    node,
    pruneImages: options.pruneImages === true,
    holdsUpgrade: options.holdsUpgrade,
    oomScoreBase: options.oomScoreBase,
    clock,
    logger,
    bootedAtMs: clock.now() - uptime() * 1000,
  };
}
