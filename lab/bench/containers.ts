import { missingForHosts } from "@waggle/test-hosts";
import type { PartOptions, Report } from "./figures.ts";
import { measureScale } from "./scale.ts";
import { startDockerSwarm, startWaggle } from "./swarms.ts";
import { measureTraffic } from "./throughput.ts";

export function missingForContainers(): string | undefined {
  return missingForHosts({ engines: true, programs: { iperf3: "iperf3" } });
}

/** Measures containers on two hosts with Waggle, and on two others with Docker Swarm. */
export async function measureContainers(options: PartOptions): Promise<Report> {
  options.say("starting two hosts with Waggle, and two with Docker Swarm");
  const waggle = await startWaggle();
  try {
    const dockerSwarm = await startDockerSwarm();
    const scale = await measureScale([waggle, dockerSwarm], options).finally(() =>
      dockerSwarm.stop(),
    );
    const traffic = await measureTraffic(waggle, options);
    const reports = [scale, traffic];
    return {
      rows: reports.flatMap(({ rows }) => rows),
      json: Object.assign({}, ...reports.map(({ json }) => json)) as Report["json"],
    };
  } finally {
    await waggle.stop();
  }
}
