import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BASELINE, buildBaseline, installProgram } from "@waggle/local-swarm/testing";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report, textRow } from "./figures.ts";

/** Time for which the worker rests before its memory is measured. */
const REST_MS = 20_000;
const FLAGS = [
  "--listen-addr=127.0.0.1:0",
  "--engine=none",
  "--log-level=error",
  "--exit-with-stdin",
];

/** A build of the program, and the folder for the data directories of its nodes. */
interface Build {
  readonly program: string;
  readonly folder: string;
}

/**
 * Measures the built `swarm-node`: its start, a client command, and the memory of a worker. It
 * takes turns with the baseline.
 */
export async function measureStart({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const install = async (build: (folder: string) => Promise<string>): Promise<Build> => {
    const folder = await temporaryFolder(opened);
    await mkdir(join(folder, "program"));
    return { program: await build(join(folder, "program")), folder };
  };
  const builds = [await install(installProgram)];
  if (!isQuick) builds.push(await install(buildBaseline));
  say(`starting nodes on Node ${process.version}`);
  const startNode = (build: Build, name: string) =>
    start(opened, [build.program, "run", dataOf(build, name), ...FLAGS]);
  const timeStart = async (build: Build, name: string): Promise<number> => {
    const startedAtMs = performance.now();
    const node = await startNode(build, name);
    const ms = performance.now() - startedAtMs;
    await stop(node);
    return ms;
  };
  /** The median of each build. */
  const inTurns = async (
    count: number,
    measure: (build: Build, round: number) => Promise<number> | number,
  ) => {
    const timesMs = builds.map((): number[] => []);
    for (let round = 0; round < count; round++) {
      for (const [at, build] of builds.entries()) timesMs[at]!.push(await measure(build, round));
    }
    return timesMs.map(median);
  };

  const firstMs = await inTurns(1, (build) => timeStart(build, "first"));
  const readyMs = await inTurns(rounds, (build, round) => timeStart(build, String(round)));
  for (const build of builds) {
    const node = await startNode(build, "manager");
    run(build, "manager", "init");
    await stop(node);
  }
  const managerMs = await inTurns(rounds, (build) => timeStart(build, "manager"));
  const workers = [];
  for (const build of builds) {
    await startNode(build, "leader");
    const [, options = ""] = /join (--token .*)/.exec(run(build, "leader", "init")) ?? [];
    workers.push(await startNode(build, "worker"));
    run(build, "worker", "join", ...options.split(" "));
  }
  const commandMs = await inTurns(rounds, (build) => {
    const startedAtMs = performance.now();
    run(build, "leader", "service", "ls");
    return performance.now() - startedAtMs;
  });
  const bare = await start(opened, ["-e", "console.log(); process.stdin.resume()"]);
  if (!isQuick) await sleep(REST_MS);
  const [workerMb, nodeMb] = [workers.map(megabytesOf), megabytesOf(bare)];
  return {
    rows: [
      compare("swarm-node run → ready", readyMs, "ms"),
      compare("the same, the first time after installing", firstMs, "ms"),
      compare("the same, a manager that restarts", managerMs, "ms"),
      compare("swarm-node service ls", commandMs, "ms"),
      `${compare("memory of a worker at rest", workerMb, "MB")}; Node alone ${nodeMb} MB`,
    ],
    json: { start: { readyMs, firstMs, managerMs, commandMs, workerMb, nodeMb } },
  };
}

function compare(name: string, [present = NaN, earlier]: readonly number[], unit: string): string {
  const own = `${present.toFixed()} ${unit}`;
  if (earlier === undefined) return textRow(name, own);
  const ratio = (present / earlier).toFixed(2);
  return textRow(name, `${own}, ${BASELINE.release} ${earlier.toFixed()} ${unit}, ratio ${ratio}`);
}

/** Resolves when the process prints its first line. */
async function start(opened: AsyncDisposableStack, args: readonly string[]): Promise<ChildProcess> {
  const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
  opened.defer(() => stop(child));
  await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  if (child.exitCode !== null) throw new Error(`node ${args.join(" ")} did not start`);
  return child;
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.kill()) await once(child, "exit");
}

function dataOf({ folder }: Build, node: string): string {
  return `--data-dir=${join(folder, node)}`;
}

function run(build: Build, node: string, ...args: string[]): string {
  const line = [build.program, ...args, dataOf(build, node)];
  return execFileSync(process.execPath, line, { encoding: "utf8" });
}

/** Resident memory. */
function megabytesOf({ pid }: ChildProcess): number {
  const kibibytes = execFileSync("ps", ["-o", "rss=", "-p", String(pid)], { encoding: "utf8" });
  return Math.round((Number(kibibytes) * 1024) / 1e6);
}
