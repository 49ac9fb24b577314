// A process that manages the networks of the host on which it runs, as its parent says.
import { monitorEventLoopDelay } from "node:perf_hooks";
import { createHostNetwork } from "../../src/index.ts";
import type { HostNetwork, MemberNamespace, NetworkChange, NetworkState } from "../../src/index.ts";
import { COMPARISON_INTERVAL_MS } from "../../src/limits.ts";
import { createHostSystem } from "../../src/system.ts";
import { answerCalls, programArgv } from "./remote-calls.ts";

const pauses = monitorEventLoopDelay({ resolution: 1 });
pauses.enable();
const messages: string[] = [];
let network: HostNetwork;
let runComparison: () => void = () => undefined;
const timers = new Set<() => void>();
const system = createHostSystem();
let broken: string | undefined;
const programs: string[] = [];
/** A host with tables of iptables-legacy never skips a comparison. */
let hasLegacyTables = true;

answerCalls({
  start: async (underlayAddress: string, resolvers: string[], namesFile?: string) => {
    network = await createHostNetwork({
      underlayAddress,
      resolvers,
      ...(typeof namesFile === "string" && {
        standIn: { file: namesFile, command: programArgv("stand-in-process.ts") },
      }),
      system: {
        ...system,
        readSetting: (path) =>
          hasLegacyTables && path.endsWith("ip_tables_names")
            ? Promise.resolve("filter")
            : system.readSetting(path),
        run: (program, ...rest) => {
          programs.push(program);
          return program === broken
            ? Promise.resolve({ exitCode: 1, output: "", errors: "it is broken" })
            : system.run(program, ...rest);
        },
      },
      clock: {
        // Only `compare` and `runTimers` repair, so that tests can look at the damage before.
        setTimer: (delayMs, run) => {
          if (delayMs === COMPARISON_INTERVAL_MS) runComparison = run;
          else timers.add(run);
          return () => void timers.delete(run);
        },
      },
      logger: {
        info: (message) => void messages.push(message),
        warn: (message, fields) =>
          void messages.push(`${message} ${JSON.stringify(fields ?? {})}`.replace(/ \{\}$/, "")),
      },
    });
    return network.capabilities;
  },
  capabilities: () => network.capabilities,
  apply: (change: NetworkChange) => network.apply(change),
  replaceAll: (state: NetworkState) => network.replaceAll(state),
  bridgeOf: (networkId: string) => network.bridgeOf(networkId),
  containerStarted: (networkId: string) => network.containerStarted(networkId),
  redirectInside: (member: MemberNamespace, target: string) =>
    network.redirectInside?.(member, target),
  pinMember: (member: MemberNamespace) => network.pinMember?.(member),
  probeEncryption: () => network.probeEncryption(),
  hostLost: (host: string) => network.hostLost(host),
  hostReturned: (host: string) => network.hostReturned(host),
  problems: () => network.problems.map(({ message }) => message),
  obstacles: () => network.obstacles,
  /** Makes all later calls of this program fail, or none. */
  breakProgram: (program?: string) => void (broken = program),
  /** Runs the timers for retries and repairs. Returns whether there were any. */
  runTimers: async () => {
    const due = [...timers];
    timers.clear();
    for (const run of due) run();
    await network.apply({});
    return due.length > 0;
  },
  /** The programs that were run since the last call. */
  takePrograms: () => programs.splice(0),
  /** What was logged since the last call. */
  takeMessages: () => messages.splice(0),
  /** Lets `compare` skip the comparison if nothing has changed. */
  allowSkips: () => void (hasLegacyTables = false),
  /** As if a minute had passed; resolves when what follows from it is done. */
  compare: async () => {
    runComparison();
    await network.apply({});
  },
  /** Longest time in ms for which this process stood still since the last call. */
  longestPause: () => {
    const pauseMs = pauses.max / 1e6;
    pauses.reset();
    return pauseMs;
  },
  close: (keep: boolean) => network.close({ keep }),
});
