// The stack of the model, and its programs: a database, a web server with uploads, a migration and
// a scheduled job.
import type { Random } from "@waggle/simkit";
import type { StackSpec } from "@waggle/swarm-manager";
import {
  SCHEDULE_LABEL,
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
} from "@waggle/swarm-state/internal";
import type { StackService } from "@waggle/swarm-state";
import type { ProgramEvent, SimulatedHost } from "../../../src/testing/index.ts";
import { serviceOf, volume } from "../shop.ts";
import { type Model, type Revision, ROWS, UPLOADS, type Write } from "./model.ts";

const JOB = {
  mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
  update: undefined,
} as const;

/** What all revisions of one seed have in common. */
export function drawSettings(random: Random) {
  const ofServer = () => ({
    every: random.pick(["5s", "1h", "1h"]),
    restart: random.chance(0.1) ? ("none" as const) : random.pick(["any", "on-failure"] as const),
    stopMs: random.pick([50, 600]),
  });
  const jobMs = random.pick([1_000, 8_000]);
  return { db: ofServer(), web: ofServer(), jobMs, jobsMount: random.chance(0.3) };
}

export type Settings = ReturnType<typeof drawSettings>;

export function specOf({ name, schema, flaw }: Revision, settings: Settings): StackSpec {
  const server = (role: "db" | "web", source: string, more: string[]): StackService => {
    const { every, restart, stopMs } = settings[role];
    const labels = { [STANDBY_EVERY_LABEL]: every, [STANDBY_KEEP_LABEL]: "7d" };
    const env = [`ROLE=${role}`, `SIMULATED_STOP_MS=${stopMs}`, ...more];
    const service = serviceOf(`shop_${role}`, { env, mounts: [volume(source)] }, { labels });
    return withRestart(service, restart);
  };
  const job = (role: string, env: string[], labels = {}): StackService => {
    const mounts = settings.jobsMount ? [volume(ROWS)] : undefined;
    const container = { env: [`ROLE=${role}`, ...env], mounts };
    return withRestart(serviceOf(`shop_${role}`, container, { ...JOB, labels }), "none");
  };
  const migration = job("migration", [`REVISION=${schema}`, ...ends(400, flaw === "migration")]);
  const web = server("web", UPLOADS, [
    `REVISION=${name}`,
    ...(flaw === "web" ? ends(300, true) : []),
  ]);
  const schedule = { [SCHEDULE_LABEL]: "@yearly" };
  const services = [
    server("db", ROWS, []),
    after("shop_db", "healthy", migration),
    after("shop_migration", "completed", web),
    job("billing", [`REVISION=${name}`, ...ends(settings.jobMs, false)], schedule),
  ].map((service) => ({ ...service, networks: [], preStart: [] }));
  // A network would only add the time in which traffic leaves a task.
  return { services, networks: [], secrets: [], configs: [] };
}

function ends(afterMs: number, fails: boolean): string[] {
  return [`SIMULATED_RUN_MS=${afterMs}`, `SIMULATED_EXIT_CODE=${Number(fails)}`];
}

function after(service: string, condition: "healthy" | "completed", dependent: StackService) {
  return { ...dependent, dependsOn: [{ service, condition, isRequired: true, restarts: false }] };
}

function withRestart({ spec, ...rest }: StackService, condition: Settings["db"]["restart"]) {
  const restart = { ...spec.task.restart, condition };
  return { ...rest, spec: { ...spec, task: { ...spec.task, restart } } };
}

interface Program {
  readonly role: string;
  readonly revision: string;
  readonly host: SimulatedHost;
  readonly mounts: readonly string[];
  readonly startMs: number;
  /** Whether it has written the file of an order, but not its row. */
  owesRow?: boolean;
}

/**
 * Writes as the running programs would. A volume contains only the number of its last write,
 * because each byte takes time to copy.
 */
export class Application {
  /** All programs that have started, oldest first. */
  readonly started: Program[] = [];
  readonly #running = new Map<string, Program>();
  readonly #writes: Write[] = [];
  readonly #model: Model;

  constructor(model: Model) {
    this.#model = model;
  }

  find(role: string): Program | undefined {
    return [...this.#running.values()].find((program) => program.role === role);
  }

  onProgram(host: SimulatedHost, { type, task, volumes }: ProgramEvent, startMs: number): void {
    this.#running.delete(task.id);
    if (type !== "start") return;
    const [role = "", revision = ""] = ["ROLE=", "REVISION="].map((key) =>
      task.spec.container.env.findLast((each) => each.startsWith(key))?.slice(key.length),
    );
    const program = { role, revision, host, mounts: volumes.map(({ name }) => name), startMs };
    this.#running.set(task.id, program);
    this.started.push(program);
  }

  /** Lets each program write once. An order writes its file, and in a later step its row. */
  step(nowMs: number): void {
    for (const program of this.#running.values()) {
      const { role, host, mounts, owesRow = false } = program;
      if (role === "db" || mounts.some((name) => isPaused(host, name))) continue;
      const name = mounts.includes(UPLOADS) && !owesRow ? UPLOADS : ROWS;
      // A program without the volume writes over the network.
      const target = mounts.includes(name) ? host : this.find("db")?.host;
      if (target === undefined || isPaused(target, name)) continue;
      const previous = this.contentOf(target, name);
      const write = { writer: role, revision: program.revision, atMs: nowMs, previous };
      target.tasks.volumes.contents.set(name, (this.#writes.push(write) - 1).toString(36));
      this.#model.write(name, write);
      program.owesRow = name === UPLOADS;
    }
  }

  contentOf({ tasks }: SimulatedHost, name: string): Write | undefined {
    return this.#writes[Number.parseInt(tasks.volumes.contents.get(name) ?? "", 36)];
  }
}

function isPaused({ tasks }: SimulatedHost, name: string): boolean {
  return tasks.volumes.stores.isPaused(name);
}
