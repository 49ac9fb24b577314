import { constants, mkdir, readdir, realpath } from "node:fs/promises";
import { hostname, machine } from "node:os";
import { basename, join, resolve } from "node:path";
import { expandPlaceholders, taskHostname, TEMPLATES_FEATURE } from "@waggle/swarm-state";
import type { Task } from "@waggle/swarm-state";
import {
  executorFor,
  isOneOff,
  onAbort,
  type ProcessFeature,
  processFeaturesOf,
  whyNoProcess,
} from "@waggle/swarm-state/internal";
import { isTaskId } from "../base/task-id.ts";
import type { TemplateNode } from "../base/templates.ts";
import { BundleStore } from "../bundles/bundle-store.ts";
import { type AgentClock, createSystemClock } from "../clock.ts";
import { KnownDisks } from "../disks/known-disks.ts";
import { hostLocationsOf } from "../disks/data-locations.ts";
import { ExecutorError, unsupported } from "../errors.ts";
import { silentLogger } from "../events.ts";
import { signalNumber } from "../execution/signals.ts";
import type { Controller, Executor, TaskContext } from "../executor.ts";
import { hasCapability } from "../system/capabilities.ts";
import { ignoreMissing, isAccessible } from "../system/files.ts";
import { isRoot } from "../system/processes.ts";
import { holdBundles } from "./bundle.ts";
import { resolveCommand, resolveTaskCommand } from "./command.ts";
import { openProcessController } from "./controller.ts";
import { discardProcess } from "./discard.ts";
import { PATH_DEFAULT, environmentOf } from "./environment.ts";
import { type ControlGroups, createControlGroups } from "./groups/control-groups.ts";
import type { LimitedResource } from "./groups/hierarchies.ts";
import { createProcessLimits } from "./groups/process-limits.ts";
import { createProcessTable } from "./identity.ts";
import { applyHostname, applyOomScore, applyUlimits, HOSTNAME_FILE } from "./kernel-settings.ts";
import type { LaunchSpec } from "./launch.ts";
import { logSettings } from "./logs/log-options.ts";
import type { ProcessMountsOptions } from "./mounts/options.ts";
import { createProcessMounts, type ProcessMounts } from "./mounts/process-mounts.ts";
import { createProcessNetwork } from "./network/process-network.ts";
import { withStoredVariables } from "./network/task-variables.ts";
import { STOP_GRACE_PERIOD_MS_DEFAULT, validateProcessOptions } from "./options.ts";
import type { ProcessExecutorOptions } from "./options.ts";
import { type OwnUser, ownUserOf } from "./own-users.ts";
import { createTaskFiles, type TaskFiles } from "./task-files.ts";
import { type ProcessUser, resolveUser } from "./user.ts";

/**
 * Finds what this node can do for processes, without starting a program. `path` has the format of
 * `PATH`.
 */
async function findFeatures(path: string): Promise<readonly ProcessFeature[]> {
  if (process.platform !== "linux") return ["process-files"];
  const find = (program: string): Promise<string> =>
    resolveCommand(program, "/", path).then((file) => realpath(file));
  // BusyBox has programs with the names of util-linux, but without the options that tasks need.
  const has = (...programs: readonly string[]): Promise<boolean> =>
    Promise.all(programs.map(find)).then(
      (files) => files.every((file) => basename(file) !== "busybox"),
      () => false,
    );
  const features: ProcessFeature[] = ["process-files", "process-oom-score"];
  if (await has("prlimit")) features.push("process-ulimits");
  if (isRoot() && (await has("setpriv"))) features.push("process-privileges", "process-users");
  if (
    isRoot() &&
    (await hasCapability("sys_admin")) &&
    (await has("unshare", "nsenter", "mount"))
  ) {
    features.push("process-mounts");
    // The file is read-only in most containers.
    if (await isAccessible(HOSTNAME_FILE, constants.W_OK)) features.push("process-hostname");
  }
  return features;
}

/**
 * Refuses settings that plain processes do not support, instead of ignoring them.
 * @throws ExecutorError `spec-unsupported`.
 */
function checkSpec(task: Task, features: readonly ProcessFeature[]): void {
  const { command, args, stopSignal, user, ownUser, bundle } = task.spec.container;
  if (command.length + args.length === 0) {
    throw unsupported(`image "${task.spec.container.image}" needs a command: add one`);
  }
  if ([...command, ...args].some((text) => text.includes("\0"))) {
    throw unsupported("a command cannot contain a zero byte");
  }
  // Only a one-off command has a client for its terminal.
  const tty = task.spec.container.tty && !isOneOff(task.service);
  const refusal = whyNoProcess({ ...task.spec.container, tty }, { isStored: true });
  if (refusal !== undefined) throw unsupported(refusal);
  const missing = processFeaturesOf(task.spec.container).find((need) => !features.includes(need));
  if (missing !== undefined) {
    throw unsupported(`this node lacks the feature "${missing}": the task needs another node`);
  }
  const leavesRoot = (ownUser ?? bundle) !== undefined && user === "" && isRoot();
  if (leavesRoot && !features.includes("process-privileges")) {
    throw unsupported(
      'this node needs Linux and util-linux to run a process as another user than root: install them, or set the user "root"',
    );
  }
  signalNumber(stopSignal);
}

