/**
 * What must be checked after an event. `members`: their ports in the bridges. `host`: also the
 * iptables rules and IP forwarding, which is cheap. `all`: also everything else.
 */
export type RepairScope = (typeof REPAIR_SCOPES)[number];

/** Each includes the earlier ones. */
export const REPAIR_SCOPES = ["members", "host", "all"] as const;

/** The context needed to distinguish external changes from this package's own. */
export interface EventContext {
  readonly table: string;
  /** Chains of the table whose rules do not depend on the state. */
  readonly staticChains: readonly string[];
  /** The start of the names of this package's bridges. */
  readonly bridgePrefix: string;
  /** Whether the resource with this identity is wanted. */
  readonly isWanted: (identity: string) => boolean;
}

/**
 * Classifies a line of `nft monitor`. It also reports the changes of iptables, unless that is the
 * legacy variant.
 */
export function classifyRuleEvent(line: string, context: EventContext): RepairScope | undefined {
  // The kernel dropped events.
  if (line.startsWith("# ERROR")) return "all";
  const [verb, kind, , table, chain = ""] = line.split(" ", 5);
  if (table === context.table) {
    const isStatic = kind === "table" || (kind === "rule" && context.staticChains.includes(chain));
    return verb === "delete" && isStatic ? "all" : undefined;
  }
  const isFirewall =
    table === "filter" && ["FORWARD", "DOCKER-USER", context.table.toUpperCase()].includes(chain);
  const isInput = /input/i.test(chain) || line.includes(" hook input ");
  return isFirewall || isInput ? "host" : undefined;
}

/**
 * Whether a line of `nft monitor` only ends a transaction, or is about the table that this package
 * renews regularly. No other program can change that one.
 */
export function isRoutineEvent(line: string, { table }: EventContext): boolean {
  return line.startsWith("# new generation") || line.split(" ", 4)[3] === `${table}_hold`;
}

/** Classifies a line of `ip -oneline monitor link address netconf`. */
export function classifyLinkEvent(
  line: string,
  { bridgePrefix, isWanted }: EventContext,
): RepairScope | undefined {
  if (/^(inet6?|ipv[46]) all forwarding off/.test(line)) return "host";
  const [, device, address] = /^Deleted \d+: (\S+) +inet (\S+)/.exec(line) ?? [];
  if (address !== undefined) return isWanted(`address ${device} ${address}`) ? "all" : undefined;
  const [, deleted, name = "", flags = "", queue] =
    /^(Deleted )?\d+: ([^:@]+)\S* <(\S*)>(?: mtu \d+ qdisc (\S+))?/.exec(line) ?? [];
  const isUp = flags.split(",").includes("UP");
  // A new device is down too, but its qdisc is still `noop`.
  const isDown = queue !== undefined && queue !== "noop" && !isUp;
  if (deleted === undefined && !isDown) {
    // When the Docker Engine starts, it restores the bridges of removed networks that stopped
    // containers keep. Their routes would take the traffic of a new network with the same subnet.
    if (isUp && name.startsWith(bridgePrefix) && !isWanted(`bridge ${name}`)) return "all";
    // A bridge port gets an alias when this package sets it up. A restarted container has a new
    // port without one.
    const [, bridge] = / master (\S+)/.exec(line) ?? [];
    const isNewPort =
      queue !== undefined && flags.includes("LOWER_UP") && !line.includes(" alias ");
    return isNewPort && isWanted(`bridge ${bridge}`) && !isWanted(`tunnel ${name}`)
      ? "members"
      : undefined;
  }
  const kinds = ["bridge", "tunnel", "wireguard"];
  return kinds.some((kind) => isWanted(`${kind} ${name}`)) ? "all" : undefined;
}
