// `npm run sim:gossip`: runs a cluster of any size in virtual time, with the production core.
//   npm run sim:gossip -- --members 1000 [--profile lan] [--loss 1] [--slow 1] [--churn 0]
//     [--seed 1] [--minutes 5] [--json]
// `--loss`, `--slow` and `--churn` are percentages: of lost packets, of members that sometimes
// pause for 5 s, and of members that restart per minute. The same seed always gives the same run.
// Lists of values run one after the other. The output is a Markdown table; `--json` prints more
// figures:
//   npm run sim:gossip -- --members 10,100,1000 --loss 0,1,5,10 --profile lan,memberlist
import { parseArgs } from "node:util";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import type { Distribution } from "../packages/gossip-swim/benchmarks/scale/distribution.ts";
import {
  measureScale,
  type ScaleReport,
  type ScaleRun,
} from "../packages/gossip-swim/benchmarks/scale/measure.ts";
import { parseOrExit } from "./support/arguments.ts";

type Run = Omit<ScaleRun, "onProgress">;

const profiles = ["local", "lan", "wan", "memberlist"] as const;
const usage =
  `usage: npm run sim:gossip -- [--members 1000,…] [--profile ${profiles.join("|")},…] [--loss PERCENT,…]\n` +
  "       [--slow PERCENT] [--churn PERCENT] [--seed 1] [--minutes 5] [--json]";

function parse(): { readonly runs: readonly Run[]; readonly json: boolean } {
  const { values } = parseArgs({
    options: {
      members: { type: "string", default: "1000" },
      profile: { type: "string", default: "lan" },
      loss: { type: "string", default: "0" },
      slow: { type: "string", default: "0" },
      churn: { type: "string", default: "0" },
      seed: { type: "string", default: "1" },
      minutes: { type: "string", default: "5" },
      json: { type: "boolean", default: false },
    },
  });
  const percent = { min: 0, max: 100 };
  const common = {
    seed: number(values.seed, "--seed", { min: 0, max: 1e15, whole: true }),
    minutes: number(values.minutes, "--minutes", { min: 0.1, max: 10_000 }),
    slowPercent: number(values.slow, "--slow", percent),
    churnPercent: number(values.churn, "--churn", percent),
  };
  const sizes = { min: 2, max: 100_000, whole: true };
  const runs = values.members.split(",").flatMap((members) =>
    values.loss.split(",").flatMap((loss) =>
      values.profile.split(",").map((name) => ({
        ...common,
        members: number(members, "--members", sizes),
        lossPercent: number(loss, "--loss", percent),
        profile: profileOf(name),
      })),
    ),
  );
  return { runs, json: values.json };
}

function profileOf(text: string): Run["profile"] {
  const profile = profiles.find((name) => name === text);
  if (profile === undefined) throw new RangeError(`--profile takes ${profiles.join(", ")}`);
  return profile;
}

function number(
  text: string,
  flag: string,
  range: { readonly min: number; readonly max: number; readonly whole?: boolean },
): number {
  const value = Number(text);
  const isWhole = range.whole !== true || Number.isInteger(value);
  if (text.trim() !== "" && value >= range.min && value <= range.max && isWhole) return value;
  const kind = range.whole === true ? "whole numbers" : "numbers";
  throw new RangeError(`${flag} takes ${kind} from ${range.min} to ${range.max}`);
}

const columns: readonly (readonly [string, (run: Run, report: ScaleReport) => string | number])[] =
  [
    ["members", ({ members }) => members],
    ["loss, %", ({ lossPercent }) => lossPercent],
    ["profile", ({ profile }) => profile],
    ["update everywhere: p50, p99, max, s", (_, { update }) => secondsOf(update)],
    ["first suspicion: p50, max, s", (_, { firstSuspicion: of }) => ends(of)],
    ["first failed: p50, max, s", (_, { firstFailed: of }) => ends(of)],
    ["failed everywhere: p50, p99, max, s", (_, { failed }) => secondsOf(failed)],
    ["not everywhere", (_, { incomplete }) => incomplete],
    ["false failures", (_, { falseFailures }) => falseFailures.toFixed(0)],
    ["false suspicions", (_, { falseSuspicions }) => falseSuspicions.toFixed(0)],
    ["bytes/s", (_, { bytesPerSecond }) => bytesPerSecond.toFixed(0)],
    ["packets/s", (_, { packetsPerSecond }) => packetsPerSecond.toFixed(1)],
  ];

function secondsOf({ p50, p99, max }: Distribution): string {
  return [p50, p99, max].map((ms) => (ms / 1_000).toFixed(2)).join(" · ");
}

function ends({ p50, max }: Distribution): string {
  return [p50, max].map((ms) => (ms / 1_000).toFixed(2)).join(" · ");
}

/**
 * Members need several gigabytes. The large young generation keeps short-lived messages apart from
 * them.
 */
const resourceLimits = { maxOldGenerationSizeMb: 8_192, maxYoungGenerationSizeMb: 256 };

/** Runs one cluster in its own thread, so that its memory is freed at the end. */
function simulate(run: Run): Promise<ScaleReport> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL(import.meta.url), { workerData: run, resourceLimits });
    worker.on("error", reject);
    worker.on("message", (message: string | ScaleReport) => {
      if (typeof message !== "string") resolve(message);
      else if (process.stderr.isTTY) console.error(message);
    });
  });
}

async function main(): Promise<void> {
  const { runs, json } = parseOrExit(usage, parse);
  const row = (cells: readonly (string | number)[]): void => {
    console.log(`| ${cells.join(" | ")} |`);
  };
  if (!json) {
    row(columns.map(([title]) => title));
    row(columns.map(() => "---"));
  }
  for (const run of runs) {
    const report = await simulate(run);
    if (json) console.log(JSON.stringify({ ...run, ...report }));
    else row(columns.map(([, cell]) => cell(run, report)));
  }
}

if (isMainThread) await main();
else {
  const say = (message: unknown): void => parentPort?.postMessage(message);
  say(measureScale({ ...(workerData as Run), onProgress: say }));
}
