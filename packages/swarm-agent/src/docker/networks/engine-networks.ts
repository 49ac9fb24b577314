import { BlockList, isIPv6 } from "node:net";
import type { NodeCondition } from "@waggle/swarm-state";
import { oneAtATime } from "@waggle/swarm-state/internal";
import { at, entriesAt, listAt, textAt } from "../../base/json.ts";
import { ExecutorError } from "../../errors.ts";
import type { TaskNetwork } from "../../task-networks.ts";
import type { EngineClient } from "../engine/client.ts";
import { ignoring, listContainers } from "../engine/containers.ts";
import { EngineError, isRefusal } from "../engine/errors.ts";
import { NETWORK_LABEL, NODE_LABEL } from "../labels.ts";

/**
 * Name of a network in the Engine. It contains the id, because users may have local networks with
 * the same name.
 */
export function engineNetworkName(networkId: string): string {
  return `waggle-${networkId}`;
}

/** Creates the networks of tasks in the Engine, as normal bridge networks on existing bridges. */
export class EngineNetworks {
  readonly #engine: EngineClient;
  readonly #nodeId: string;
  readonly #usesNftables: () => Promise<boolean>;
  /** Tasks by network name. The Engine knows only tasks whose container exists already. */
  readonly #holders = new Map<string, Set<string>>();
  /**
   * Changes run one by one, because Docker 20.10 creates a network twice if it gets two requests at
   * the same time.
   */
  readonly #serialize = oneAtATime();

  /** @param usesNftables Whether the Engine's firewall is nftables. */
  constructor(engine: EngineClient, nodeId: string, usesNftables: () => Promise<boolean>) {
    this.#usesNftables = usesNftables;
    this.#engine = engine;
    this.#nodeId = nodeId;
  }

