// `npm run bench`: measures how fast swarms react, and how fast their containers communicate. See
// docs/BENCHMARKS.md.
//   npm run bench [-- --only start,nodes,containers,orchestration,fleet,dials,traffic,replace,
//     deaths,endpoints,networks,relay,routes,dashboard,deploy,uplink,volumes,points,pauses,logs,
//     locks,forward,objects,leases,small,host,idle,workers,thousand,memory,failover,offsite,
//     restarts,sharing,sharing-model,encryption,copy-files,copy-database,many-copies,growth]
//     [--subjects NAME,NAME]
//     [--rounds 5] [--agents COUNT] [--killed COUNT] [--rest SECONDS] [--megabytes SIZE]
//     [--megabits RATE] [--images COUNT] [--networks] [--replicas COUNT] [--computing COUNT]
//     [--steal PERCENT] [--quick] [--json]
import { parseArgs } from "node:util";
import { measureContainers, missingForContainers } from "./bench/containers.ts";
import { measureDatabaseCopies, measureFileCopies, missingForCopies } from "./bench/copies.ts";
import { measureDashboard, missingForDashboard } from "./bench/dashboard.ts";
import { measureDeploy, measureSlowDeploy, missingForDeploy } from "./bench/deploy.ts";
import { measureDials } from "./bench/dials.ts";
import { measureEncryption, missingForEncryption } from "./bench/encryption.ts";
import type { PartOptions, Report } from "./bench/figures.ts";
import { measureFleet, missingForFleet } from "./bench/fleet.ts";
import { measureFailover, missingForFailover } from "./bench/failover.ts";
import { measureFollow } from "./bench/follow.ts";
import { measureForward, missingForForward } from "./bench/forward.ts";
import { measureGrowth, missingForGrowth } from "./bench/growth.ts";
import { measureIdle, missingForIdle } from "./bench/idle.ts";
import { measureIdleHost, missingForIdleHost } from "./bench/idle-host.ts";
import { measureLocks, missingForLocks } from "./bench/locks.ts";
import { measureLogs, missingForLogs } from "./bench/logs.ts";
import { measureManyCopies, missingForManyCopies } from "./bench/many-copies.ts";
import { measureMemory, missingForMemory } from "./bench/memory.ts";
import {
  measureEndpoints,
  measureNetworks,
  missingForEndpoints,
  missingForNetworks,
} from "./bench/networks.ts";
import { measureNodeLosses } from "./bench/node-losses.ts";
import { measureLeases, measureObjects } from "./bench/objects.ts";
import { measureOffsite, missingForOffsite } from "./bench/offsite.ts";
import { measureOrchestration } from "./bench/orchestration.ts";
import { measurePauses } from "./bench/pauses.ts";
import { measureRelay, missingForRelay } from "./bench/relay.ts";
import { measureReplace } from "./bench/replace.ts";
import { measureRoutes, missingForRoutes } from "./bench/routes.ts";
import { measureSharing, missingForSharing } from "./bench/sharing.ts";
import { measureSharingModel } from "./bench/sharing-model.ts";
import { measureSmall, missingForSmall } from "./bench/small.ts";
import { measureStart } from "./bench/start.ts";
import { measureTaskDeaths, missingForTaskDeaths } from "./bench/task-deaths.ts";
import { measureRestarts, measureThousand, missingForThousand } from "./bench/thousand.ts";
import { measureTraffic, missingForTraffic } from "./bench/traffic.ts";
import {
  measurePointsAlone,
  measureVolumes,
  missingForPoints,
  missingForVolumes,
} from "./bench/volumes.ts";
import { measureWorkers, missingForWorkers } from "./bench/workers.ts";
import { parseOrExit } from "./support/arguments.ts";

interface Part {
  readonly measure: (options: PartOptions) => Promise<Report>;
  /** Returns why this machine cannot run the part, or undefined if it can. */
  readonly missing?: (options: PartOptions) => string | undefined;
  /**
   * It takes more than 20 minutes, or another part includes it. It runs only if `--only` names it.
   */
  readonly isLong?: boolean;
}

