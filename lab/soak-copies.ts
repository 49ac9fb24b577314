// `npm run soak -- --only copies` or `points`: real databases write all the time, and recover from
// their standby copies, or from points in time. See lab/README.md.
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import { createRandom } from "@waggle/simkit";
import { findPostgres, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./bench/built-node.ts";
import { checkCopies, CHECKER } from "./soak-copies/check.ts";
import { DATABASES, loadDatabases, programsOf } from "./soak-copies/databases.ts";
import { injectFaults } from "./soak-copies/faults.ts";
import { checkPoints } from "./soak-copies/points.ts";
import { parseOrExit } from "./support/arguments.ts";
import { watchInterrupts } from "./support/interrupt.ts";

const NAMES = DATABASES.map(({ name }) => name);
const USAGE = `usage: npm run soak -- --only copies|points [--count COUNT] [--databases ${NAMES.join()}]`;

function readOptions() {
  const { values } = parseArgs({
    options: {
      only: { type: "string" },
      count: { type: "string" },
      databases: { type: "string", default: NAMES.join() },
    },
  });
  const chosen = values.databases.split(",");
  const unknown = chosen.find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new Error(`there is no database "${unknown}"`);
  const { only = "copies", count = only === "points" ? "50" : "100" } = values;
  if (!/^[1-9]\d{0,5}$/.test(count)) throw new Error("--count takes a whole number above 0");
  return {
    only,
    count: Number(count),
    databases: DATABASES.filter(({ name }) => chosen.includes(name)),
  };
}

async function main(): Promise<number> {
  const { only, count, databases } = parseOrExit(USAGE, readOptions);
  process.env["PATH"] = `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`;
  const programs = { ...programsOf(databases), ...(only === "copies" && { rsync: "rsync" }) };
  const missing =
    missingForHosts({ engines: true, programs }) ??
    (findPostgres() === undefined ? "it needs PostgreSQL: apt-get install postgresql" : undefined);
  if (missing !== undefined) {
    console.error(`the check of ${only} cannot run here: ${missing}`);
    return 2;
  }
  const signal = await watchInterrupts();
  console.log(`${only}: building the program, and recovering ${count} ${only} of each database`);
  await using swarm = await HostSwarm.create({
    managers: 1,
    workers: 1,
    clients: only === "points" ? [] : [CHECKER],
    program: installNode,
  });
  await Promise.all([swarm.start(), loadDatabases(swarm.hosts.all, databases)]);
  const done = new AbortController();
  const faults =
    only === "copies" ? injectFaults(swarm, createRandom(randomInt(1e9)), done.signal) : undefined;
  const passed = await Promise.all(
    databases.map(async (database) => {
      const check = only === "points" ? checkPoints : checkCopies;
      const options = { count, signal, random: createRandom(randomInt(1e9)) };
      const [result] = await Promise.allSettled([check(swarm, database, options)]);
      console.log(
        result.status === "fulfilled" ? result.value : `FAILED: ${messageOf(result.reason)}`,
      );
      return result.status === "fulfilled";
    }),
  );
  done.abort();
  if (faults !== undefined) console.log(await faults);
  return signal.aborted ? 130 : passed.every(Boolean) ? 0 : 1;
}

process.exit(await main());