  /**
   * Creates missing networks and keeps them until the task calls `release`.
   * @throws EngineError, ExecutorError.
   */
  hold(taskId: string, networks: readonly TaskNetwork[]): Promise<void> {
    for (const { networkId } of networks) {
      const name = engineNetworkName(networkId);
      this.#holders.getOrInsert(name, new Set()).add(taskId);
    }
    return this.#serialize(async () => {
      for (const network of networks) await this.#provide(network);
    });
  }

  /** Reverts `hold` and removes networks that no other task uses. */
  release(taskId: string, networkNames: readonly string[]): Promise<void> {
    const names = new Set(networkNames);
    for (const [name, holders] of this.#holders) {
      if (holders.delete(taskId)) names.add(name);
      if (holders.size === 0) this.#holders.delete(name);
    }
    return this.#serialize(async () => {
      for (const name of names) await this.#removeIfUnused(name);
    });
  }

  /**
   * Removes all networks of this node that are not held and have no container.
   * @throws EngineError.
   */
  removeUnused(): Promise<void> {
    return this.#serialize(async () => {
      for (const network of await listOwn(this.#engine, this.#nodeId)) {
        await this.#removeIfUnused(textAt(network, "Name"));
      }
    });
  }

  async #provide(network: TaskNetwork): Promise<void> {
    const name = engineNetworkName(network.networkId);
    const isMissing = (error: unknown): boolean =>
      isRefusal(error, 404, /no such network|network not found/i);
    const found = await this.#engine.call("GET", `/networks/${name}`).catch(ignoring(isMissing));
    const mustBeOpen = await this.#usesNftables();
    if (found !== undefined) {
      const addressing = listAt(found, "IPAM", "Config").find(
        (each) => textAt(each, "Subnet") === network.subnet,
      );
      const isSame =
        textAt(addressing, "Gateway") === network.gateway &&
        textAt(found, "Options", "com.docker.network.bridge.name") === network.bridge;
      if (isSame && !(mustBeOpen && isClosed(found))) return;
      // A network that drops traffic cannot be recreated while containers run in it.
      // `findClosedNetworks` reports it instead.
      if (isSame && entriesAt(found, "Containers").length > 0) return;
      await this.#engine.call("DELETE", `/networks/${name}`);
    }
    await this.#removeOverlapping(network);
    try {
      const body = networkCreateBody(name, network, this.#nodeId, mustBeOpen);
      await this.#engine.call("POST", "/networks/create", { body });
    } catch (error) {
      // eslint-disable-next-line waggle/codes -- This is a text of the Docker Engine.
      if (error instanceof EngineError && error.message.includes("is already used on the host")) {
        const message = "Podman cannot run tasks in networks of the swarm: use a Docker Engine";
        throw new ExecutorError("platform-unsupported", message, { cause: error });
      }
      if (!isRefusal(error, 403, /overlaps/i)) throw error;
      throw new ExecutorError(
        "start-failed",
        `another network of this host overlaps with subnet ${network.subnet}${network.ipv6 === undefined ? "" : ` or ${network.ipv6.subnet}`}: remove one of them`,
        { cause: error },
      );
    }
  }

  /**
   * Removes this node's networks that overlap a new one. The host has the bridge of the new one, so
   * they are gone from the swarm, and only containers keep them.
   * @throws ExecutorError `temporary` while one of those runs, as after a restart of the agent.
   */
  async #removeOverlapping({ subnet, ipv6 }: TaskNetwork): Promise<void> {
    const wanted = ipv6 === undefined ? [subnet] : [subnet, ipv6.subnet];
    for (const other of await listOwn(this.#engine, this.#nodeId)) {
      const subnets = listAt(other, "IPAM", "Config").map((each) => textAt(each, "Subnet"));
      if (!subnets.some((used) => wanted.some((each) => overlap(used, each)))) continue;
      const name = textAt(other, "Name");
      if (await this.#tryRemove(name)) continue;
      throw new ExecutorError(
        "temporary",
        `waiting for the containers of the removed network ${name} to stop: it has ${subnets.join(" and ")}`,
      );
    }
  }

  async #removeIfUnused(name: string): Promise<void> {
    if (!name.startsWith(engineNetworkName("")) || this.#holders.has(name)) return;
    // Check this first: the Engine would refuse only if a running container uses the network.
    if ((await listContainers(this.#engine, { network: [name] })).length > 0) return;
    await this.#tryRemove(name);
  }

  /** Removes a network, unless a running container uses it. Resolves to whether it is gone. */
  async #tryRemove(name: string): Promise<boolean> {
    try {
      await this.#engine.call("DELETE", `/networks/${name}`);
      return true;
    } catch (error) {
      if (!(error instanceof EngineError) || error.status === 0) throw error;
      return error.status === 404;
    }
  }
}

async function listOwn(engine: EngineClient, nodeId: string): Promise<readonly unknown[]> {
  const filters = { label: [`${NODE_LABEL}=${nodeId}`] };
  return listAt(await engine.call("GET", "/networks", { query: { filters } }));
}

/** Whether two subnets in CIDR notation have a common address. */
function overlap(left: string, right: string): boolean {
  return containsStart(left, right) || containsStart(right, left);
}

function containsStart(outer: string, inner: string): boolean {
  const [first = "", prefixLength] = outer.split("/");
  const [address = ""] = inner.split("/");
  const family = isIPv6(first) ? "ipv6" : "ipv4";
  const range = new BlockList();
  range.addSubnet(first, Number(prefixLength), family);
  return range.check(address, family);
}

function networkCreateBody(
  name: string,
  network: TaskNetwork,
  nodeId: string,
  isOpen: boolean,
): object {
  const { networkId, bridge, mtu, internal, ipv6 } = network;
  return {
    Name: name,
    CheckDuplicate: true,
    Driver: "bridge",
    Internal: internal,
    EnableIPv6: ipv6 !== undefined,
    Labels: { [NETWORK_LABEL]: networkId, [NODE_LABEL]: nodeId },
    Options: {
      "com.docker.network.bridge.name": bridge,
      "com.docker.network.driver.mtu": String(mtu),
      ...(isOpen && !internal ? OPEN_OPTIONS : {}),
    },
    IPAM: {
      Config: (ipv6 === undefined ? [network] : [network, ipv6]).map(
        ({ subnet, gateway, engineRange }) => ({
          Subnet: subnet,
          Gateway: gateway,
          IPRange: engineRange,
        }),
      ),
    },
  };
}

// An Engine whose firewall is nftables has no chain for other programs. It drops connections to
// ports that it has not published itself, unless the network has this mode. The host's own table
// refuses what is not allowed.

const MODE = "nat-unprotected";
const IPV4_MODE = "com.docker.network.bridge.gateway_mode_ipv4";

/** The network options for an Engine that uses nftables. */
export const OPEN_OPTIONS: Readonly<Record<string, string>> = {
  [IPV4_MODE]: MODE,
  "com.docker.network.bridge.gateway_mode_ipv6": MODE,
};

/**
 * Whether an Engine that uses nftables drops connections to the published ports in this inspected
 * network.
 */
export function isClosed(network: unknown): boolean {
  return at(network, "Internal") !== true && textAt(network, "Options", IPV4_MODE) !== MODE;
}

/**
 * Reports networks that drop traffic because they predate the Engine's switch to nftables. They are
 * recreated once no container runs in them.
 */
export async function findClosedNetworks(
  engine: EngineClient,
  nodeId: string,
): Promise<NodeCondition | undefined> {
  for (const network of (await listOwn(engine, nodeId)).filter(isClosed)) {
    // The list omits containers. Stopped ones keep a network, but the next task replaces it.
    const found = await engine.call("GET", `/networks/${textAt(network, "Name")}`);
    if (entriesAt(found, "Containers").length === 0) continue;
    const message =
      "the Docker Engine uses nftables now, and drops connections to published ports in the networks that it had before." +
      ` Run \`swarm-node node update --availability drain ${nodeId}\`, and make the node active again when its tasks have stopped`;
    return { kind: "host", subject: "firewall", message };
  }
  return undefined;
}
