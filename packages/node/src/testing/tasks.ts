import {
  type ArtifactSource,
  type Controller,
  type Executor,
  ExecutorError,
  type FileContents,
  type RunningContainer,
  type TaskContext,
} from "@waggle/swarm-agent";
import type { TaskNetworks } from "@waggle/swarm-agent/docker";
import type { Random } from "@waggle/simkit";
import { BUNDLES_FEATURE, type Task, TaskAccessError } from "@waggle/swarm-state";
import {
  artifactsOf,
  executorFor,
  onAbort,
  sleep,
  storedImageDigest,
  taskName,
  UNREAD_FEATURES,
  VOLUMES_FEATURE,
} from "@waggle/swarm-state/internal";
import { messageOf } from "../base/errors.ts";
import { downloadArtifact } from "./artifacts.ts";
import { SimulatedOutput } from "./output.ts";
import {
  randomTaskBehavior,
  keptVolumesOf,
  type TaskBehavior,
  type MountedVolume,
  type ProgramEvent,
  silentStreams,
  volumesOf,
} from "./programs.ts";
import { SimulatedVolumes } from "./volumes.ts";

interface Process {
  readonly task: Task;
  readonly behavior: TaskBehavior;
  readonly volumes: readonly MountedVolume[];
  /** `undefined` while it runs. */
  end: { readonly exitCode: number } | "interrupted" | undefined;
  readonly waiting: Set<() => void>;
}

export interface TasksOptions {
  readonly hostname: string;
  readonly random: Random;
  /** Unix time on the host. */
  readonly now?: () => number;
  readonly setTimer: (delayMs: number, run: () => void) => () => void;
  /** Whether tasks fail, hang and ignore signals now. */
  readonly isTroubled: () => boolean;
  readonly onProgram: (event: ProgramEvent) => void;
}

/** The agent that uses the executors. */
export interface AgentSide {
  readonly networks?: TaskNetworks;
  readonly artifacts?: ArtifactSource | undefined;
  /** Does the work, unless the agent's process has ended. */
  readonly call: <T>(work: () => T) => Promise<T>;
}

/** The time until an agent hears of a new volume. */
const EVENT_MS = 20;

/**
 * Runs the tasks of one host. They continue while the agent is restarted, and end with the power.
 */
export class SimulatedTasks {
  readonly volumes: SimulatedVolumes;
  readonly output: SimulatedOutput;
  readonly #options: TasksOptions;
  readonly #processes = new Map<string, Process>();
  readonly #prepared = new Map<string, Task>();
  #files: FileContents | undefined;
  #artifacts: ArtifactSource | undefined;
  #engineOutages = 0;

