import { WAGGLE } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { DOCKER_SWARM } from "../support/docker-swarm.ts";
import type { PartOptions, Report } from "./figures.ts";
import { measureScale } from "./scale.ts";
import { startContainerSwarm } from "./swarms.ts";
import { measureTraffic } from "./throughput.ts";

export function missingForContainers(): string | undefined {
  return missingForHosts({ engines: true, programs: { iperf3: "iperf3" } });
}

/** Measures containers on two hosts with Waggle, and on two others with Docker Swarm. */
export async function measureContainers(options: PartOptions): Promise<Report> {
  options.say("starting two hosts with Waggle, and two with Docker Swarm");
  await using ours = new AsyncDisposableStack();
  await using theirs = new AsyncDisposableStack();
  const waggle = await startContainerSwarm(WAGGLE, ours);
  const dockerSwarm = await startContainerSwarm(DOCKER_SWARM, theirs);
  const scale = await measureScale([waggle, dockerSwarm], options);
  await theirs.disposeAsync();
  const traffic = await measureTraffic(waggle, options);
  return { rows: [...scale.rows, ...traffic.rows], json: { ...scale.json, ...traffic.json } };
}
