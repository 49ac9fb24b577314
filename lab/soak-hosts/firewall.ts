// An administrator turns on a firewall under a running node, and only later opens the ports that
// the manual names.
import { untilReachedAt } from "./reached.ts";
import type { Fault, Scene } from "./scene.ts";

/** As with ufw, connections that exist go on. */
const TURN_ON = [
  "-N allowed",
  "-A allowed -i lo -j ACCEPT",
  "-A allowed -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT",
  "-A INPUT -j allowed",
  "-P INPUT DROP",
];
const TURN_OFF = ["-P INPUT ACCEPT", "-D INPUT -j allowed", "-F allowed", "-X allowed"];

async function playFirewall(scene: Scene): Promise<void> {
  const { host } = scene.machine;
  const change = async (program: string, rules: readonly string[]): Promise<void> => {
    for (const rule of rules) await host.run([program, "-w", ...rule.split(" ")]);
  };
  const nodes = scene.swarm.machines.map((machine) => machine.host.address).join();
  await change("iptables", TURN_ON);
  await change("ip6tables", TURN_ON);
  await scene.hold();
  await change("iptables", [
    `-A allowed -s ${nodes} -p tcp -m multiport --dports 2377,4789 -j ACCEPT`,
    `-A allowed -s ${nodes} -p udp -m multiport --dports 2377,4788,4789 -j ACCEPT`,
  ]);
  await change("ip6tables", ["-A allowed -i wgle-+ -p udp --dport 4789 -j ACCEPT"]);
  await untilReachedAt(scene, host.address);
  await change("iptables", TURN_OFF);
  await change("ip6tables", TURN_OFF);
}

export const FIREWALL: Fault = {
  name: "firewall",
  // Its check needs all other nodes.
  hasOwnRound: true,
  target: "one machine",
  play: playFirewall,
};