  constructor(options: TasksOptions) {
    this.#options = options;
    this.output = new SimulatedOutput(options.now ?? (() => 0));
    this.volumes = new SimulatedVolumes(options.now);
    this.volumes.loadImage = async ({ image }) => {
      const digest = storedImageDigest(image);
      if (digest === undefined) return;
      const { signal } = new AbortController();
      await downloadArtifact(this.#artifacts, digest, signal).catch((error: unknown) => {
        throw new TaskAccessError("unavailable", messageOf(error));
      });
    };
  }

  /** Ids of the tasks that run now. */
  running(): readonly string[] {
    return [...this.#processes].flatMap(([id, { end }]) => (end === undefined ? [id] : []));
  }

  /**
   * Whether the agent has this secret in its memory. Only an agent that has had a task can be
   * asked.
   */
  async holdsSecret(id: string): Promise<boolean> {
    const asked = new AbortController();
    const content = this.#files?.get("secret", id, { signal: asked.signal });
    // Otherwise it would wait for the secret.
    asked.abort();
    return (await content?.catch(() => undefined)) !== undefined;
  }

  /** Reads a blob of an image or bundle from the managers, as an executor does. */
  async readBlob(
    artifact: string,
    digest: string,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for await (const part of (await this.#artifacts?.openBlob(artifact, digest, signal)) ?? []) {
      parts.push(part);
    }
    return Buffer.concat(parts);
  }

  /** Ends a task as SIGKILL does. */
  kill(taskId: string): void {
    const process = this.#processes.get(taskId);
    if (process !== undefined) this.#finish(process, { exitCode: 137 });
  }

  powerLoss(): void {
    for (const process of this.#processes.values()) this.#finish(process, "interrupted");
  }

  /**
   * The Docker Engine does not respond for this time. After `kill`, it ends all containers when it
   * starts again.
   */
  stopEngine(kind: "freeze" | "kill", durationMs: number): void {
    this.#engineOutages += 1;
    this.#options.setTimer(durationMs, () => {
      this.#engineOutages -= 1;
      if (kind === "freeze") return;
      for (const process of this.#processes.values()) {
        if (!isProcess(process.task)) this.#finish(process, { exitCode: 255 });
      }
    });
  }

  get isEngineDown(): boolean {
    return this.#engineOutages > 0;
  }

  /**
   * Removes the containers that do not run, as `docker system prune` does. With `volumes`, it then
   * removes the volumes that no container uses.
   */
  prune({ volumes = false }: { readonly volumes?: boolean } = {}): void {
    const running = this.running();
    for (const task of this.#prepared.values()) {
      if (!isProcess(task) && !running.includes(task.id)) this.#remove(task.id);
    }
    const used = [...this.#prepared.values()].flatMap((task) => volumesOf(task));
    if (volumes) this.volumes.prune(used.map(({ name }) => name));
  }

  /** Creates the simulated process and container executors. Neither runs a real program. */
  executors(agent: AgentSide): readonly Executor[] {
    this.#files = undefined;
    this.#artifacts = agent.artifacts;
    return ["process", "docker"].map((name): Executor => {
      const supports = (task: Task): boolean => isProcess(task) === (name === "process");
      return {
        name,
        supports,
        describe: () => ({
          features: [
            VOLUMES_FEATURE,
            ...UNREAD_FEATURES.withEngine,
            "process-files",
            BUNDLES_FEATURE,
          ],
          ...(name === "docker" && { volumes: this.volumes.inventory(this.#options.hostname) }),
        }),
        controller: (task, context) => agent.call(() => this.#controllerOf(task, agent, context)),
        attach: (_task, { ended }) => agent.call(() => silentStreams(ended)),
        reset: ({ id }) => agent.call(() => void this.#processes.delete(id)),
        volumes: () => {
          const pause = (ms: number) => this.#sleep(ms).then(() => agent.call(() => undefined));
          return Promise.resolve(this.volumes.access(pause, (volume) => this.#usersOf(volume)));
        },
        data: () => agent.call(() => this.volumes.data((volume) => this.#usersOf(volume))),
        missingDiskOf: (task) =>
          Promise.resolve(this.volumes.missingDiskOf(volumesOf(task).map((each) => each.name))),
        heldTaskIds: () =>
          Promise.resolve([...this.#prepared.values()].filter(supports).map(({ id }) => id)),
        ...(name === "docker" && {
          open: ({ onChange }) => {
            this.volumes.watch(() =>
              this.#options.setTimer(EVENT_MS, () => void agent.call(onChange)),
            );
            return Promise.resolve();
          },
          runningContainers: async ({ signal }) => {
            await this.#untilEngineAnswers(signal);
            return agent.call(() => this.#containers());
          },
        }),
        discard: async (taskId) => {
          await this.#sleep(5);
          await agent.call(() => this.#remove(taskId));
        },
      };
    });
  }

  #controllerOf(task: Task, { networks, call }: AgentSide, context?: TaskContext): Controller {
    const { id } = task;
    this.#files = context?.files;
    const killed = { exitCode: 137 };
    const work = async (ms: number, signal: AbortSignal): Promise<void> => {
      await this.#sleep(ms, signal);
      if (!isProcess(task)) await this.#untilEngineAnswers(signal);
    };
    return {
      prepare: async ({ signal, onProgress, onVolumes }) => {
        await work(this.#options.random.range(1, 300), signal);
        this.#maybeFail("image-unavailable", 0.03);
        this.#maybeFail("temporary", 0.1);
        if (this.#isUnlucky(0.03)) await this.#sleep(20_000, signal);
        for (const { id: secretId } of task.spec.container.secrets ?? []) {
          await context?.files.get("secret", secretId, { signal });
        }
        // The Engine keeps the image of a container.
        for (const digest of this.#prepared.has(id) ? [] : artifactsOf(task.spec.container)) {
          await downloadArtifact(this.#artifacts, digest, signal, () => onProgress?.("pulling"));
        }
        await networks?.join(task, { signal });
        await call(() => this.#prepare(task));
        onVolumes?.(keptVolumesOf(task));
      },
      start: async ({ signal }) => {
        if (this.#processes.has(id)) return;
        await work(this.#options.random.range(1, 100), signal);
        this.#maybeFail("start-failed", 0.05);
        await call(() => this.#start(task));
        const { startMs = 0 } = this.#processes.get(id)?.behavior ?? {};
        if (startMs > 0) await this.#sleep(startMs, signal);
      },
      wait: async ({ signal, onVolumes }) => {
        onVolumes?.(keptVolumesOf(task));
        const process = this.#processes.get(id);
        if (process === undefined) throw new ExecutorError("exit-unknown", "the task is not known");
        const end = await waitForExit(process, signal);
        if (end !== "interrupted") return end;
        throw new ExecutorError("interrupted", "the machine was restarted", {
          reason: "interrupted",
        });
      },
      shutdown: async ({ signal, stopCause }) => {
        const process = this.#processes.get(id);
        if (process?.end !== undefined || process === undefined) return;
        await networks?.leave({ ...task, stopCause }, { signal });
        const { stopGracePeriodMs } = task.spec.container;
        const { stopMs } = process.behavior;
        await work(Math.min(stopMs, stopGracePeriodMs), signal);
        this.#finish(process, stopMs > stopGracePeriodMs ? killed : { exitCode: 0 });
      },
      terminate: () =>
        call(() => {
          const process = this.#processes.get(id);
          if (process !== undefined) this.#finish(process, killed);
        }),
      remove: () => call(() => this.#remove(id)),
      release: () => Promise.resolve(),
      status: () => {
        const end = this.#processes.get(id)?.end;
        if (!this.#processes.has(id)) return undefined;
        return {
          containerId: id,
          pid: 1,
          exitCode: typeof end === "object" ? end.exitCode : undefined,
        };
      },
      logs: (options) => this.output.read(id, options, () => this.running().includes(id)),
    };
  }

  #prepare(task: Task): void {
    if (task.requiredVolumes?.some((name) => !this.volumes.contents.has(name)) === true) {
      throw new ExecutorError("start-failed", "simulated: a pinned volume has vanished");
    }
    if (this.volumes.hasLeft(task)) {
      throw new ExecutorError("start-failed", "simulated: a pinned volume has moved away");
    }
    for (const { name } of volumesOf(task)) this.volumes.mount(name);
    this.#prepared.set(task.id, task);
  }

  #start(task: Task): void {
    const { random, isTroubled, setTimer, onProgram } = this.#options;
    const behavior = randomTaskBehavior(task, random, isTroubled());
    const volumes = volumesOf(task);
    const process: Process = { task, behavior, volumes, end: undefined, waiting: new Set() };
    this.#processes.set(task.id, process);
    onProgram({ type: "start", task, volumes });
    if (behavior.endsAfterMs === Infinity) return;
    setTimer(behavior.endsAfterMs, () => {
      if (behavior.isBroken || isTroubled()) this.#finish(process, { exitCode: behavior.exitCode });
      else if (isJob(task)) this.#finish(process, { exitCode: 0 });
    });
  }

  #finish(process: Process, end: NonNullable<Process["end"]>): void {
    if (process.end !== undefined) return;
    process.end = end;
    this.output.wake();
    const { task, volumes } = process;
    const isKilled = end === "interrupted" || end.exitCode > 128;
    this.#options.onProgram({ type: isKilled ? "kill" : "exit", task, volumes });
    for (const resume of [...process.waiting]) resume();
  }

  #containers(): RunningContainer[] {
    return [...this.#processes.values()]
      .filter(({ task, end }) => end === undefined && !isProcess(task))
      .map(({ task, volumes }) => ({
        name: taskName(task),
        taskId: task.id,
        labels: {},
        mounts: volumes.map(({ name, readOnly }) => ({ type: "volume", source: name, readOnly })),
      }));
  }

  #usersOf(volume: string): string[] {
    return this.#containers()
      .filter(({ mounts }) => mounts.some(({ source }) => source === volume))
      .map(({ name }) => name);
  }

  async #untilEngineAnswers(signal: AbortSignal): Promise<void> {
    while (this.isEngineDown) await this.#sleep(100, signal);
  }

  #remove(taskId: string): void {
    const process = this.#processes.get(taskId);
    if (process !== undefined) this.#finish(process, { exitCode: 137 });
    this.#processes.delete(taskId);
    this.#prepared.delete(taskId);
  }

  #isUnlucky(chance: number): boolean {
    return this.#options.isTroubled() && this.#options.random.chance(chance);
  }

  #maybeFail(code: "image-unavailable" | "temporary" | "start-failed", chance: number): void {
    if (this.#isUnlucky(chance)) throw new ExecutorError(code, `simulated: ${code}`);
  }

  /** Rejects when `signal` is aborted. */
  async #sleep(ms: number, signal?: AbortSignal): Promise<void> {
    await sleep(this.#options, ms, signal);
    if (signal?.aborted === true) throw new ExecutorError("temporary", "the step was cancelled");
  }
}

function isProcess({ spec }: Task): boolean {
  return executorFor(spec.container.image) === "process";
}

/** Tasks of jobs end by themselves. */
function isJob({ jobIteration }: Task): boolean {
  return jobIteration !== undefined;
}

function waitForExit(process: Process, signal: AbortSignal): Promise<NonNullable<Process["end"]>> {
  return new Promise((resolve, reject) => {
    const check = (): void => {
      if (process.end === undefined) return;
      process.waiting.delete(check);
      resolve(process.end);
    };
    process.waiting.add(check);
    check();
    onAbort(signal, () => {
      process.waiting.delete(check);
      reject(new ExecutorError("temporary", "the step was cancelled"));
    });
  });
}
