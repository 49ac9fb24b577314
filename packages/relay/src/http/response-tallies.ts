import {
  TALLIES_MAX,
  TALLIES_PER_ROUTE_MAX,
  FAILING_PATHS_MIN,
  LOGGED_PATH_LENGTH_MAX,
} from "../limits.ts";

/** Counts the responses that one client received from one target of a route. */
export interface ResponseTally {
  readonly route: string;
  readonly target: string;
  readonly client: string;
  answers: number;
  /** The number of responses with status 500 or above. */
  errors: number;
  /** The status of the last error. */
  status: number;
  /** The first few paths with an error. A query is cut to its `?`. */
  paths: readonly string[];
}

type Source = Pick<ResponseTally, "route" | "target" | "client">;

/**
 * A sample of the responses since the last report: those for the first few clients of each route.
 */
export class ResponseTallies {
  readonly #byRoute = new Map<string, ResponseTally[]>();
  #size = 0;

  count(source: Source, status: number, path: string): void {
    const tally = this.#tallyOf(source);
    if (tally === undefined) return;
    tally.answers++;
    if (status < 500) return;
    const paths = [path.slice(0, LOGGED_PATH_LENGTH_MAX).replace(/\?.*/s, "?")];
    addErrors(tally, { errors: 1, status, paths });
  }

  /** Adds a tally of another process. */
  merge(other: ResponseTally): void {
    const tally = this.#tallyOf(other);
    if (tally === undefined) return;
    tally.answers += other.answers;
    if (other.errors > 0) addErrors(tally, other);
  }

  take(): ResponseTally[] {
    const all = [...this.#byRoute.values()].flat();
    this.#byRoute.clear();
    this.#size = 0;
    return all;
  }

  #tallyOf({ route, target, client }: Source): ResponseTally | undefined {
    const ofRoute = this.#byRoute.get(route) ?? [];
    const known = ofRoute.find((each) => each.client === client && each.target === target);
    if (
      known !== undefined ||
      ofRoute.length >= TALLIES_PER_ROUTE_MAX ||
      this.#size >= TALLIES_MAX
    ) {
      return known;
    }
    const tally = { route, target, client, answers: 0, errors: 0, status: 0, paths: [] };
    this.#byRoute.set(route, [...ofRoute, tally]);
    this.#size++;
    return tally;
  }
}

function addErrors(
  tally: ResponseTally,
  more: Pick<ResponseTally, "errors" | "status" | "paths">,
): void {
  tally.errors += more.errors;
  tally.status = more.status;
  tally.paths = [...new Set([...tally.paths, ...more.paths])].slice(0, FAILING_PATHS_MIN);
}
