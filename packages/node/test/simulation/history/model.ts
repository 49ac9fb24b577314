// The reference model: which data each command must leave in the volumes. It knows nothing about
// points, stores or managers.

export const [ROWS, UPLOADS] = ["shop_rows", "shop_uploads"];
export const VOLUMES = [ROWS, UPLOADS];

/** How far a time in the output of a command may be from the true one. */
const TOLERANCE_MS = 1_000;

const REVISIONS_KEPT = 10;

/** The content of a stack. Deployments with equal content have the same revision. */
export interface Revision {
  readonly name: string;
  /** The revision that introduced its migration. */
  readonly schema: string;
  readonly flaw?: "migration" | "web" | undefined;
}

/** With its predecessors, a write is also the content of a volume. */
export interface Write {
  readonly writer: string;
  readonly revision: string;
  readonly atMs: number;
  readonly previous: Write | undefined;
}

/** The contents of all volumes, from one change to the next. */
interface State {
  readonly data: Readonly<Record<string, Write | undefined>>;
  readonly fromMs: number;
  toMs: number;
  /** The volume that changed, and whether a write did that. */
  readonly volume?: string;
  readonly isWrite?: boolean;
}

/** The last data of a period. They show one instant between these times. */
export interface Moment {
  readonly fromMs: number;
  readonly toMs: number;
  /** Only if a rollback has set the data aside: their nodes. */
  readonly asideOn?: readonly string[];
  /** Whether it was recorded on healthy nodes, and none of them was lost. */
  isPromised: boolean;
}

/** A deployment that has succeeded. */
interface Deployed {
  readonly number: number;
  readonly revision: Revision;
  readonly rollbackTo?: number | undefined;
}

/** The time in which one deployment ran. */
interface Period extends Deployed {
  readonly cause: "deployment" | "rollback" | "rollback with data";
  readonly fromMs: number;
  readonly beganMigrated: boolean;
  readonly firstData: State["data"];
  /** Whether its last data may lack its migration. A rollback may ask then. */
  isInDoubt?: boolean;
  moment?: Moment;
}

/** @throws Error that names the rule, unless it holds. */
export function check(holds: boolean, rule: string, detail = ""): asserts holds {
  if (!holds) throw new Error(`broken rule: ${rule}${detail && ` (${detail})`}`);
}

export const timeText = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

function describe(write: Write | undefined): string {
  return write ? `${write.writer} of ${write.revision} at ${timeText(write.atMs)}` : "nothing";
}

function isMigrated({ data }: Pick<State, "data">, { schema }: Revision): boolean {
  for (let write = data[ROWS]; write; write = write.previous) {
    if (write.writer === "migration" && write.revision === schema) return true;
  }
  return false;
}

function contains(content: Write | undefined, wanted: Write | undefined): boolean {
  for (let write = content; write; write = write.previous) if (write === wanted) return true;
  return wanted === undefined;
}

const isNear = ({ fromMs, toMs }: State, atMs: number): boolean =>
  fromMs - TOLERANCE_MS <= atMs && atMs <= toMs + TOLERANCE_MS;

export class Model {
  readonly #states: State[] = [{ data: {}, fromMs: 0, toMs: Infinity }];
  readonly #periods: Period[] = [];
  /** The volumes whose data were replaced since the last check, each with the state after that. */
  readonly #replaced = new Map<string, State>();
  /** The schemas whose deployment a restore or a failover has undone in some volume. */
  readonly #undone = new Set<string>();

  get current(): Period {
    return this.#periods.at(-1)!;
  }

  /**
   * Where a rollback with data goes. Without a number, it completes a rollback that has left the
   * data, or undoes the last change.
   */
  targetOf(named: number | undefined): Period {
    const { cause, rollbackTo } = this.current;
    const wanted = named ?? (cause === "rollback" ? rollbackTo : undefined);
    return this.#periods.find(({ number }) => number === wanted) ?? this.#periods.at(-2)!;
  }

