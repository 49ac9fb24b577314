import {
  createHostNetwork,
  type HostNetwork,
  type HostNetworkClock,
  type HostSystem,
} from "@waggle/host-network";
import { type Platform, systemPlatform } from "@waggle/node";
import type { Relay } from "@waggle/relay";
import { createRandom } from "@waggle/simkit";
import { RELAY_PORT } from "../../../packages/node/src/task-networks/limits.ts";
import { idleRelay } from "../../../packages/node/src/testing/host-network.ts";
import { SimulatedTasks } from "../../../packages/node/src/testing/tasks.ts";
import { NO_DISK } from "../fleet-agent.ts";
import { writingInTurns } from "./turns.ts";

/** Timers of host networks from this length on only compare with the kernel, or retry a port. */
const REPAIR_TIMER_MS_MIN = 5_000;

export interface DryOptions {
  /** Unique in the process. */
  readonly number: number;
  readonly hostname: string;
  readonly address: string;
  /** If false, the node discards the members and services before it computes kernel rules. */
  readonly computesRules: boolean;
  /** Called for each change of the networks, and each batch of commands for the kernel. */
  readonly onWork: () => void;
}

/**
 * The platform of a node that computes its kernel rules and its relay's configuration, and discards
 * both. Its tasks join and leave their networks, but run no program.
 */
export function dryPlatform(options: DryOptions): Platform {
  const { number, hostname } = options;
  const tasks = new SimulatedTasks({
    ...{ hostname, random: createRandom(number), setTimer },
    ...{ isTroubled: () => false, onProgram: ignore },
  });
  const call = <T>(work: () => T): Promise<T> => Promise.resolve().then(work);
  // Thousands of copies of the networks would fill the memory, and keep the managers' disk busy.
  const files = writingInTurns(NO_DISK);
  return {
    ...systemPlatform,
    disk: { ...systemPlatform.disk, records: files, memory: files },
    executors: {
      create: (_context, { networks }) => tasks.executors({ networks, call }),
      removeContainers: done,
    },
    hostNetwork: {
      open: ({ standIn: _noProcess, ...others }) =>
        createHostNetwork({
          ...others,
          // The name of the table is a lock in the shared network namespace.
          table: `node${number}`,
          system: drySystem(options),
          clock: clockWithoutRepairs,
        }).then((host) => (options.computesRules ? host : withoutMembers(host, options))),
      routes: () => ({}),
      startNameStandIn: ignore,
      openRelay: () => Promise.resolve(dryRelay),
      claimPorts: () => systemPlatform.hostNetwork.claimPorts(),
    },
  };
}

/** Passes on only the networks, which tasks need to start. */
function withoutMembers(host: HostNetwork, { onWork }: DryOptions): HostNetwork {
  const [apply, replaceAll] = [host.apply.bind(host), host.replaceAll.bind(host)];
  host.apply = async ({ networks: { put = [], remove = [] } = {} }) => {
    onWork();
    if (put.length + remove.length > 0) await apply({ networks: { put, remove } });
  };
  host.replaceAll = ({ networks }) => replaceAll({ networks, members: [], services: [] });
  host.hostLost = host.hostReturned = done;
  return host;
}

/**
 * A host whose programs accept every command, and whose kernel stays empty. They answer within the
 * same turn of the event loop, because the next turn waits for the whole crowd.
 */
function drySystem({ address, onWork }: DryOptions): HostSystem {
  const outputOf = (command: string): string => {
    if (command === "ip -j addr show") {
      return JSON.stringify([{ ifname: "eth0", mtu: 1_500, addr_info: [{ local: address }] }]);
    }
    return command.startsWith("nft -j list") ? '{"nftables":[]}' : "";
  };
  return {
    run: (program, args) => {
      const output = outputOf([program, ...args].join(" "));
      return Promise.resolve({ exitCode: 0, output, errors: "" });
    },
    start: (program, _args, { onOutput }) => {
      let lines = 0;
      const write = (text: string): void => {
        onWork();
        for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) lines += 1;
        // The last command of each batch asks for this output.
        const end =
          program === "nft"
            ? "payload expression, \n"
            : `end-of-lines\nCommand failed -:${lines}\n`;
        queueMicrotask(() => onOutput(end));
      };
      return { write, close: ignore };
    },
    readSetting: () => Promise.resolve("1"),
    writeSetting: done,
  };
}

/** A comparison with the empty kernel would write all rules again. */
const clockWithoutRepairs: HostNetworkClock = {
  setTimer: (delayMs, run) => (delayMs < REPAIR_TIMER_MS_MIN ? setTimer(delayMs, run) : ignore),
};

const dryRelay: Relay = {
  ...idleRelay,
  peerPort: RELAY_PORT,
  apply: done,
  replaceAll: done,
  close: done,
};

function setTimer(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

function ignore(): void {
  // Nothing is applied here.
}

function done(): Promise<void> {
  return Promise.resolve();
}
