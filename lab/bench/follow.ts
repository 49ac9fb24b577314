import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import {
  BASELINE,
  buildBaseline,
  processSpec,
  startSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { buildNode } from "./built-node.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";

const WORKERS = 4;
/** How long one worker is frozen, from before the command starts. */
const FROZEN_MS = 9_000;
/** After this time without a new line, the others count as missing. */
const SILENCE_MS = 20_000;

/** Follows the logs of many processes while one of their nodes is frozen at first. */
export async function measureFollow({ replicas, isQuick, say }: PartOptions): Promise<Report> {
  const count = replicas ?? (isQuick ? 20 : 1_000);
  const programs = new Map([["this release", buildNode()]]);
  if (!isQuick) programs.set(BASELINE.release, await buildBaseline());
  const results = [];
  for (const [release, program] of programs) {
    say(`${release}: starting ${count} processes on ${WORKERS} workers`);
    results.push({ release, ...(await follow(program, count)) });
  }
  const rows = results.map(({ release, tasks, firstMs, lastMs, repeated, warnings }) => {
    const times = tasks === 0 ? "" : `, from ${seconds(firstMs)} to ${seconds(lastMs)}`;
    return textRow(
      `service logs --follow, ${release}`,
      `${tasks} of ${count} tasks${times}; ${repeated} repeated lines, ${warnings} warnings`,
    );
  });
  return { rows, json: { follow: results } };
}

async function follow(file: string, replicas: number) {
  const program = [process.execPath, file];
  const flags = ["--engine=none"];
  await using swarm = await startSwarm({
    managers: 1,
    workers: WORKERS,
    logLevel: "warn",
    program,
    flags,
  });
  const { client, socketPath } = swarm.managers[0]!;
  const args = ["sh", "-c", "echo hello; exec sleep 9999"];
  await client.services.create(
    processSpec("many", args, { replicas, constraint: ["node.role==worker"] }),
  );
  const isRunning = async () => {
    await sleep(2_000);
    const running = (await client.tasks.list()).filter(({ Status }) => Status.State === "running");
    return running.length >= replicas || undefined;
  };
  await waitUntil("the replicas", isRunning, { timeoutMs: 180_000 });

  const frozen = swarm.workers[0]!.pid!;
  process.kill(frozen, "SIGSTOP");
  const startMs = performance.now();
  const line = [file, "service", "logs", "--follow", `--socket=${socketPath}`, "many"];
  const command = spawn(process.execPath, line, { stdio: ["ignore", "pipe", "pipe"] });
  const closed = once(command, "close");
  const arrivals = new Map<string, number>();
  const counts = { repeated: 0, warnings: 0 };
  createInterface({ input: command.stdout }).on("line", (text) => {
    if (arrivals.has(text)) counts.repeated += 1;
    else arrivals.set(text, performance.now() - startMs);
  });
  createInterface({ input: command.stderr }).on("line", () => (counts.warnings += 1));
  await sleep(FROZEN_MS);
  process.kill(frozen, "SIGCONT");
  const silentMs = () => performance.now() - startMs - Math.max(FROZEN_MS, ...arrivals.values());
  while (arrivals.size < replicas && silentMs() < SILENCE_MS) await sleep(100);
  const timesMs = [...arrivals.values()];
  const result = {
    ...counts,
    tasks: arrivals.size,
    firstMs: timesMs[0] ?? NaN,
    lastMs: timesMs.at(-1) ?? NaN,
  };
  command.kill();
  await closed;
  return result;
}
