import { isIP } from "node:net";
import type { MissingPart } from "@waggle/host-network";
import type { Firewall } from "./messages.ts";

/** The properties of a node that a suggested fix depends on. */
export interface FixTarget {
  readonly name: string;
  /** `undefined` if it is unknown. */
  readonly firewall: Firewall | undefined;
}

/** Traffic that a firewall must accept, in the syntax of each program. */
interface FirewallRule {
  readonly hook: "input" | "forward";
  /** Set if the traffic has only this version of IP. */
  readonly family?: "ip" | "ip6" | undefined;
  readonly ufw: string;
  readonly firewalld: string;
  /** Its zone of firewalld. Default: those that the other node's packets may pass. */
  readonly zone?: string;
  readonly iptables: readonly string[];
  readonly nft: readonly string[];
}

/**
 * The command that restarts a node, which probes its host only at startup. Its tasks keep running.
 */
export const RESTART = "systemctl restart swarm-node";

/** Opens all ports that nodes need in ufw and firewalld, and only for nodes. */
export const OPEN_FIREWALLS = "swarm-node machine add USER@HOST --open-ports";

/** The bridges of all overlay networks are trusted. The table `waggle` still isolates them. */
const TRUST_BRIDGES = { zone: "trusted", firewalld: "--add-interface=wgl-+" };

const FORWARDING: FirewallRule = {
  hook: "forward",
  ufw: "ufw route allow in on wgl-+ && ufw route allow out on wgl-+",
  ...TRUST_BRIDGES,
  iptables: ["-i wgl-+", "-o wgl-+"],
  nft: ['iifname "wgl-*"', 'oifname "wgl-*"'],
};

/** Queries are translated to a port of 127.0.0.1 before a firewall sees them. */
const DNS: FirewallRule = {
  hook: "input",
  ufw: "ufw allow in on wgl-+ to 127.0.0.1",
  ...TRUST_BRIDGES,
  iptables: ["-i wgl-+ -m conntrack --ctstate DNAT"],
  nft: ['iifname "wgl-*" ct status dnat'],
};

/**
 * How to let packets reach a port of a node. With the IP address `source`, it is opened for no
 * other.
 */
export function portFix(
  node: FixTarget,
  protocol: "tcp" | "udp",
  port: number,
  source = "",
): string {
  const family = isIP(source);
  const ip = family === 6 ? "ip6" : "ip";
  const rule: FirewallRule = {
    hook: "input",
    family: family === 0 ? undefined : ip,
    ufw:
      family === 0
        ? `ufw allow ${port}/${protocol}`
        : `ufw allow from ${source} to any port ${port} proto ${protocol}`,
    firewalld:
      family === 0
        ? `--add-port=${port}/${protocol}`
        : `--add-rich-rule='rule family=ipv${family} source address=${source} port port=${port} protocol=${protocol} accept'`,
    iptables: [`${family === 0 ? "" : `-s ${source} `}-p ${protocol} --dport ${port}`],
    nft: [`${family === 0 ? "" : `${ip} saddr ${source} `}${protocol} dport ${port}`],
  };
  const between = `allow ${protocol.toUpperCase()} port ${port} in the firewalls between the nodes, such as a security group`;
  if (node.firewall !== undefined) return firewallCommand(node, rule) ?? between;
  const plain = onNode(node, iptablesCommand(`${ip}tables`, "filter", "INPUT", rule));
  return `${between}. For ufw and firewalld, run \`${OPEN_FIREWALLS}\`. For plain iptables, ${plain}`;
}

/** VXLAN inside of WireGuard. The port stays closed on all other devices. */
function tunnelRule(port: number): FirewallRule {
  return {
    hook: "input",
    family: "ip6",
    ufw: `ufw allow in on wgle-+ to any port ${port} proto udp`,
    zone: "trusted",
    firewalld: "--add-interface=wgle-+",
    iptables: [`-i wgle-+ -p udp --dport ${port}`],
    nft: [`iifname "wgle-*" udp dport ${port}`],
  };
}

