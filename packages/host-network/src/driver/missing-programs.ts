import type { HostSystem } from "../system.ts";
import type { HostNetworkObstacle } from "../types.ts";

const EFFECTS = {
  conntrack: "UDP clients keep sending to members that have stopped",
  iptables: "the firewall of this host drops connections from other machines to published ports",
};

/** Looks for the programs that this host needs besides those of `probeCapabilities`. */
export async function findMissingPrograms(system: HostSystem): Promise<HostNetworkObstacle[]> {
  const isMissing = async (name: string): Promise<boolean> =>
    (await system.run(name, ["--version"])).exitCode !== 0;
  const names: (keyof typeof EFFECTS)[] = [];
  if (await isMissing("conntrack")) names.push("conntrack");
  if ((await isMissing("iptables")) && (await hasIptablesRules(system))) names.push("iptables");
  return names.map((name) => ({
    kind: "program",
    id: name,
    message: `the program ${name} is missing, so ${EFFECTS[name]}. Install ${name}`,
  }));
}

/** The rules of iptables-legacy cannot be read without it, so its table counts. */
async function hasIptablesRules(system: HostSystem): Promise<boolean> {
  const { output } = await system.run("nft", ["list", "chain", "ip", "filter", "FORWARD"]);
  if (/\b(drop|reject|DOCKER-USER)\b/.test(output)) return true;
  const script = 'while read -r name; do echo "$name"; done </proc/net/ip_tables_names';
  return (await system.run("sh", ["-c", script])).output.includes("filter");
}
