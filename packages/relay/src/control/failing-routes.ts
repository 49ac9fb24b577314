import type { FailingRoute } from "../http-types.ts";
import type { ResponseTally } from "../http/response-tallies.ts";
import {
  FAILING_ERRORS_MIN,
  FAILING_PATHS_MIN,
  FAILING_WINDOW_MS_MAX,
  FAILING_WINDOW_MS_MIN,
  RECOVERY_RESPONSES,
  RECOVERY_MS,
} from "../limits.ts";
import type { Model } from "../model.ts";

type TimedTally = ResponseTally & { readonly atMs: number };

/**
 * Finds the routes whose requests mostly fail. It keeps nothing of a route without recent errors.
 */
export class FailingRoutes {
  readonly #model: Model;
  /** By route, the oldest first. */
  readonly #recent = new Map<string, TimedTally[]>();
  readonly #failing = new Map<string, FailingRoute>();

  constructor(model: Model) {
    this.#model = model;
  }

  get list(): readonly FailingRoute[] {
    return [...this.#failing.values()];
  }

  /** Processes a report from the relay. Returns whether the list has changed. */
  update(tallies: readonly ResponseTally[], nowMs: number): boolean {
    for (const { route, errors } of tallies) {
      if (errors > 0 && !this.#recent.has(route)) this.#recent.set(route, []);
    }
    for (const tally of tallies) this.#recent.get(tally.route)?.push({ ...tally, atMs: nowMs });
    let hasChanged = false;
    for (const [id, all] of this.#recent) {
      const route = this.#model.routes.get(id);
      // The errors of a replaced target say nothing about its successor.
      const current = all.filter((tally) => {
        const target = this.#model.targets.get(tally.target);
        return target?.ready === true && target.pool === route?.pool;
      });
      const recent = windowOf(current, nowMs);
      const last = lastErrorOf(recent, nowMs);
      if (last === undefined) this.#recent.delete(id);
      else this.#recent.set(id, recent);
      const wasFailing = this.#failing.has(id);
      const isFailing = last !== undefined && mostlyFail(recent, route?.path ?? "/", wasFailing);
      if (isFailing === wasFailing) continue;
      hasChanged = true;
      if (isFailing) this.#failing.set(id, { id, status: last.status });
      else this.#failing.delete(id);
    }
    return hasChanged;
  }
}

/** The tallies in the evaluation window, which is longer for a route with few requests. */
function windowOf(tallies: readonly TimedTally[], nowMs: number): TimedTally[] {
  let newer = 0;
  const outside = tallies.findLastIndex(({ atMs, answers }) => {
    const limitMs = newer < 2 * FAILING_ERRORS_MIN ? FAILING_WINDOW_MS_MAX : FAILING_WINDOW_MS_MIN;
    newer += answers;
    return nowMs - atMs > limitMs;
  });
  return tallies.slice(outside + 1);
}

/**
 * The latest tally with an error. `undefined` if there is none, or if the route has recovered
 * since.
 */
function lastErrorOf(tallies: readonly TimedTally[], nowMs: number): TimedTally | undefined {
  const at = tallies.findLastIndex(({ errors }) => errors > 0);
  const last = tallies[at];
  if (last === undefined || nowMs - last.atMs < RECOVERY_MS) return last;
  return sum(tallies.slice(at + 1), "answers") < RECOVERY_RESPONSES ? last : undefined;
}

/**
 * Whether most requests fail. The thresholds are halved for a route that fails already, so that the
 * result does not flap.
 */
function mostlyFail(tallies: readonly TimedTally[], ownPath: string, wasFailing: boolean): boolean {
  const factor = wasFailing ? 0.5 : 1;
  const share = factor / 2;
  const all = sum(tallies, "errors");
  if (all < FAILING_ERRORS_MIN * factor || all <= sum(tallies, "answers") * share) return false;
  // Each client has one vote, however many requests it sends.
  const excess = new Map<string, number>();
  for (const { client, errors, answers } of tallies) {
    excess.set(client, (excess.get(client) ?? 0) + errors - answers * share);
  }
  const affected = [...excess.values()].filter((errors) => errors > 0).length;
  if (affected <= excess.size * share) return false;
  // A single client may be a bot that has found one broken page, or a proxy for all visitors.
  const paths = new Set(tallies.flatMap((tally) => tally.paths));
  return affected > 1 || paths.has(ownPath) || paths.size >= FAILING_PATHS_MIN;
}

function sum(tallies: readonly ResponseTally[], key: "answers" | "errors"): number {
  return tallies.reduce((total, tally) => total + tally[key], 0);
}
