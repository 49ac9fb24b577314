import { join } from "node:path";
import { createHosts } from "@waggle/test-hosts";
import { median, type PartOptions, type Report, textRow } from "../figures.ts";

const PROGRAM = join(import.meta.dirname, "replaced-task-host.ts");
const REPLICAS = [10, 1_000];
const KINDS = { unused: "task replaced", used: "task with connections replaced" };

/**
 * Measures the CPU time that a host and its programs take when one task of a service is replaced on
 * another host. The service has two networks, a published port, and one replica on each host.
 */
export async function measureReplacedTask({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using hosts = await createHosts({ count: 1, engines: false });
  const host = hosts.get("h1");
  const node = [process.execPath, "--conditions=@waggle/source"];
  const rows: string[] = [];
  const replacedTask: Record<string, number[]> = {};
  for (const [kind, what] of Object.entries(KINDS)) {
    const figures: string[] = [];
    for (const replicas of REPLICAS) {
      say(`measuring the CPU time for a ${what}, with ${replicas} replicas`);
      const args = [host.address, host.directory, String(replicas), isQuick ? "5" : "100", kind];
      const timesMs: number[] = [];
      for (let round = 0; round < rounds; round++) {
        timesMs.push(Number(await host.run([...node, PROGRAM, ...args])));
      }
      replacedTask[`${kind}, ${replicas} replicas`] = timesMs;
      figures.push(`${median(timesMs).toFixed(1)} ms with ${replicas} replicas`);
    }
    rows.push(textRow(`${what}, CPU`, figures.join(", ")));
  }
  return { rows, json: { replacedTask } };
}