/**
 * Runs tasks with the image `process` as processes of the node, each in its own session. They
 * continue without the agent. The next agent takes them over and still gets their exit codes.
 * @throws AgentError `options-invalid`.
 * @throws ExecutorError `platform-unsupported` on Windows.
 */
export function createProcessExecutor(options: ProcessExecutorOptions): Executor {
  validateProcessOptions(options);
  if (process.platform === "win32") {
    throw new ExecutorError(
      "platform-unsupported",
      "the process executor needs process groups and a POSIX shell; Windows has neither",
    );
  }
  const directory = resolve(options.directory);
  const clock = options.clock ?? createSystemClock();
  const { artifacts, logger = silentLogger } = options;
  const table = createProcessTable();
  const groups = createControlGroups();
  let processLimits: readonly LimitedResource[] = [];
  const path = process.env["PATH"] ?? PATH_DEFAULT;
  let features: readonly ProcessFeature[] | undefined;
  const files = (taskId: string): TaskFiles => createTaskFiles(join(directory, taskId), table);
  // The dot prevents a clash with the task folders, since no task id contains one.
  const store = new BundleStore({
    directory: join(directory, "bundles.d"),
    artifacts,
    clock,
    logger,
  });
  const disks = new KnownDisks({ directory, clock, logger });
  const attached = new Map<string, Pick<LaunchSpec, "startAttached">>();
  return {
    name: "process",
    supports: (task) => executorFor(task.spec.container.image) === "process",
    controller: async (assigned, context): Promise<Controller> => {
      assertTaskId(assigned.id);
      await mkdir(directory, { recursive: true, mode: 0o700 });
      const offered = (features ??= await findFeatures(path));
      const deps = {
        taskFiles: files(assigned.id),
        offered,
        store,
        groups,
        clock,
        path,
        attached,
      };
      return openController(assigned, context, deps, options);
    },
    attach: async (task, attach) => {
      const { attachProcess } = await import("./access/attach.ts");
      const { startAttached, ...streams } = attachProcess(task, attach, clock);
      attached.set(task.id, { startAttached });
      onAbort(attach.signal, () => attached.delete(task.id));
      return streams;
    },
    reset: ({ id }) => files(id).reset(),
    missingDiskOf: async (task) => disks.findMissing(hostLocationsOf(task, nodeOf(options))),
    open: async () => {
      disks.open();
      store.open();
      processLimits = await groups.resources();
      features ??= await findFeatures(path);
    },
    describe: () => ({
      processLimits,
      features: [...(features ?? []), TEMPLATES_FEATURE, ...store.features],
    }),
    close: () => {
      store.close();
      disks.close();
      return Promise.resolve();
    },
    heldTaskIds: async () =>
      (await readdir(directory).catch(ignoreMissing))?.filter(isTaskId) ?? [],
    discard: async (taskId) => {
      assertTaskId(taskId);
      await discardProcess(taskId, files(taskId), clock);
    },
  };
}

interface ControllerDependencies {
  readonly clock: AgentClock;
  readonly taskFiles: TaskFiles;
  readonly offered: readonly ProcessFeature[];
  readonly store: BundleStore;
  readonly groups: ControlGroups;
  /** Where to find programs, in the format of `PATH`. */
  readonly path: string;
  /** The one-off commands that have a client, by the id of the task. */
  readonly attached: ReadonlyMap<string, Pick<LaunchSpec, "startAttached">>;
}

