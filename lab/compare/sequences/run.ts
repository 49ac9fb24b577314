import { execFileSync } from "node:child_process";
import { messageOf } from "@waggle/node/internal";
import { findProgram } from "@waggle/test-hosts";
import { watchInterrupts } from "../../support/interrupt.ts";
import { missingForCompose } from "../compose/sides.ts";
import { Sequence } from "./sequence.ts";
import { drawSteps } from "./steps.ts";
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
 * Runs a sequence of `count` steps for each seed, and prints its verdict. Returns whether all have
 * passed.
 */
export async function compareSequences(seeds: readonly number[], count: number): Promise<boolean> {
  const interrupted = await watchInterrupts();
  await using opened = new AsyncDisposableStack();
  const world = await World.open(opened);
  const version = await world.manager.host.docker(["version", "--format={{.Server.Version}}"]);
  const hasBuildx =
    parseInt(version) >= FIRST_ENGINE_FOR_BUILDX && findProgram("docker-buildx") !== undefined;
  console.log(`Docker Engine ${version.trim()}, ${hasBuildx ? "with" : "without"} buildx`);
  let passed = 0;
  for (const seed of seeds) {
    const startedAt = performance.now();
    await world.reset();
    const sequence = new Sequence(world);
    const taken: string[] = [];
    try {
      for (const step of drawSteps(seed, count, hasBuildx)) {
        interrupted.throwIfAborted();
        taken.push(`  ${taken.length}. ${step.text}`);
        await sequence.take(step);
      }
      passed += 1;
      console.log(`Seed ${seed} passed in ${Math.round((performance.now() - startedAt) / 1000)} s`);
    } catch (error) {
      if (interrupted.aborted) break;
      console.log([`Seed ${seed} failed:`, ...taken, messageOf(error).trimEnd()].join("\n"));
      console.log(`Replay: npm run compare -- --sequences 1 --steps ${count} --seed ${seed}\n`);
    }
  }
  console.log(`${passed} of ${seeds.length} sequences passed`);
  return passed === seeds.length;
}
