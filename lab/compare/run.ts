import { WAGGLE } from "@waggle/local-swarm/testing";
import { DOCKER_SWARM } from "../support/docker-swarm.ts";
import { compare, type Difference } from "./facts.ts";
import type { Comparison } from "./list.ts";
import { scenarios } from "./scenarios.ts";
import { openSide } from "./sides.ts";

/**
 * Runs the scenarios with these names on Docker Swarm and on Waggle, and prints a line for each.
 */
export async function compareWithSwarm(names: readonly string[]): Promise<Comparison> {
  await using opened = new AsyncDisposableStack();
  // One after the other, so that a failure leaves no start in progress.
  const docker = await openSide(DOCKER_SWARM, opened);
  const waggle = await openSide(WAGGLE, opened);
  const { Version } = await docker.must<{ Version: string }>("GET /version");
  console.log(`Docker Engine ${Version}`);

  const differences: Difference[] = [];
  let hasFailed = false;
  for (const [name, scenario] of Object.entries(scenarios)) {
    if (!names.includes(name)) continue;
    const startedAt = performance.now();
    const results = await Promise.allSettled([scenario(docker), scenario(waggle)]);
    for (const [at, result] of results.entries()) {
      if (result.status === "fulfilled") continue;
      console.error(`${name} failed on ${at === 0 ? "Docker Swarm" : "Waggle"}:`, result.reason);
      hasFailed = true;
    }
    if (results.every(({ status }) => status === "fulfilled")) {
      const found = compare(docker.facts, waggle.facts);
      differences.push(...found.map((one) => ({ ...one, path: `${name}/${one.path}` })));
    }
    const seconds = Math.round((performance.now() - startedAt) / 1000);
    console.log(`${name}: ${docker.facts.size} values in ${seconds} s`);
    for (const { facts } of [docker, waggle]) facts.clear();
  }
  return { page: "DIFFERENCES.md", engine: parseInt(Version), differences, hasFailed };
}
