import type { Change, View } from "@waggle/swarm-state";

/**
 * Checks in every committed entry that no time of a schedule starts two runs, and that tasks belong
 * to runs.
 */
export class ScheduleChecker {
  readonly #fail: (text: string) => void;
  /** The run that each time has started, by job and time. */
  readonly #runs = new Map<string, number>();

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  /** A recovery and a restore can lose runs that have started. */
  restart(): void {
    this.#runs.clear();
  }

  take({ type, object }: Change, view: View): void {
    if (type === "create" && object.kind === "task") {
      const { runs } = view.get("service", object.serviceId)?.schedule ?? {};
      if (runs?.length === 0) this.#fail(`${object.service.name} has a task before its first run`);
    }
    if (object.kind !== "service") return;
    for (const { iteration, scheduledAtMs } of object.schedule?.runs ?? []) {
      if (scheduledAtMs === undefined) continue;
      const key = `${object.id} at ${new Date(scheduledAtMs).toISOString()}`;
      if ((this.#runs.get(key) ?? iteration) !== iteration) this.#fail(`two runs of ${key}`);
      this.#runs.set(key, iteration);
    }
  }
}
