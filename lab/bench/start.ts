import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { buildNode } from "./built-node.ts";
import { type PartOptions, type Report, row } from "./figures.ts";

/** Time for which the worker rests before its memory is measured. */
const REST_MS = 20_000;

/** Measures the built `swarm-node`: its start, a client command, and the memory of a worker. */
export async function measureStart({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  const program = buildNode();
  say(`starting nodes on Node ${run("--version").trim()}`);
  await using opened = new AsyncDisposableStack();
  const directory = await temporaryFolder(opened);
  const dataOf = (number: number): string => `--data-dir=${join(directory, String(number))}`;
  /** Resolves when the process prints its first line. */
  const start = async (...args: string[]): Promise<ChildProcess> => {
    const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
    const end = once(child, "exit");
    opened.defer(async () => {
      child.kill();
      await end;
    });
    await Promise.race([once(child.stdout, "data"), end]);
    if (child.exitCode !== null) throw new Error(`node ${args.join(" ")} did not start`);
    return child;
  };
  const flags = [
    "--listen-addr=127.0.0.1:0",
    "--engine=none",
    "--log-level=error",
    "--exit-with-stdin",
  ];
  const readyMs = await timesOf(rounds, (round) => start(program, "run", dataOf(round), ...flags));
  const [, joinOptions = ""] = /join (--token .*)/.exec(run(program, "init", dataOf(0))) ?? [];
  const commandMs = await timesOf(rounds, () => run(program, "service", "ls", dataOf(0)));
  const worker = await start(program, "run", dataOf(rounds), ...flags);
  run(program, "join", dataOf(rounds), ...joinOptions.split(" "));
  const bare = await start("-e", "console.log(); process.stdin.resume()");
  if (!isQuick) await sleep(REST_MS);
  const [workerMb, nodeMb] = [megabytesOf(worker), megabytesOf(bare)];
  return {
    rows: [
      row("swarm-node run → ready", readyMs),
      row("swarm-node service ls", commandMs),
      `${"memory of a worker at rest:".padEnd(44)} ${workerMb} MB, Node alone ${nodeMb} MB`,
    ],
    json: { start: { readyMs, commandMs, workerMb, nodeMb } },
  };
}

function run(...args: string[]): string {
  return execFileSync(process.execPath, args, { encoding: "utf8" });
}

async function timesOf(rounds: number, work: (round: number) => unknown): Promise<number[]> {
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const startedAtMs = performance.now();
    await work(round);
    timesMs.push(performance.now() - startedAtMs);
  }
  return timesMs;
}

/** Resident memory. */
function megabytesOf({ pid }: ChildProcess): number {
  const kibibytes = execFileSync("ps", ["-o", "rss=", "-p", String(pid)], { encoding: "utf8" });
  return Math.round((Number(kibibytes) * 1024) / 1e6);
}
