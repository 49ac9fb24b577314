import type { Metrics } from "@waggle/raft";

/** One value. `suffix` is for the parts of a histogram. */
export interface MetricSample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
  readonly suffix?: string;
}

/** A metric with all of its label values. `samples` is called for each scrape. */
export interface MetricFamily {
  /** Without the prefix `waggle_`. */
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly samples: () => Iterable<MetricSample>;
}

/** A single value, none, or values with labels. */
type Reading = number | undefined | Iterable<MetricSample>;

export function gauge(name: string, help: string, read: () => Reading): MetricFamily {
  return { name, help, type: "gauge", samples: () => samplesOf(read()) };
}

/** A counter whose value is kept elsewhere. */
export function counter(name: string, help: string, read: () => Reading): MetricFamily {
  return { ...gauge(name, help, read), type: "counter" };
}

/** One sample for each value of a label. */
export function byLabel(
  label: string,
  values: Iterable<readonly [string, number]>,
): MetricSample[] {
  return Array.from(values, ([key, value]) => ({ labels: { [label]: key }, value }));
}

/** Converts milliseconds to seconds, the unit of Prometheus. */
export function seconds(timeMs: number | undefined): number | undefined {
  return timeMs === undefined ? undefined : timeMs / 1_000;
}

/**
 * Builds a histogram's samples. `counts` has one number for each of the ascending `bounds`, and one
 * for larger values.
 */
export function histogramSamples(
  bounds: readonly number[],
  { counts, sum }: { readonly counts: readonly number[]; readonly sum: number },
  labels: MetricSample["labels"] = {},
): MetricSample[] {
  let count = 0;
  const buckets = counts.map((value, at) => {
    count += value;
    const le = String(bounds[at] ?? "+Inf");
    return { suffix: "_bucket", labels: { ...labels, le }, value: count };
  });
  return [
    ...buckets,
    { suffix: "_sum", labels, value: sum },
    { suffix: "_count", labels, value: count },
  ];
}

function samplesOf(reading: Reading): Iterable<MetricSample> {
  return typeof reading === "number" ? [{ value: reading }] : (reading ?? []);
}

/** A distribution of values. */
export class Histogram {
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #sum = 0;

  /** `bounds` are ascending, without infinity. */
  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = [...bounds, Infinity].map(() => 0);
  }

  observe(value: number): void {
    const at = this.#counts.findIndex((_, each) => value <= (this.#bounds[each] ?? Infinity));
    if (at < 0) return;
    this.#counts[at] = (this.#counts[at] ?? 0) + 1;
    this.#sum += value;
  }

  samples(labels: MetricSample["labels"] = {}): MetricSample[] {
    return histogramSamples(this.#bounds, { counts: this.#counts, sum: this.#sum }, labels);
  }
}

/** Collects the metrics of one Raft node or gossip driver, and shares its lifetime. */
export class MetricsRegistry implements Metrics {
  readonly families: MetricFamily[] = [];
  readonly #totals = new Map<string, { value: number }>();
  readonly #observers: Readonly<Record<string, (value: number) => void>>;

  /**
   * @param observers - Callbacks by histogram name. Each also receives the values that its
   *   histogram observes.
   */
  constructor(observers: Readonly<Record<string, (value: number) => void>> = {}) {
    this.#observers = observers;
  }

  /** The value of a counter. */
  total(name: string): number {
    return this.#totals.get(name)?.value ?? 0;
  }

  counter(name: string, help: string): { add(by: number): void } {
    const total = { value: 0 };
    this.#totals.set(name, total);
    this.families.push(counter(name, help, () => total.value));
    return { add: (by) => void (total.value += by) };
  }

  gauge(name: string, help: string, read: () => number): void {
    this.families.push(gauge(name, help, read));
  }

  histogram(
    name: string,
    help: string,
    buckets: readonly number[],
  ): { observe(value: number): void } {
    const histogram = new Histogram(buckets);
    const observer = this.#observers[name];
    this.families.push({ name, help, type: "histogram", samples: () => histogram.samples() });
    return {
      observe: (value) => {
        histogram.observe(value);
        observer?.(value);
      },
    };
  }
}
