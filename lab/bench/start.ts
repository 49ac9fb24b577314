import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type PartOptions, type Report, row } from "./figures.ts";

const app = resolve(import.meta.dirname, "../../apps/swarm-node");
const program = join(app, "bin/swarm-node.cjs");
/** The Node that runs npm, and so an installed `swarm-node`. */
const node = process.env["npm_node_execpath"] ?? process.execPath;
/** Time for which the worker rests before its memory is measured. */
const REST_MS = 20_000;

/** Measures the built `swarm-node`: its start, a client command, and the memory of a worker. */
export async function measureStart({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  run(join(app, "bundler/bundle.mjs"));
  say(`starting nodes on Node ${run("--version").trim()}`);
  const directory = await mkdtemp(join(tmpdir(), "waggle-bench-"));
  const dataOf = (number: number): string => `--data-dir=${join(directory, String(number))}`;
  const children: ChildProcess[] = [];
  const ends: Promise<unknown>[] = [];
  /** Resolves when the process prints its first line. */
  const start = async (...args: string[]): Promise<ChildProcess> => {
    const child = spawn(node, args, { stdio: ["pipe", "pipe", "inherit"] });
    const end = once(child, "exit");
    children.push(child);
    ends.push(end);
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
  try {
    const readyMs = await timesOf(rounds, (round) =>
      start(program, "run", dataOf(round), ...flags),
    );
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
  } finally {
    for (const child of children) child.kill();
    await Promise.all(ends);
    await rm(directory, { recursive: true, force: true });
  }
}

function run(...args: string[]): string {
  return execFileSync(node, args, { encoding: "utf8" });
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
