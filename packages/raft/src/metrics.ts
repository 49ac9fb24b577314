/**
 * A registry for metrics. An adapter for any metrics library takes a few lines. A node registers
 * each name once, when it is created, and never unregisters it. So each node of a process needs its
 * own registry, or a label that tells the nodes apart. Instruments are called synchronously. If one
 * throws, the error is logged once and otherwise ignored.
 */
export interface Metrics {
  /** A number that only increases. */
  counter(name: string, help: string): { add(by: number): void };
  /** A number that goes up and down. `read` is called for each scrape. */
  gauge(name: string, help: string, read: () => number): void;
  /** A distribution of values. `buckets` are upper bounds in ascending order, without infinity. */
  histogram(
    name: string,
    help: string,
    buckets: readonly number[],
  ): { observe(value: number): void };
}
