import type { Random } from "@waggle/simkit";
import type { CommandStreams, KeptVolume, Task } from "@waggle/swarm-state";
import { localVolumesOf } from "@waggle/swarm-state/internal";

/** A simulated task's behaviour, chosen when it starts. */
export interface TaskBehavior {
  /** When it ends by itself, or never. */
  readonly endsAfterMs: number;
  readonly exitCode: number;
  /** Whether it also fails while the swarm has no trouble. */
  readonly isBroken: boolean;
  /** The time from its start until its health check passes. */
  readonly startMs: number;
  /** The time from the stop signal to its end. It is killed after its grace period. */
  readonly stopMs: number;
}

/** A volume as one task has it. */
export interface MountedVolume {
  readonly name: string;
  readonly readOnly: boolean;
}

/**
 * The program of a task has started, has ended by itself or after the stop signal, or was killed.
 */
export interface ProgramEvent {
  readonly type: "start" | "exit" | "kill";
  readonly task: Task;
  readonly volumes: readonly MountedVolume[];
}

/**
 * Chooses a task's behaviour at random, except where `SIMULATED_RUN_MS`, `SIMULATED_EXIT_CODE` and
 * `SIMULATED_STOP_MS` fix it. `SIMULATED_START_MS` delays its becoming healthy.
 */
export function randomTaskBehavior(task: Task, random: Random, isTroubled: boolean): TaskBehavior {
  const given = (name: string): number | undefined => {
    const entry = task.spec.container.env.find((each) => each.startsWith(`SIMULATED_${name}=`));
    return entry === undefined ? undefined : Number(entry.split("=")[1]);
  };
  const isJob = task.jobIteration !== undefined;
  const crashesAfterMs = isTroubled && random.chance(0.2) ? random.range(0, 20_000) : Infinity;
  const ignoresStop = (isJob || isTroubled) && random.chance(0.1);
  return {
    endsAfterMs: given("RUN_MS") ?? (isJob ? random.range(10, 3_000) : crashesAfterMs),
    exitCode: given("EXIT_CODE") ?? Number(random.chance(isJob ? 0.3 : 0.7)),
    isBroken: given("EXIT_CODE") !== undefined,
    startMs: given("START_MS") ?? 0,
    stopMs: ignoresStop ? Infinity : (given("STOP_MS") ?? random.range(1, 500)),
  };
}

/** The image `redis` has a `VOLUME`. A replica that keeps it gives it a name. */
export function keptVolumesOf({ keptVolumes, service, slot, spec }: Task): readonly KeptVolume[] {
  if (keptVolumes === undefined || spec.container.image !== "redis") return [];
  return [keptVolumes[0] ?? { name: `${service.name}.${slot}.data`, target: "/data" }];
}

/** The local volumes that outlive the task. */
export function volumesOf(task: Task): readonly MountedVolume[] {
  const { mounts = [] } = task.spec.container;
  return localVolumesOf({ ...task, keptVolumes: keptVolumesOf(task) }).map((name) => ({
    name,
    readOnly: mounts.find(({ source }) => source === name)?.readOnly === true,
  }));
}

/** The streams of a one-off command. Simulated tasks have no output. */
export function silentStreams(ended: Promise<unknown>): CommandStreams {
  const next = () => ended.then(() => ({ done: true, value: undefined }) as const);
  return { output: { [Symbol.asyncIterator]: () => ({ next }) }, resize: () => Promise.resolve() };
}
