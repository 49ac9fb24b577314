// What one TCP stream between two nodes costs. The booted machines use this too.
import { join } from "node:path";
import type { ServiceJson } from "@waggle/client";
import { median, textRow } from "../figures.ts";

const STREAM_SECONDS = "4";

/** A swarm of two nodes, whose machines have `iperf3`. */
export interface Pair {
  /** The host name of the node that receives the stream. */
  readonly receiver: string;
  /** Runs `swarm-node` with these variables and arguments, and resolves to its output. */
  readonly cli: (env: readonly string[], args: readonly string[]) => Promise<string>;
  readonly onSender: (argv: readonly string[]) => Promise<string>;
  /**
   * Resolves to a function that returns the CPU time of both machines since this call. It gets that
   * of the client, which has ended by then. Both are in seconds.
   */
  readonly watchCpu: () => Promise<(ofClient: number) => Promise<number>>;
}

export interface StreamCost {
  readonly megabitsPerSecond: number;
  /** Of both machines together. */
  readonly cpuNanosecondsPerByte: number;
}

/** The used parts of the output of `iperf3 --json`. */
interface IperfResult {
  readonly sum_received: Record<"bytes" | "seconds" | "bits_per_second", number>;
  readonly cpu_utilization_percent: { readonly host_total: number };
}

/** Deploys a server in a network of this kind, and resolves to its address. */
export async function deployServer(pair: Pair, kind: "plain" | "encrypted"): Promise<string> {
  const { cli, receiver } = pair;
  await cli([], ["update", kind === "plain" ? "--no-encrypt-networks" : "--encrypt-networks"]);
  const file = join(import.meta.dirname, "compose.yaml");
  await cli([`RECEIVER=${receiver}`], ["deploy", "--yes", "-f", file, "-p", kind]);
  const json = await cli([], ["service", "inspect", `${kind}_server`]);
  const [service] = [JSON.parse(json) as ServiceJson | ServiceJson[]].flat();
  const address = service?.Endpoint.VirtualIPs?.[0]?.Addr.split("/")[0];
  if (address === undefined) throw new Error(`the server has no address: ${json}`);
  return address;
}

/** Resolves to the medians of several streams. */
export async function measureStream(
  { onSender, watchCpu }: Pair,
  address: string,
  rounds: number,
): Promise<StreamCost> {
  const [rates, costs]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    const readCpu = await watchCpu();
    const output = await onSender(["iperf3", "--json", "-t", STREAM_SECONDS, "-c", address]);
    const { sum_received: sum, cpu_utilization_percent: cpu } = (
      JSON.parse(output) as { end: IperfResult }
    ).end;
    rates.push(sum.bits_per_second / 1e6);
    costs.push(((await readCpu((sum.seconds * cpu.host_total) / 100)) * 1e9) / sum.bytes);
  }
  return { megabitsPerSecond: median(rates), cpuNanosecondsPerByte: median(costs) };
}

export function describeStream(what: string, cost: StreamCost): string {
  const [rate, cpu] = [cost.megabitsPerSecond.toFixed(0), cost.cpuNanosecondsPerByte.toFixed(1)];
  return textRow(what, `${rate} Mbit/s, ${cpu} ns of CPU time per byte`);
}