/**
 * How to let VXLAN pass inside of WireGuard. `undefined` if no known rules of this node can block
 * it.
 */
export function tunnelFix(node: FixTarget, port: number): string | undefined {
  return firewallCommand(node, tunnelRule(port));
}

/** Like `tunnelFix`, for rules that the node cannot list, for example without root. */
export function iptablesTunnelFix(node: FixTarget, port: number): string {
  return onNode(node, iptablesCommand("ip6tables", "filter", "INPUT", tunnelRule(port)));
}

/** Advice for packets that are dropped before they reach the node. */
export function pathFix(from: string, to: string, protocol: "tcp" | "udp", port: number): string {
  return `allow ${protocol.toUpperCase()} port ${port} from ${from} to ${to} in the firewalls between them, such as a security group`;
}

export function forwardingFix(node: FixTarget): string {
  return firewallCommand(node, FORWARDING) ?? onNode(node, "sysctl -w net.ipv4.ip_forward=1");
}

export function dnsFix(node: FixTarget): string {
  return firewallCommand(node, DNS) ?? `read the log of the node on ${node.name}`;
}

/** The command that gives the node what it lacks. */
export function prerequisiteFix(
  node: FixTarget,
  missing: MissingPart | undefined,
): string | undefined {
  if (missing === undefined) return undefined;
  if (missing.kind === "package") {
    return onNode(node, `apt-get install ${missing.name} && ${RESTART}`);
  }
  if (missing.kind === "kernel-module") {
    return onNode(node, `modprobe ${missing.name} && ${RESTART}`);
  }
  // Root has another data directory, so it starts a new node.
  return onNode(node, "leave the swarm, start a node with `sudo swarm-node run`, and join again");
}

export function onNode({ name }: FixTarget, command: string): string {
  return `on ${name}: ${command}`;
}

/**
 * The command that opens the firewall. `undefined` if none of this node's rules can be the cause.
 */
function firewallCommand(node: FixTarget, rule: FirewallRule): string | undefined {
  const { manager, chains = [], zones } = node.firewall ?? {};
  if (manager === "ufw") return onNode(node, rule.ufw);
  if (manager === "firewalld") {
    return onNode(node, firewalldCommand(rule.zone === undefined ? zones : [rule.zone], rule));
  }
  const all = chains.filter(
    ({ hook, family }) =>
      hook === rule.hook && (family === "inet" || family === (rule.family ?? family)),
  );
  // The node opens the FORWARD chain of iptables itself.
  const others = all.filter(({ table, name }) => table !== "filter" || name !== "FORWARD");
  const commands = (others.length > 0 ? others : all).map((chain) => {
    const { family, table, name, hook, isLegacy = false } = chain;
    if (family !== "inet" && name === hook.toUpperCase()) {
      return iptablesCommand(`${family}tables${isLegacy ? "-legacy" : ""}`, table, name, rule);
    }
    const rules = rule.nft.map((match) => `insert rule ${family} ${table} ${name} ${match} accept`);
    return `nft '${rules.join("; ")}'`;
  });
  return commands.length === 0 ? undefined : onNode(node, commands.join(" && "));
}

/** Changes the running and the saved rules. A reload would drop those that are not saved. */
function firewalldCommand(zones: readonly string[] | undefined, rule: FirewallRule): string {
  const options = zones?.map((zone) => `--zone=${zone} ${rule.firewalld}`) ?? [rule.firewalld];
  return options
    .map((each) => `firewall-cmd ${each} && firewall-cmd --permanent ${each}`)
    .join(" && ");
}

function iptablesCommand(
  program: string,
  table: string,
  chain: string,
  rule: FirewallRule,
): string {
  const start = table === "filter" ? program : `${program} -t ${table}`;
  return rule.iptables.map((match) => `${start} -I ${chain} ${match} -j ACCEPT`).join(" && ");
}
