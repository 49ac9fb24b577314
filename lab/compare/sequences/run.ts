import { execFileSync } from "node:child_process";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "@waggle/node/internal";
import { findProgram } from "@waggle/test-hosts";
import { installNode } from "../../bench/built-node.ts";
import { watchInterrupts } from "../../support/interrupt.ts";
import { missingForCompose } from "../compose/sides.ts";
import { readList } from "../list.ts";
import { Sequence } from "./sequence.ts";
import { drawSteps, type Step } from "./steps.ts";
import { World } from "./world.ts";

/** The BuildKit of earlier Engines has no additional contexts. */
const FIRST_ENGINE_FOR_BUILDX = 23;

/** Why this machine cannot run sequences. */
export function missingForSequences(): string | undefined {
  const buildx = findProgram("docker-buildx");
  if (buildx !== undefined && execFileSync(buildx, ["version"]).includes("v0.0.0")) {
    return `Compose refuses ${buildx}, which reports no version. Put another docker-buildx first in the PATH, such as that of Debian unstable`;
  }
  return missingForCompose();
}

/**
 * Runs a sequence of `count` steps for each seed, `atOnce` of them side by side, and prints its
 * verdict. Returns whether all have passed.
 */
export async function compareSequences(
  seeds: readonly number[],
  count: number,
  atOnce: number,
): Promise<boolean> {
  const interrupted = await watchInterrupts();
  await using folder = await mkdtempDisposable(join(tmpdir(), "waggle-sequences-"));
  const program = await installNode(folder.path);
  const [version = ""] =
    /\d[^,]*/.exec(execFileSync(findProgram("dockerd")!, ["--version"], { encoding: "utf8" })) ??
    [];
  const hasBuildx =
    parseInt(version) >= FIRST_ENGINE_FOR_BUILDX && findProgram("docker-buildx") !== undefined;
  console.log(`Docker Engine ${version}, ${hasBuildx ? "with" : "without"} buildx`);
  const patterns = readList("COMPOSE-DIFFERENCES.md", parseInt(version));
  const waiting = [...seeds];
  const passed: Step[][] = [];

  /** Takes seeds until one fails, which may leave a command running or a node away. */
  const useWorld = async (): Promise<void> => {
    await using opened = new AsyncDisposableStack();
    const world = await World.open(opened, program);
    for (let seed = waiting.shift(); seed !== undefined; seed = waiting.shift()) {
      const startedAt = performance.now();
      const steps = drawSteps(seed, count, hasBuildx);
      const failure = await takeSteps(world, steps, patterns, interrupted);
      if (interrupted.aborted) return;
      if (failure !== undefined) {
        console.log(`Seed ${seed} failed:\n${failure}`);
        console.log(`Replay: npm run compare -- --sequences 1 --steps ${count} --seed ${seed}\n`);
        return;
      }
      passed.push(steps);
      console.log(`Seed ${seed} passed in ${Math.round((performance.now() - startedAt) / 1000)} s`);
    }
  };
  const lanes = Array.from({ length: Math.min(atOnce, seeds.length) }, async () => {
    while (waiting.length > 0 && !interrupted.aborted) await useWorld();
  });
  // The other lanes take the seeds of one whose hosts do not start.
  for (const lane of await Promise.allSettled(lanes)) {
    if (lane.status === "rejected") console.log(messageOf(lane.reason));
  }
  const kinds = [...Map.groupBy(passed.flat(), ({ kind }) => kind)].map(
    ([kind, { length }]) => `${kind} ${length}`,
  );
  console.log(
    `${passed.length} of ${seeds.length} sequences passed. Their steps: ${kinds.sort().join(", ")}`,
  );
  return passed.length === seeds.length;
}

/** Resolves to the steps up to one that fails, and its error. */
async function takeSteps(
  world: World,
  steps: readonly Step[],
  patterns: readonly string[],
  interrupted: AbortSignal,
): Promise<string | undefined> {
  await using opened = new AsyncDisposableStack();
  const taken: string[] = [];
  try {
    await world.reset();
    const sequence = await Sequence.begin(world, patterns, opened);
    for (const step of steps) {
      interrupted.throwIfAborted();
      taken.push(`  ${taken.length}. ${step.text}`);
      await sequence.take(step);
    }
    return undefined;
  } catch (error) {
    return [...taken, messageOf(error).trimEnd()].join("\n");
  }
}
