import { defaultServiceSpec, defaultTaskSpec } from "@waggle/swarm-state";
import type { ServiceSpec, Task, TaskSpec, TaskStatus } from "@waggle/swarm-state";
import { createScheduleReconciler } from "../../../src/features/schedules/reconciler.ts";
import type { NextTime } from "../../../src/index.ts";
import { type RunningReconcilers, startReconcilers } from "../../../src/loop/reconcilers.ts";
import { StagedSwarm } from "../../explain/staged-swarm.ts";
import { everyMinutes, MINUTE_MS } from "../../support/every-minutes.ts";

/** The job `web`, which runs each minute. `settings` are the other labels of its schedule. */
export function job(
  settings: Readonly<Record<string, string>> = {},
  { task, ...rest }: Partial<Omit<ServiceSpec, "task">> & { task?: Partial<TaskSpec> } = {},
): ServiceSpec {
  const others = Object.entries(settings).map(([key, value]) => [`waggle.schedule.${key}`, value]);
  const plain = defaultTaskSpec({ image: "process", command: ["work"] });
  return defaultServiceSpec({
    name: "web",
    labels: { "waggle.schedule": "*/1 * * * *", ...(Object.fromEntries(others) as object) },
    task: { ...plain, restart: { ...plain.restart, condition: "on-failure" }, ...task },
    mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
    ...rest,
  });
}

const ENDS = {
  complete: { state: "complete" },
  fail: { state: "failed", error: "exit 3", container: { containerId: "c", pid: 1, exitCode: 3 } },
  hang: undefined,
} as const satisfies Record<string, Partial<TaskStatus> | undefined>;

/** A leader with scheduled jobs. Its clock starts at 00:16:40. */
export class StagedJob {
  readonly swarm: StagedSwarm;
  /** What running tasks do next. */
  tasksWill: keyof typeof ENDS = "complete";
  nextTime: NextTime = everyMinutes;
  #reconciler: RunningReconcilers | undefined;

  constructor(swarm: StagedSwarm) {
    this.swarm = swarm;
    swarm.behaviour = ({ status }) =>
      status.state === "running" ? ENDS[this.tasksWill] : { state: "running" };
    this.changeLeader();
  }

  static async start(spec = job(), tasksWill: keyof typeof ENDS = "complete"): Promise<StagedJob> {
    const run = new StagedJob(await StagedSwarm.start(["a", "b"], { taskHistoryLimit: 2 }));
    run.tasksWill = tasksWill;
    await run.swarm.deploy(spec);
    return run;
  }

  loseLeader(): void {
    this.#reconciler?.stop();
  }

  changeLeader(): void {
    const { store, clock } = this.swarm;
    const warn = ({ error }: { readonly error?: unknown }): never => {
      throw error;
    };
    this.loseLeader();
    const nextTime: NextTime = (...request) => this.nextTime(...request);
    const reconciler = createScheduleReconciler({ store, clock, systemClock: clock, nextTime });
    this.#reconciler = startReconcilers([reconciler], { store, clock, logger: { warn } });
  }

  get id(): string {
    return this.swarm.store.view().byName("service", "web")!.id;
  }

  /** Lets time pass until 30 s after this minute. */
  async until(minute: number): Promise<void> {
    const ms = (minute + 0.5) * MINUTE_MS - this.swarm.clock.now();
    await this.swarm.pass(ms, Math.ceil(ms / 2_500));
  }

  /** Oldest first, with minutes for times. */
  async history(): Promise<string[]> {
    return (await this.swarm.api.listRuns(this.id)).toReversed().map(({ run }) => {
      if ("reason" in run) return `${run.fromMs / MINUTE_MS}-${run.toMs / MINUTE_MS} ${run.reason}`;
      return `${run.scheduledAtMs === undefined ? "now" : run.scheduledAtMs / MINUTE_MS} ${run.state}`;
    });
  }

  running(): Task[] {
    return this.swarm.tasks().filter(({ status }) => status.state === "running");
  }
}