const parts = new Map<string, Part>([
  ["start", { measure: measureStart }],
  ["nodes", { measure: measureNodeLosses }],
  ["orchestration", { measure: measureOrchestration }],
  ["fleet", { measure: measureFleet, missing: missingForFleet }],
  ["dials", { measure: measureDials }],
  ["traffic", { measure: measureTraffic, missing: missingForTraffic }],
  ["replace", { measure: measureReplace, missing: missingForDeploy }],
  ["deaths", { measure: measureTaskDeaths, missing: missingForTaskDeaths }],
  ["endpoints", { measure: measureEndpoints, missing: missingForEndpoints }],
  ["networks", { measure: measureNetworks, missing: missingForNetworks }],
  ["encryption", { measure: measureEncryption, missing: missingForEncryption }],
  ["relay", { measure: measureRelay, missing: missingForRelay }],
  ["routes", { measure: measureRoutes, missing: missingForRoutes }],
  ["dashboard", { measure: measureDashboard, missing: missingForDashboard }],
  ["deploy", { measure: measureDeploy, missing: missingForDeploy }],
  ["uplink", { measure: measureSlowDeploy, missing: missingForDeploy }],
  ["volumes", { measure: measureVolumes, missing: missingForVolumes }],
  ["copy-files", { measure: measureFileCopies, missing: missingForCopies, isLong: true }],
  ["copy-database", { measure: measureDatabaseCopies, missing: missingForCopies, isLong: true }],
  ["many-copies", { measure: measureManyCopies, missing: missingForManyCopies, isLong: true }],
  ["points", { measure: measurePointsAlone, missing: missingForPoints, isLong: true }],
  ["pauses", { measure: measurePauses, missing: missingForPoints, isLong: true }],
  ["failover", { measure: measureFailover, missing: missingForFailover, isLong: true }],
  ["offsite", { measure: measureOffsite, missing: missingForOffsite }],
  ["logs", { measure: measureLogs, missing: missingForLogs }],
  ["follow", { measure: measureFollow, isLong: true }],
  ["forward", { measure: measureForward, missing: missingForForward }],
  ["locks", { measure: measureLocks, missing: missingForLocks }],
  ["objects", { measure: measureObjects }],
  ["leases", { measure: measureLeases }],
  ["small", { measure: measureSmall, missing: missingForSmall }],
  ["containers", { measure: measureContainers, missing: missingForContainers }],
  ["host", { measure: measureIdleHost, missing: missingForIdleHost }],
  ["idle", { measure: measureIdle, missing: missingForIdle, isLong: true }],
  ["workers", { measure: measureWorkers, missing: missingForWorkers, isLong: true }],
  ["thousand", { measure: measureThousand, missing: missingForThousand, isLong: true }],
  ["restarts", { measure: measureRestarts, missing: missingForThousand, isLong: true }],
  ["sharing", { measure: measureSharing, missing: missingForSharing }],
  ["sharing-model", { measure: measureSharingModel }],
  ["growth", { measure: measureGrowth, missing: missingForGrowth }],
  ["memory", { measure: measureMemory, missing: missingForMemory, isLong: true }],
]);
const USAGE = `usage: npm run bench [-- --only ${[...parts.keys()].join()}] [--subjects NAME,NAME] [--rounds COUNT] [--agents COUNT] [--killed COUNT] [--rest SECONDS] [--megabytes SIZE] [--megabits RATE] [--images COUNT] [--networks] [--replicas COUNT] [--computing COUNT] [--steal PERCENT] [--quick] [--json]`;
const usualParts = [...parts].flatMap(([name, { isLong }]) => (isLong === true ? [] : [name]));

function parse() {
  const { values } = parseArgs({
    options: {
      only: { type: "string", default: usualParts.join(",") },
      subjects: { type: "string" },
      rounds: { type: "string" },
      agents: { type: "string" },
      killed: { type: "string" },
      rest: { type: "string" },
      megabytes: { type: "string" },
      megabits: { type: "string" },
      images: { type: "string" },
      networks: { type: "boolean", default: false },
      replicas: { type: "string" },
      computing: { type: "string" },
      steal: { type: "string" },
      quick: { type: "boolean", default: false },
      json: { type: "boolean", default: false },
    },
  });
  const only = values.only.split(",");
  const unknown = only.find((name) => !parts.has(name));
  if (unknown !== undefined) throw new RangeError(`--only does not know "${unknown}"`);
  const rounds = countOf("--rounds", values.rounds ?? "5");
  const optional = (
    name: Exclude<keyof typeof values, "only" | "subjects" | "networks" | "quick" | "json">,
  ): number | undefined =>
    values[name] === undefined ? undefined : countOf(`--${name}`, values[name]);
  const sizes = {
    agents: optional("agents"),
    killed: optional("killed"),
    restSeconds: optional("rest"),
    megabytes: optional("megabytes"),
    megabits: optional("megabits"),
    images: optional("images"),
    replicas: optional("replicas"),
    computing: optional("computing"),
    stolenPercent: optional("steal"),
    hasNetworks: values.networks,
    subjects: values.subjects?.split(","),
    restarts: values.rounds === undefined ? undefined : rounds,
  };
  if ((sizes.stolenPercent ?? 0) >= 100) throw new RangeError("--steal takes a number below 100");
  return { only, rounds, sizes, quick: values.quick, json: values.json };
}

function countOf(option: string, text: string): number {
  const count = Number(text);
  if (Number.isSafeInteger(count) && count > 0) return count;
  throw new RangeError(`${option} takes a whole number above 0`);
}

const { json, only, quick, rounds, sizes } = parseOrExit(USAGE, parse);
const say = (text: string): void => {
  if (!json) console.log(text);
};
const options = { ...sizes, rounds, isQuick: quick, say };
const reports: Report[] = [];
for (const [name, { measure, missing }] of parts) {
  if (!only.includes(name)) continue;
  const reason = missing?.(options);
  if (reason === undefined) reports.push(await measure(options));
  else console.error(`skipped ${name}: ${reason}`);
}
if (json) {
  const results = Object.assign({ rounds }, ...reports.map((report) => report.json)) as unknown;
  console.log(JSON.stringify(results, undefined, 2));
} else if (reports.length > 0) {
  console.log(["", ...reports.flatMap(({ rows }) => rows)].join("\n"));
}