function openController(
  assigned: Task,
  context: TaskContext | undefined,
  { taskFiles, offered, store, groups, clock, path, attached }: ControllerDependencies,
  options: ProcessExecutorOptions,
): Promise<Controller> {
  const defaultGraceMs = options.stopGracePeriodMs ?? STOP_GRACE_PERIOD_MS_DEFAULT;
  const { stopSignal, stopGracePeriodMs } = assigned.spec.container;
  const mayMount = offered.includes("process-mounts");
  const directory = resolve(options.directory, "users.d");
  const ownUser = ownUserOf(assigned.spec.container, { directory, files: taskFiles, mayMount });
  const bundles = holdBundles(store, assigned, { files: taskFiles, mayMount, ownUser });
  const { task, folder } = bundles;
  const node = nodeOf(options);
  const ownName = offered.includes("process-hostname") ? taskHostname(task, node) : "";
  const reader = readerOf(task, ownUser, options);
  const own = { files: taskFiles, contents: context?.files, hostname: ownName, ownUser };
  const mounts = createProcessMounts({ ...own, task, node, path, mayMount, reader });
  return openProcessController({
    task,
    mounts,
    bundles,
    ownUser,
    files: taskFiles,
    network: createProcessNetwork({
      task,
      networks: options.networks,
      relay: options.relay && { tasks: options.relay, variablesFile: taskFiles.variables },
      resolverFile: taskFiles.resolver,
      path,
    }),
    limits: createProcessLimits({ task, files: taskFiles, groups, clock }),
    clock,
    logger: options.logger ?? silentLogger,
    onHeld: options.onHeld,
    plan: async (planned) => ({
      ...(await planLaunch(planned, { taskFiles, mounts, ownName, folder, ownUser }, options)),
      ...attached.get(task.id),
    }),
    check: async (checked) => {
      checkSpec(assigned, offered);
      await resolveTaskUser(checked, ownUser, options);
    },
    stopSignal: signalNumber(stopSignal),
    stopGracePeriodMs: stopGracePeriodMs >= 0 ? stopGracePeriodMs : defaultGraceMs,
  });
}

function nodeOf(options: ProcessExecutorOptions): TemplateNode {
  return {
    hostname: options.nodeHostname ?? hostname(),
    os: process.platform,
    architecture: machine(),
  };
}

interface LaunchDependencies {
  readonly taskFiles: TaskFiles;
  readonly mounts: ProcessMounts;
  /** Empty: the task has the host name of its node. */
  readonly ownName: string;
  /** The task's bundle, as it sees it. */
  readonly folder: string | undefined;
  readonly ownUser: OwnUser | undefined;
}

async function planLaunch(
  planned: Task,
  { taskFiles, mounts, ownName, folder, ownUser }: LaunchDependencies,
  options: ProcessExecutorOptions,
): Promise<LaunchSpec> {
  const task = await withStoredVariables(taskFiles.variables, planned);
  const node = nodeOf(options);
  const { command, args, dir } = task.spec.container;
  const base = folder ?? resolve(options.defaultWorkingDirectory ?? process.cwd());
  const cwd = dir === "" ? (folder ?? ownUser?.home ?? base) : resolve(base, dir);
  const nodeEnvironment = options.nodeEnvironment ?? process.env;
  const { become, uid, environment: ofUser } = await resolveTaskUser(task, ownUser, options);
  const environment = {
    ...(await mounts.environment()),
    ...environmentOf(task, node, { ...nodeEnvironment, ...ofUser }),
  };
  // A command may use double braces itself, so it is not a template.
  const argv = [...command, ...args].map((text) => expandPlaceholders(text, task, node));
  const { targets } = mounts;
  const path = environment["PATH"] ?? "";
  const [name = ""] = argv;
  const found = await resolveTaskCommand(name, { cwd, path, targets });
  // The user may not be able to enter the folder in which root has found it, so it searches again.
  const program = ownUser === undefined || name.includes("/") ? found : name;
  const enterMounts = await mounts.enter(cwd);
  const setHostname = await applyHostname(ownName, pathOf(options));
  const setScore = applyOomScore(task.spec.container, options.oomScoreBase);
  const setUlimits = await applyUlimits(task.spec.container, pathOf(options));
  return {
    argv: [program, ...argv.slice(1)],
    environment,
    // The working directory may exist only in the task's mount namespace, so the command prefix
    // changes into it.
    cwd: enterMounts.length === 0 ? cwd : "/",
    enter: [...setScore, ...setHostname, ...enterMounts, ...setUlimits, ...become],
    uid,
    keepsOutput: logSettings(task.spec.logDriver).keepsOutput,
  };
}

/** A command of `exec` may name another user than its task has. */
async function resolveTaskUser(
  { spec: { container } }: Task,
  ownUser: OwnUser | undefined,
  options: ProcessExecutorOptions,
): Promise<ProcessUser> {
  const own = container.user === "" ? await ownUser?.account() : undefined;
  return resolveUser(container, pathOf(options), own);
}

function readerOf(
  task: Task,
  ownUser: OwnUser | undefined,
  options: ProcessExecutorOptions,
): ProcessMountsOptions["reader"] {
  if ((task.spec.container.user === "" && ownUser === undefined) || !isRoot()) return undefined;
  return async () => (await resolveTaskUser(task, ownUser, options)).uid ?? 0;
}

function pathOf({ nodeEnvironment = process.env }: ProcessExecutorOptions): string {
  return nodeEnvironment["PATH"] ?? PATH_DEFAULT;
}

function assertTaskId(taskId: string): void {
  if (isTaskId(taskId)) return;
  throw unsupported(`invalid task id: "${taskId}"`);
}
