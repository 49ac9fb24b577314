// `npm run bench:raft`: compares three members of our Raft group with three of etcd, as processes
// on this machine and disk.
//   npm run bench:raft [-- --quick] [--rounds 3] [--seconds 3] [--clients 1,16,64,256,1000]
//     [--mib 1024] [--only writes|reads|catch-up|store] [--etcd install|if-present|none]
//     [--directory DIR] [--json]
// packages/raft/docs/benchmarks.md describes the method.
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { type CatchUp, describe, measureCatchUp } from "../packages/raft/benchmarks/catch-up.ts";
import { ETCD_PACKAGES, etcdVersion } from "../packages/raft/benchmarks/clusters/etcd.ts";
import { compare, tableOf } from "../packages/raft/benchmarks/report.ts";
import { checkPerf, measureThroughput } from "../packages/raft/benchmarks/throughput.ts";
import { parseOrExit } from "./support/arguments.ts";
import { temporaryFolder } from "./support/temporary-folder.ts";

const usage =
  "usage: npm run bench:raft -- [--quick] [--rounds 3] [--seconds 3] [--clients 1,16,64,256,1000]\n" +
  "       [--mib 1024] [--only writes|reads|catch-up|store] [--etcd install|if-present|none] [--directory DIR] [--json]";

const parts = ["writes", "reads", "catch-up", "store"] as const;

function parse() {
  const { values } = parseArgs({
    options: {
      quick: { type: "boolean", default: false },
      rounds: { type: "string" },
      seconds: { type: "string" },
      clients: { type: "string" },
      only: { type: "string" },
      mib: { type: "string" },
      etcd: { type: "string", default: "install" },
      directory: { type: "string", default: tmpdir() },
      json: { type: "boolean", default: false },
    },
  });
  const { only, quick } = values;
  const wanted = only?.split(",");
  const chosen = parts.filter((part) => wanted?.includes(part) ?? !(quick && part === "store"));
  if (chosen.length < (wanted?.length ?? 1)) {
    throw new RangeError(`--only takes one of ${parts.join(", ")}`);
  }
  if (!["install", "if-present", "none"].includes(values.etcd)) throw new RangeError("--etcd");
  const kinds = (["write", "read"] as const).filter((kind) => chosen.includes(`${kind}s`));
  const levels = (values.clients ?? (quick ? "1,64" : "1,16,64,256,1000")).split(",").map(Number);
  const rounds = Number(values.rounds ?? (quick ? 1 : 3));
  const seconds = Number(values.seconds ?? (quick ? 1 : 3));
  const mib = Number(values.mib ?? (quick ? 16 : 1_024));
  const whole = [...levels, rounds, mib];
  if (!(seconds > 0) || !whole.every((number) => Number.isInteger(number) && number > 0)) {
    throw new RangeError("counts are whole numbers, and all are above 0");
  }
  return { ...values, chosen, kinds, levels, rounds, mib, measureMs: seconds * 1_000 };
}

/** Finds Debian's etcd. Installs it if it is missing and the option allows this. */
async function findEtcd(): Promise<string | undefined> {
  const found = await etcdVersion();
  if (found !== undefined || options.etcd === "if-present") return found;
  const packages = ETCD_PACKAGES.join(" ");
  say(`etcd is not installed: apt-get install ${packages}`);
  const { status } = spawnSync(
    "apt-get",
    ["install", "-y", "--no-install-recommends", ...ETCD_PACKAGES],
    {
      stdio: ["ignore", 2, 2],
      env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" },
    },
  );
  if (status === 0) return etcdVersion();
  console.error(
    `etcd could not be installed. As root: apt-get update && apt-get install ${packages}\n` +
      "Or measure without it: npm run bench:raft -- --etcd none",
  );
  return process.exit(1);
}

/** The comparison with etcd. */
async function compareWithEtcd(directory: string, version: string | undefined) {
  const { rounds, measureMs, kinds, levels, quick, json } = options;
  const systems = version === undefined ? (["waggle"] as const) : (["waggle", "etcd"] as const);
  const found = await measureThroughput({
    directory,
    rounds,
    measureMs,
    kinds,
    levels,
    systems,
    onProgress: say,
  });
  const comparisons = compare(found);
  const isAsked = version !== undefined && !quick && kinds.includes("write");
  const etcdSays = isAsked ? await checkPerf(directory) : undefined;
  if (!json) {
    console.log(`etcd ${version ?? "not measured"}; Node ${process.version}; values of 256 bytes`);
    for (const kind of kinds) console.log(["", ...tableOf(kind, comparisons)].join("\n"));
    if (etcdSays !== undefined) console.log(`\netcdctl check perf --load=l says:\n${etcdSays}`);
  }
  return { etcd: version, comparisons, etcdSays };
}

async function catchUp(directory: string): Promise<CatchUp> {
  const { mib, measureMs: windowMs, json } = options;
  const found = await measureCatchUp({ directory, mib, windowMs, onProgress: say });
  if (json) return found;
  const seconds = (found.tookMs / 1_000).toFixed(1);
  console.log(`\na fresh member votes after ${seconds} s, with ${mib} MiB of state; 64 writers`);
  console.log(`  before     ${describe(found.before)}`);
  console.log(`  meanwhile  ${describe(found.during)} (the worst ${windowMs / 1_000} s)`);
  console.log(`  after      ${describe(found.after)}`);
  return found;
}

/** The store alone, compared with a loop in C: a benchmark of its package. */
function store(): unknown {
  const program = new URL("../packages/raft-storage/benchmarks/bench.ts", import.meta.url).pathname;
  const args = ["--conditions=@waggle/source", program, "--directory", options.directory];
  if (options.json) args.push("--json");
  const { stdout, status } = spawnSync(process.execPath, args, {
    stdio: ["ignore", options.json ? "pipe" : 1, 2],
    encoding: "utf8",
  });
  if (status !== 0) process.exitCode = 1;
  return options.json ? (JSON.parse(stdout) as unknown) : undefined;
}

const options = parseOrExit(usage, parse);
const say = (line: string): void => {
  console.error(line);
};
const isCompared = options.kinds.length > 0 && options.etcd !== "none";
const version = isCompared ? await findEtcd() : undefined;
await using opened = new AsyncDisposableStack();
const directory = await temporaryFolder(opened, options.directory);
const { chosen, kinds } = options;
const throughput = kinds.length > 0 ? await compareWithEtcd(directory, version) : undefined;
const joined = chosen.includes("catch-up") ? await catchUp(directory) : undefined;
const alone = chosen.includes("store") ? store() : undefined;
if (options.json) {
  console.log(JSON.stringify({ ...throughput, catchUp: joined, store: alone }, null, 2));
}