  get #state(): State {
    return this.#states.at(-1)!;
  }

  /** Records what a program or a user finds in a volume. */
  read(volume: string, found: Write | undefined, atMs: number): void {
    if (found === this.#state.data[volume]) return;
    this.#change(volume, found, atMs, false);
    this.#replaced.set(volume, this.#state);
  }

  write(volume: string, write: Write): void {
    this.read(volume, write.previous, write.atMs);
    this.#change(volume, write, write.atMs, true);
  }

  /** Records that a revision runs. `moment` belongs to the one that it replaces. */
  begin(deployed: Deployed, cause: Period["cause"], moment: Moment): void {
    const last = this.#periods.at(-1);
    if (last !== undefined) {
      last.moment = moment;
      last.isInDoubt = !this.#hasMigrationRun(last) || this.#undone.has(last.revision.schema);
    }
    const { fromMs, data: firstData } = this.#state;
    const beganMigrated = isMigrated(this.#state, deployed.revision);
    this.#periods.push({ ...deployed, cause, fromMs, firstData, beganMigrated });
  }

  /**
   * A dead node may have had any moment. A healthy one takes along only the data that were set
   * aside on it.
   */
  removeNode(id: string, isDead: boolean): void {
    for (const { moment } of this.#periods) {
      if (moment && (isDead || moment.asideOn?.includes(id))) moment.isPromised = false;
    }
  }

  /** Whether a healthy swarm must accept a rollback with data to this revision. */
  promises(target: Deployed): boolean {
    const { number = 0, moment, isInDoubt = false } = this.#lastPeriodOf(target) ?? {};
    const { revision, cause } = this.current;
    const hasItsData =
      target.revision === revision && cause !== "rollback" && target !== this.#periods.at(-2);
    const isKept = number > this.current.number - REVISIONS_KEPT;
    return moment?.isPromised === true && isKept && !isInDoubt && !hasItsData;
  }

  /** Call it after each command, and after the checks of the data that the command names. */
  checkNothingElse(): void {
    for (const [volume, after] of this.#replaced) {
      check(false, "no data go back unasked", `${volume}: ${describe(after.data[volume])}`);
    }
    const { cause, revision, fromMs } = this.current;
    if (cause === "rollback with data") this.#checkWriters(revision, VOLUMES, fromMs);
  }

  /** Checks a restore or a failover. If the data were the same already, `beganMs` says when. */
  checkRestored(volume: string, atMs: number, beganMs: number): void {
    const before = this.#states.findLast(({ fromMs }) => fromMs <= beganMs);
    const found = this.#take(volume, before).data[volume];
    this.#checkTime(volume, found, atMs);
    for (const { cause, revision, fromMs, firstData } of this.#periods) {
      const isKept = contains(found, firstData[volume]) && atMs >= fromMs + TOLERANCE_MS;
      if (cause === "deployment" && !isKept) this.#undone.add(revision.schema);
    }
  }

  /**
   * Checks a rollback with data, whose output has these times. Returns the instant of the data that
   * it has set aside.
   */
  checkRolledBack(target: Deployed, times: ReadonlyMap<string, number>): number {
    const isWhole = VOLUMES.every((volume) => times.has(volume));
    check(isWhole, "a rollback restores all volumes", `only ${[...times.keys()].join()}`);
    const swaps = VOLUMES.map((volume) => ({ volume, after: this.#take(volume) }));
    const data = Object.fromEntries(swaps.map(({ volume, after }) => [volume, after.data[volume]]));
    const got = VOLUMES.map((volume) => `${volume}: ${describe(data[volume])}`).join(", ");
    const period = this.#lastPeriodOf(target);
    check(period?.moment !== undefined, "a rollback without a moment is refused", got);
    const { moment, beganMigrated } = period;
    if (beganMigrated) {
      check(isMigrated({ data }, target.revision), "code gets its own migration", got);
    }
    for (const { volume, after } of swaps) {
      this.#checkTime(volume, data[volume], times.get(volume)!);
      this.#checkWriters(target.revision, [volume], after.fromMs);
    }
    const swapMs = Math.min(...swaps.map(({ after }) => after.fromMs));
    const { fromMs, toMs } = moment;
    const states = this.#states.filter((state) => state.fromMs <= toMs && fromMs <= state.toMs);
    const rule = moment.asideOn
      ? "undo gives the last writes"
      : "a rollback gives the latest moment";
    const detail = `${got}; the moment is from ${timeText(fromMs)} to ${timeText(toMs)}`;
    const matches = (state: State, volume: string) => state.data[volume] === data[volume];
    for (const volume of VOLUMES) {
      check(
        states.some((state) => matches(state, volume)),
        rule,
        detail,
      );
    }
    const isOneInstant = states.some((state) => VOLUMES.every((volume) => matches(state, volume)));
    check(isOneInstant, "all volumes show one instant", detail);
    return swapMs;
  }

  /**
   * Whether the period began with the run of the migration on which a deployment of its revision
   * relied.
   */
  #hasMigrationRun({ revision, firstData }: Period): boolean {
    return this.#periods.some((deployed) => {
      if (deployed.cause !== "deployment" || deployed.revision !== revision) return false;
      let run = deployed.firstData[ROWS];
      while (run && run.writer !== "migration") run = run.previous;
      return contains(firstData[ROWS], run);
    });
  }

  #checkTime(volume: string, found: Write | undefined, atMs: number): void {
    check(
      this.#states.some((state) => state.data[volume] === found && isNear(state, atMs)),
      "the data are of the time that the output names",
      `${volume}: ${describe(found)}, not ${timeText(atMs)}`,
    );
  }

  #checkWriters({ name, schema }: Revision, volumes: readonly string[], sinceMs: number): void {
    for (const { volume = "", isWrite, data, fromMs } of this.#states) {
      if (!isWrite || fromMs < sinceMs || !volumes.includes(volume)) continue;
      const write = data[volume]!;
      const isOwn = write.revision === (write.writer === "migration" ? schema : name);
      check(isOwn, "no abandoned revision writes into restored data", describe(write));
    }
  }

  /**
   * A rollback with data that keeps the code rejects the data. Only their own number brings them
   * back.
   */
  #lastPeriodOf(target: Deployed): Period | undefined {
    return this.#periods.findLast(({ number, revision }, at) => {
      const next = this.#periods[at + 1];
      if (next === undefined || revision !== target.revision) return false;
      const isRejected = next.cause === "rollback with data" && next.revision === revision;
      return !isRejected || number === target.number;
    });
  }

  #take(volume: string, unchanged = this.#state): State {
    const swap = this.#replaced.get(volume) ?? unchanged;
    this.#replaced.delete(volume);
    return swap;
  }

  #change(volume: string, write: Write | undefined, fromMs: number, isWrite: boolean): void {
    this.#state.toMs = fromMs;
    const data = { ...this.#state.data, [volume]: write };
    this.#states.push({ data, fromMs, toMs: Infinity, volume, isWrite });
  }
}
