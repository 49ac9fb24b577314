import { expect, it } from "vitest";
import {
  forwardingFix,
  portFix,
  tunnelFix,
  iptablesTunnelFix,
} from "../../../src/protocols/doctor/fixes.ts";
import { chainSchema, type Firewall } from "../../../src/protocols/doctor/messages.ts";
import { summarizeChains } from "../../../src/protocols/doctor/read-firewall.ts";

it.each<[Firewall, string]>([
  [{ manager: "ufw", chains: [] }, "on a: ufw allow 4789/udp"],
  [
    { manager: "firewalld", chains: [] },
    "on a: firewall-cmd --add-port=4789/udp && firewall-cmd --permanent --add-port=4789/udp",
  ],
  [
    { manager: "firewalld", chains: [], zones: ["internal"] },
    "on a: firewall-cmd --zone=internal --add-port=4789/udp && firewall-cmd --permanent --zone=internal --add-port=4789/udp",
  ],
  [
    { chains: [] },
    "allow UDP port 4789 in the firewalls between the nodes, such as a security group",
  ],
])("opens a port with the program that owns the rules: %j", (firewall, fix) => {
  expect(portFix({ name: "a", firewall }, "udp", 4789)).toBe(fix);
});

it("does not blame Docker's FORWARD chain if another one drops packets", () => {
  const chains = [
    { family: "ip", table: "filter", name: "FORWARD", hook: "forward" },
    { family: "inet", table: "wall", name: "through", hook: "forward" },
  ] as const;
  expect(forwardingFix({ name: "a", firewall: { chains: [...chains] } })).toMatch(
    /^on a: nft 'insert rule inet wall through [^&]*$/,
  );
});

it("refuses a name from another node that would change a printed command", () => {
  const chain = { family: "inet", table: "a'; b", name: "in", hook: "input" };
  expect(chainSchema.safeParse(chain).success).toBe(false);
});

it("opens a port of ufw only for the node that needs it", () => {
  const node = { name: "a", firewall: { manager: "ufw" as const, chains: [] } };
  expect(portFix(node, "tcp", 2377, "10.0.0.2")).toBe(
    "on a: ufw allow from 10.0.0.2 to any port 2377 proto tcp",
  );
});

const INPUT_CHAINS: Firewall["chains"] = [
  { family: "ip", table: "filter", name: "INPUT", hook: "input" },
  { family: "ip6", table: "filter", name: "INPUT", hook: "input" },
  { family: "inet", table: "wall", name: "in", hook: "input" },
];

it.each([
  ["ip", "10.0.0.2"],
  ["ip6", "fd00::2"],
])("opens a port of %stables and nftables only for the node that needs it", (ip, source) => {
  expect(portFix({ name: "a", firewall: { chains: INPUT_CHAINS } }, "udp", 4789, source)).toBe(
    `on a: ${ip}tables -I INPUT -s ${source} -p udp --dport 4789 -j ACCEPT` +
      ` && nft 'insert rule inet wall in ${ip} saddr ${source} udp dport 4789 accept'`,
  );
});

it("opens the port of encrypted networks only on their devices", () => {
  const plain = "on a: ip6tables -I INPUT -i wgle-+ -p udp --dport 4789 -j ACCEPT";
  expect(tunnelFix({ name: "a", firewall: { chains: [] } }, 4789)).toBeUndefined();
  expect(iptablesTunnelFix({ name: "a", firewall: undefined }, 4789)).toBe(plain);
  expect(tunnelFix({ name: "a", firewall: { chains: INPUT_CHAINS } }, 4789)).toBe(
    `${plain} && nft 'insert rule inet wall in iifname "wgle-*" udp dport 4789 accept'`,
  );
});

it("does not rely on iptables for a node that cannot be asked for its firewall", () => {
  expect(portFix({ name: "a", firewall: undefined }, "tcp", 2377)).toMatch(
    /firewalld.*machine add USER@HOST --open-ports.*on a: iptables/,
  );
});

it.each([
  ["-P INPUT ACCEPT\n-A INPUT -i lo -j ACCEPT", []],
  ["-P INPUT ACCEPT\n-A INPUT -p tcp -j f2b-sshd", [false]],
  ["-P INPUT DROP", [true]],
  ["-P INPUT ACCEPT\n-A INPUT -j REJECT --reject-with icmp6-adm-prohibited", [true]],
  ["-P INPUT DROP\n-A INPUT -i wgle-+ -p udp -m udp --dport 4789 -j ACCEPT", [false]],
  ["policy accept;\n\t\tcounter packets 0 bytes 0 drop", [true]],
  ['policy drop;\n\t\tiifname "wgl-*" accept', [true]],
  ['policy drop;\n\t\tiifname "wgle-*" udp dport 4789 accept', [false]],
])("knows whether the chain %j may drop packets, and lacks a rule for tunnels", (rules, lacks) => {
  const { chains } = summarizeChains([{ ...INPUT_CHAINS[1]!, rules }]);
  expect(chains.map(({ lacksTunnelRule }) => lacksTunnelRule)).toEqual(lacks);
});

it("recognizes ufw in the rules of iptables-legacy, unless it is off", () => {
  const rules = "-P INPUT DROP\n-A INPUT -j ufw6-before-input";
  expect(summarizeChains([{ ...INPUT_CHAINS[1]!, rules }]).manager).toBe("ufw");
  expect(summarizeChains([{ ...INPUT_CHAINS[1]!, rules }], true).manager).toBeUndefined();
});

it("names the variant of iptables that has the rules", () => {
  const chains = [{ ...INPUT_CHAINS[1]!, isLegacy: true }];
  expect(tunnelFix({ name: "a", firewall: { chains } }, 4789)).toMatch(
    /^on a: ip6tables-legacy -I/,
  );
});
