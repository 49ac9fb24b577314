export interface Summary {
  readonly median: number;
  readonly worst: number;
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** The value that 99 % of the values do not exceed. */
export function p99(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.ceil(values.length * 0.99) - 1]!;
}

export function summary(values: readonly number[]): Summary {
  return { median: median(values), worst: Math.max(...values) };
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

export function megabytesOf(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

/** Renders a line of the final table. */
export function textRow(what: string, text: string): string {
  return `${`${what}:`.padEnd(44)} ${text}`;
}

/** Renders a line of the final table for times in milliseconds. */
export function row(what: string, times: readonly number[]): string {
  const { median: middle, worst } = summary(times);
  return textRow(what, `median ${seconds(middle)}, worst ${seconds(worst)}`);
}

/** The result of a part of the benchmark, as text lines and as an object for JSON. */
export interface Report {
  readonly rows: readonly string[];
  readonly json: Readonly<Record<string, unknown>>;
}

export interface PartOptions {
  readonly rounds: number;
  /**
   * The size of the swarm in `fleet` and `idle` (default: 5,000), in `workers` (default: 200), in
   * `sharing` (default: 100), and in `thousand` and `sharing-model` (default: 1,000).
   */
  readonly agents?: number | undefined;
  /** The workers that `workers` and `thousand` lose. Default: a tenth. */
  readonly killed?: number | undefined;
  /**
   * Whether the service of `thousand` has an overlay network, a published port and a route. That of
   * `host` gets a published port.
   */
  readonly hasNetworks?: boolean;
  /** The replicas of that service. Default: one for each worker. In `host`: ten on each host. */
  readonly replicas?: number | undefined;
  /** With networks, the workers of `thousand` that compute kernel rules. Default: all. */
  readonly computing?: number | undefined;
  /**
   * How often `thousand` (default: 1) and `restarts` (default: 3) restart all managers: `rounds` if
   * the user gave it.
   */
  readonly restarts?: number | undefined;
  /** The share of the CPU time that both take away while managers fail. Default: none. */
  readonly stolenPercent?: number | undefined;
  /**
   * For how long `workers` and `host` (default: 120) and `thousand` (default: 600) measure a swarm
   * at rest.
   */
  readonly restSeconds?: number | undefined;
  /**
   * The size of the database in `volumes`, `points` and `forward`, and of the logs in `logs`.
   * Default: 1,000, or 100 with `isQuick`. The volume of `offsite` has 5,000 by default, the
   * bundle of `sharing` 10, and the image of `sharing-model` 500.
   */
  readonly megabytes?: number | undefined;
  /** The links in `sharing` (default: 8) and `sharing-model` (default: 1,000), in Mbit/s. */
  readonly megabits?: number | undefined;
  /** The subjects of `growth`. Default: all. */
  readonly subjects?: readonly string[] | undefined;
  /** The images or bundles that `sharing` and `sharing-model` start at once. Default: 1. */
  readonly images?: number | undefined;
  /**
   * Only checks that the benchmark works: `orchestration`, `fleet` and `dials` then use small
   * swarms.
   */
  readonly isQuick: boolean;
  /** Reports progress. */
  readonly say: (text: string) => void;
}
