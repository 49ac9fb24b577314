/**
 * Runs many whole nodes in this process, until its input ends. Prints a line when all have started,
 * a `CrowdReport` for each line of input, and warnings to stderr. Node number `n` has the folder
 * `n` and the name `NAME-n`.
 *
 *   nodes.ts FOLDER NAME CROWD_NUMBER COUNT [COMPUTING]
 *
 * With `COMPUTING`, the nodes have overlay networks, and so many of them compute kernel rules.
 */
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { createInterface } from "node:readline";
import { startNode, systemPlatform } from "@waggle/node";
import { addressOf, METRICS_PORT } from "./addresses.ts";
import { dryPlatform } from "./dry-platform.ts";
import { shareMembers } from "./share-members.ts";
import { takingTurns } from "./turns.ts";

export interface CrowdReport {
  /** Since a node last worked on its networks. */
  readonly quietMs: number;
  /** The longest stall of the event loop since the last `reset`. */
  readonly stallMs: number;
}

const [folder = "", name = "", crowd, count, computing] = process.argv.slice(2);
const usesOverlay = computing !== undefined;
if (usesOverlay) shareMembers();
const stalls = monitorEventLoopDelay({ resolution: 100 });
let workedAtMs = 0;
createInterface({ input: process.stdin })
  .on("line", (line) => {
    const quietMs = performance.now() - workedAtMs;
    console.log(JSON.stringify({ quietMs, stallMs: stalls.max / 1e6 } satisfies CrowdReport));
    if (line === "reset") stalls.reset();
  })
  .on("close", () => process.exit());

const warnings = new Map<string, number>();
/** All nodes tend to have the same warning, so only the 1st, 10th, 100th and so on are printed. */
function warnOf(hostname: string) {
  return (message: string, fields = {}): void => {
    const times = (warnings.get(message) ?? 0) + 1;
    warnings.set(message, times);
    if (!Number.isInteger(Math.log10(times))) return;
    console.error(new Date().toISOString(), hostname, `${times}×`, message, JSON.stringify(fields));
  };
}

const ignore = (): void => undefined;
const onWork = (): void => void (workedAtMs = performance.now());
for (let number = 0; number < Number(count); number += 1) {
  const [hostname, address] = [`${name}-${number}`, addressOf(Number(crowd), number)];
  const warn = warnOf(hostname);
  const computesRules = number < Number(computing);
  const platform = usesOverlay
    ? takingTurns(dryPlatform({ number, hostname, address, computesRules, onWork }), computesRules)
    : systemPlatform;
  const addresses = () => [{ interfaceName: "eth0", address }];
  await startNode({
    ...{ hostname, usesOverlay, labels: { crowd: "true" } },
    dataDirectory: join(folder, String(number)),
    listenAddress: `${address}:2377`,
    metricsAddress: `${address}:${METRICS_PORT}`,
    platform: { ...platform, network: { ...platform.network, addresses } },
    logger: { debug: ignore, info: ignore, warn, error: warn },
  });
}
stalls.enable();
console.log("started");
