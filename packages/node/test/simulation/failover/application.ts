import type { Task } from "@waggle/swarm-state";
import type { ProgramEvent, SimulatedHost } from "../../../src/testing/index.ts";
import { type Reaction, ROWS, type Settings } from "./stack.ts";

/** A program that has no answer from its database for this time has lost it. */
const TIMEOUT_MS = 3_000;

export type Role = Exclude<keyof Settings, "labels">;

export interface Program {
  /** `undefined` for the migration. */
  readonly role: Role | undefined;
  readonly version: number;
  readonly host: SimulatedHost;
  readonly task: Task;
  /** The database of its last answer, and the time of that or of its own start. */
  database?: Program;
  answeredAtMs: number;
  /** Whether it has ended in an orderly way, so that its clients saw their connections end. */
  hasClosed?: boolean;
}

/** The programs of the stack. The database's volume contains `SCHEMA ROWS`. */
export class Application {
  readonly running = new Map<string, Program>();
  /** All programs that have started, oldest first. */
  readonly started: Program[] = [];
  /** The number of rows that any database has confirmed. */
  confirmed = 0;
  /** The first time that a volume had two writers, or a migration was repeated. */
  violation: string | undefined;
  /** The programs that have lost a database which answered others. No manager can know that. */
  readonly cutOff = new Set<Role | undefined>();
  readonly #settings: Settings;
  readonly #isLinked: (a: SimulatedHost, b: SimulatedHost) => boolean;

  constructor(settings: Settings, isLinked: (a: SimulatedHost, b: SimulatedHost) => boolean) {
    this.#settings = settings;
    this.#isLinked = isLinked;
  }

  /** The database that can answer. */
  get database(): Program | undefined {
    return this.answering("db")[0];
  }

  answering(role: Role): Program[] {
    return [...this.running.values()].filter(
      (program) => program.role === role && program.host.fences.letsPass(program.task),
    );
  }

  /** The programs of the role that run, and have their database if they need one. */
  working(role: Role): Program[] {
    const needsDatabase = this.#reactionOf(role) !== undefined;
    return this.answering(role).filter(
      (program) => !needsDatabase || this.#databaseOf(program) !== undefined,
    );
  }

  read({ tasks }: SimulatedHost): { schema: number; rows: number } {
    const [schema = 0, rows = 0] = (tasks.volumes.contents.get(ROWS) ?? "").split(" ").map(Number);
    return { schema, rows };
  }

  onProgram(host: SimulatedHost, { type, task }: ProgramEvent, nowMs: number): void {
    const ended = this.running.get(task.id);
    if (ended !== undefined) ended.hasClosed = type === "exit" && host.fences.letsPass(task);
    this.running.delete(task.id);
    if (type !== "start") return;
    const role = task.jobIteration === undefined ? (task.service.name.slice(5) as Role) : undefined;
    const version = task.spec.container.env.find((each) => each.startsWith("VERSION="));
    const program = { role, version: Number(version?.slice(8)), host, task, answeredAtMs: nowMs };
    const rival = role === "db" || role === "files" ? this.answering(role)[0] : undefined;
    if (rival !== undefined) this.#noteRivals(rival, program);
    const isSameRun = ({ task: other }: Program): boolean =>
      other.serviceId === task.serviceId && other.jobIteration === task.jobIteration;
    if (role === undefined && this.started.some(isSameRun)) {
      this.violation ??= `the migration of version ${program.version} starts again without a command`;
    }
    this.running.set(task.id, program);
    this.started.push(program);
  }

  /** Lets each program work once. */
  step(nowMs: number): void {
    for (const program of [...this.running.values()]) {
      if (program.role === "db" || program.role === "files") this.#serve(program);
      else this.#query(program, nowMs);
    }
  }

  #serve(program: Program): void {
    const { role, host, task } = program;
    if (!host.fences.letsPass(task)) return;
    const latest = this.started.findLast((other) => other.role === role)!;
    if (latest !== program) this.#noteRivals(program, latest);
    if (role !== "db" || host.tasks.volumes.stores.isPaused(ROWS)) return;
    this.#write(host, { rows: this.read(host).rows + 1 });
    this.confirmed += 1;
  }

  #query(program: Program, nowMs: number): void {
    const { role, version, host, task } = program;
    const database = this.#databaseOf(program);
    if (database !== undefined) {
      Object.assign(program, { database, answeredAtMs: nowMs });
      const schema = Math.max(version, this.read(database.host).schema);
      if (role === undefined) this.#write(database.host, { schema });
      return;
    }
    const isOver = role === undefined || nowMs - program.answeredAtMs >= TIMEOUT_MS;
    if (!isOver || (role !== undefined && this.#reactionOf(role) !== "exits")) return;
    if (this.database !== undefined) this.cutOff.add(role);
    host.tasks.kill(task.id);
  }

  #databaseOf({ role, host, database: known }: Program): Program | undefined {
    const { database } = this;
    if (database === undefined || !this.#isLinked(host, database.host)) return undefined;
    const isDeadConnection = known !== undefined && known !== database && !known.hasClosed;
    return isDeadConnection && role && this.#reactionOf(role) === "hangs" ? undefined : database;
  }

  #reactionOf(role: Role): Reaction | undefined {
    return this.#settings[role]?.reaction;
  }

  #write(host: SimulatedHost, change: { schema?: number; rows?: number }): void {
    const { schema, rows } = { ...this.read(host), ...change };
    host.tasks.volumes.contents.set(ROWS, `${schema} ${rows}`);
  }

  #noteRivals(old: Program, next: Program): void {
    if (old.host === next.host) return;
    this.violation ??= `${old.role} confirms a write on ${old.host.name}, after it has started on ${next.host.name}`;
  }
}
