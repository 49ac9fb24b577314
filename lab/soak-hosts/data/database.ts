import { join } from "node:path";
import { findPostgres } from "@waggle/test-hosts";
import type { Machine } from "../machine.ts";
import { readProc } from "../../support/processes.ts";
import { findProcesses } from "../replicas.ts";
import type { Swarm } from "../swarm.ts";
import { CREATE_TABLE, DATABASE_COMMAND, DATABASE_PORT } from "./project.ts";
import { Rows } from "./rows.ts";

const WRITE_PAUSE_MS = 700;
const WATCH_PAUSE_MS = 300;
const QUERY_TIMEOUT_MS = 15_000;

/** The client of the stack's PostgreSQL, and the watch over its servers. */
export class Database {
  readonly rows = new Rows();
  /**
   * While managers with an old state do not know it: the machine that has the newest data. No other
   * may run a server.
   */
  newestOn: Machine | undefined;
  readonly #swarm: Swarm;

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
  }

  /** Until `isOver`, writes rows through changing nodes. */
  async write(isOver: () => boolean): Promise<void> {
    const { machines, run } = this.#swarm;
    for (let step = 0; !isOver(); step++) {
      await this.writeRow(machines[step % machines.length]).catch(() => undefined);
      await run.sleep(WRITE_PAUSE_MS);
    }
  }

  async writeRow(through = this.#swarm.machines[0]!): Promise<void> {
    await this.rows.write(async (id) => {
      await this.#query(through, `insert into orders values (${id})`);
      this.#swarm.run.note(`row ${id} is confirmed`);
    });
  }

  /**
   * A database that answers must have each confirmed row. So a difference is a finding, and is not
   * waited for.
   */
  async checkRows(): Promise<void> {
    const { machines, run } = this.#swarm;
    const compare = this.rows.expect();
    const output = await this.#query(machines[0]!, `${CREATE_TABLE}; select id from orders`);
    const problems = compare(output.split("\n").map(Number));
    if (problems.length > 0) run.fail(`in the database, ${problems.join(", and ")}`);
  }

  /** The servers that run. Asks the kernel, not the nodes or their Engines. */
  findServers(): { readonly pid: number; readonly hostName: string }[] {
    return findProcesses(DATABASE_COMMAND).map(({ pid, env }) => ({
      pid,
      hostName: env.get("NODE") ?? "",
    }));
  }

  /** Until `isOver`, two servers at the same time are a finding, and so is one on older data. */
  async watch(isOver: () => boolean): Promise<void> {
    const { run } = this.#swarm;
    while (!isOver()) {
      // One may have ended and the next begun during the search.
      const servers = this.findServers().filter(({ pid }) => readProc(pid, "cmdline") !== "");
      const hosts = servers.map(({ hostName }) => hostName);
      if (hosts.length > 1) run.fail(`two writers: the database runs on ${hosts.join(" and on ")}`);
      const other = hosts.find((name) => name !== (this.newestOn?.name ?? name));
      if (other !== undefined) {
        run.fail(
          `the database runs on older data on ${other}, although no command has chosen them`,
        );
      }
      await run.sleep(WATCH_PAUSE_MS);
    }
  }

  #query({ host }: Machine, sql: string): Promise<string> {
    const address = `host=${host.address} port=${DATABASE_PORT} user=postgres connect_timeout=3`;
    const line = [join(findPostgres()!, "bin/psql"), "-XAtq", address, "-c", sql];
    return this.#swarm.laptop.host.run(line, { timeoutMs: QUERY_TIMEOUT_MS });
  }
}
