import { macOf } from "@waggle/swarm-state/internal";
import { listAt, numberAt } from "../../base/json.ts";
import { textOf } from "../../errors.ts";
import { ENGINE_RESOLVER } from "../../execution/resolver-file.ts";
import { runProgram } from "../../system/run-program.ts";
import { pathOf } from "../engine/containers.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { ownServersOf } from "./container-dns.ts";
import type { ContainerEndpoint, PlainContainer } from "./list-attached.ts";
import type { AttachmentOptions } from "./types.ts";

/** Time for a program that changes the network inside of an attached container. */
const CONTAINER_NETWORK_COMMAND_MS = 30_000;

const TABLE = "ip waggle_names";

type Host = Pick<AttachmentOptions, "gatewayOf" | "started" | "useResolvers">;

interface Connections {
  readonly endpoints: readonly ContainerEndpoint[];
  /** This node's addresses in the networks of the endpoints. */
  readonly gateways: readonly string[];
  /** Whether the container had no endpoints before. */
  readonly isFirst: boolean;
  readonly hasLocalNames: boolean;
}

/**
 * Configures, inside running containers, what `docker network connect` cannot: the DNS server, and
 * on some Engines the MAC address. This must be repeated after each container start.
 */
export class ContainerSetup {
  readonly #deps: Pick<DockerDependencies, "engine">;
  readonly #host: Host;
  /** What each container was last set up for, by container id. */
  #done = new Map<string, string>();

  constructor(deps: Pick<DockerDependencies, "engine">, host: Host) {
    this.#deps = deps;
    this.#host = host;
  }

  /**
   * Sets up the containers whose endpoints have changed. Returns what failed; the next call tries
   * that again.
   */
  async update(containers: readonly PlainContainer[]): Promise<readonly string[]> {
    const failures: string[] = [];
    const before = this.#done;
    this.#done = new Map();
    for (const container of containers) {
      const endpoints = container.endpoints.filter(
        ({ id, address }) => id !== "" && address !== "",
      );
      const gateways = endpoints.flatMap(({ networkId }) => this.#host.gatewayOf(networkId) ?? []);
      const { hasLocalNames } = container;
      const ids = endpoints.map(({ id }) => id);
      const key = ids.length === 0 ? "" : [...ids, ...gateways, hasLocalNames].join();
      if (key !== "") this.#done.set(container.id, key);
      if (container.isStopped || key === (before.get(container.id) ?? "")) continue;
      const isFirst = !before.has(container.id);
      const connections = { endpoints, gateways, isFirst, hasLocalNames };
      await this.#setUp(container.id, connections).catch((error: unknown) => {
        this.#done.set(container.id, "failed");
        failures.push(`${container.name} may not reach the swarm's services: ${textOf(error)}`);
      });
    }
    return failures;
  }

  async #setUp(id: string, connections: Connections): Promise<void> {
    const { endpoints, gateways, isFirst, hasLocalNames } = connections;
    const details = await this.#deps.engine.call("GET", `${pathOf(id)}/json`);
    const pid = numberAt(details, "State", "Pid");
    if (pid === 0) return;
    const servers = ownServersOf(details, gateways);
    for (const endpoint of endpoints) await this.#host.useResolvers?.(endpoint, servers);
    for (const { address, mac } of endpoints) {
      if (mac !== macOf(address)) await setMac(pid, address);
    }
    const server = String(listAt(details, "HostConfig", "Dns")[0]);
    const target = gateways.includes(server) ? undefined : gateways[0];
    const own = endpoints[0]?.address ?? "";
    // Verify that the pid is the container's, so that the rules are not installed in another
    // network namespace.
    if (target !== undefined) await findDevice(pid, own);
    if (target !== undefined || !isFirst) {
      await setResolverSource(pid, target === undefined || hasLocalNames ? undefined : own);
      await runInside(pid, ["nft", redirection(target, hasLocalNames)]);
    }
    for (const { networkId } of endpoints) await this.#host.started(networkId);
  }
}

/**
 * Builds the nft commands that redirect the container's DNS queries to `server`, or remove the
 * redirection if it is `undefined`. The source address must be the container's own in that network,
 * because it decides which names are visible.
 *
 * With local names, only the queries that the Engine's resolver passes on are redirected. That
 * needs `--dns` since Engine 28, which asks the machine's own DNS servers from outside of the
 * container.
 */
function redirection(server: string | undefined, hasLocalNames: boolean): string {
  const removal = `add table ${TABLE}; delete table ${TABLE}`;
  if (server === undefined) return removal;
  const queries = "meta l4proto { tcp, udp } th dport 53";
  // The Engine's own rules for its resolver have the priority -100.
  const priority = hasLocalNames ? -90 : -110;
  return [
    removal,
    `add table ${TABLE}`,
    `add chain ${TABLE} output { type nat hook output priority ${priority}; }`,
    `add chain ${TABLE} postrouting { type nat hook postrouting priority 90; }`,
    ...(hasLocalNames
      ? []
      : [`add rule ${TABLE} output ip daddr ${ENGINE_RESOLVER} ${queries} dnat to ${server}`]),
    `add rule ${TABLE} output ip daddr != 127.0.0.0/8 ${queries} dnat to ${server}`,
    `add rule ${TABLE} postrouting ip daddr ${server} ${queries} masquerade`,
  ].join("; ");
}

/**
 * Sets or resets the source address of queries to the Engine's resolver. From 127.0.0.1, they could
 * not leave the container.
 */
async function setResolverSource(pid: number, address: string | undefined): Promise<void> {
  const change =
    address === undefined
      ? `flush ${ENGINE_RESOLVER}/32`
      : `replace local ${ENGINE_RESOLVER} dev lo src ${address}`;
  await runInside(pid, `ip route ${change} table local`.split(" "));
}

/** Sets the container's MAC address to the one that other nodes derive from its IP address. */
async function setMac(pid: number, address: string): Promise<void> {
  const device = await findDevice(pid, address);
  await runInside(pid, ["ip", "link", "set", "dev", device, "address", macOf(address)]);
}

/**
 * Finds the network interface with this address in a process's namespace.
 * @throws if there is none. If this node runs in a container, the pid may belong to another
 *   process.
 */
async function findDevice(pid: number, address: string): Promise<string> {
  const line = await runInside(pid, ["ip", "-o", "addr", "show", "to", address]);
  const [, device] = line.split(/\s+/);
  if (device === undefined) throw new Error(`process ${pid} does not have the address ${address}`);
  return device;
}

/** Runs a host program in the network namespace of a process. */
function runInside(pid: number, command: readonly string[]): Promise<string> {
  const args = [`--net=/proc/${pid}/ns/net`, ...command];
  return runProgram("nsenter", args, { timeoutMs: CONTAINER_NETWORK_COMMAND_MS });
}
