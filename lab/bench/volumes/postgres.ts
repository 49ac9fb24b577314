import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { findPostgres, type Host } from "@waggle/test-hosts";
import { startOn } from "../start-on.ts";
import { type Site, WAIT } from "./site.ts";

export const TRANSACTIONS_PER_SECOND = 100;

/** The size of pgbench's tables for each step of its scale. */
export const SCALE_MB = 15;

/** Wakes each 10 ms, and prints each gap of more than 20 ms. It starts no process for that. */
const TICKER = `mkfifo /tmp/never; exec 3<>/tmp/never
while read now rest </proc/uptime; do
  now=\${now%.*}\${now#*.}
  [ $((now - \${last:-$now})) -gt 2 ] && echo $((10 * (now - last)))
  last=$now
  read -t 0.01 <&3
done`;

/**
 * PostgreSQL with the tables of pgbench. Its clients use the published port of the standby's node.
 */
export class Postgres {
  readonly name: string;
  readonly #client: Host;
  readonly #gaps: number[] = [];

  private constructor(name: string, client: Host) {
    this.name = name;
    this.#client = client;
  }

  static async start(site: Site, source: Machine, megabytes: number): Promise<Postgres> {
    const postgres = new Postgres(`db-${source.host.name}`, site.worker("standby").host);
    const container = await site.run(postgres.name, source, {
      // By default, the log alone would take 1 GB.
      Args: [
        "postgres",
        "-c",
        `max_wal_size=${Math.ceil(megabytes / 8)}MB`,
        "-c",
        "min_wal_size=2MB",
      ],
      EndpointSpec: { Ports: [{ TargetPort: 5432, PublishedPort: 5432 }] },
    });
    await waitUntil("the database", () => postgres.query("select"));
    await postgres.#run(
      "pgbench",
      "--initialize",
      "--init-steps=dtGvp",
      `--scale=${Math.ceil(megabytes / SCALE_MB)}`,
    );
    await postgres.query("checkpoint");
    const docker = ["docker", `--host=unix://${source.host.engineSocket}`];
    const { output } = startOn(source.host, [...docker, "exec", container, "sh", "-c", TICKER]);
    output.on("line", (line) => postgres.#gaps.push(Number(line)));
    return postgres;
  }

  /**
   * The longest time since the last call for which a process in the container has stood still, for
   * any reason.
   */
  takeLongestGapMs(): number {
    return Math.max(0, ...this.#gaps.splice(0));
  }

  query(sql: string): Promise<string> {
    return this.#run("psql", "-XAtq", "-c", sql);
  }

  /** From now on, only transactions change the files. */
  async rest(): Promise<void> {
    await this.query("alter system set autovacuum = off");
    await this.query("select pg_reload_conf()");
    await this.query("checkpoint");
  }

  /** Runs so many transactions as fast as it can, and writes their changes to the tables. */
  async transact(count: number): Promise<void> {
    await this.#run("pgbench", "--no-vacuum", `--transactions=${count}`);
    await this.query("checkpoint");
  }

  /** Runs transactions at a steady rate during `work`. */
  underLoad<T>(work: () => Promise<T>): Promise<T> {
    const load = () =>
      this.#run(
        "pgbench",
        "--no-vacuum",
        "--client=2",
        `--rate=${TRANSACTIONS_PER_SECOND}`,
        "--time=5",
      );
    return repeatDuring(load, work);
  }

  /**
   * The longest time without an answer, from the start of `work` until the first answer after it.
   */
  async timeAway(work: () => Promise<unknown>): Promise<number> {
    let [lastMs, longestMs] = [performance.now(), 0];
    const ask = async (): Promise<true> => {
      await this.query("select");
      longestMs = Math.max(longestMs, performance.now() - lastMs);
      lastMs = performance.now();
      return true;
    };
    await repeatDuring(ask, async () => {
      await work();
      await waitUntil("the database to answer again", ask, WAIT);
    });
    return longestMs;
  }

  #run(program: string, ...args: string[]): Promise<string> {
    const env = { PGHOST: this.#client.address, PGUSER: "postgres", PGCONNECT_TIMEOUT: "2" };
    return this.#client.run([join(findPostgres()!, "bin", program), ...args], { ...WAIT, env });
  }
}

/** `step` fails while the database is away. */
async function repeatDuring<T>(step: () => Promise<unknown>, work: () => Promise<T>): Promise<T> {
  const done = new AbortController();
  const repeat = async (): Promise<void> => {
    while (!done.signal.aborted) await Promise.allSettled([step(), sleep(100)]);
  };
  return (await Promise.all([work().finally(() => done.abort()), repeat()]))[0];
}
