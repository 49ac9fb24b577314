import { DEVICES, type Firewall, type Rule } from "./rules.ts";

/** Prints the input of {@link readUfw}. */
export const SHOW_UFW = "ufw status | sed 1q; ufw show added; grep -s ^IPV6= /etc/default/ufw || :";

const NO_IPV6 =
  "it drops all IPv6, which encrypted networks use inside of their tunnels. Set IPV6=yes in /etc/default/ufw, and run `ufw reload`.";

/**
 * Parses the state of ufw. Waggle's rules have the comment `waggle`. A new rule would replace one
 * of the user that differs only in its action or comment, so such a rule counts as present.
 */
export function readUfw(shown: string): Firewall {
  const entries = (pattern: RegExp): string[] =>
    Array.from(shown.matchAll(pattern), ([, entry = ""]) => entry);
  const present = new Set(entries(/^ufw \w+ (?:log\S* )?(.+?)(?: comment '.*)?$/gm));
  return {
    name: "ufw",
    isOn: /^Status: active/m.test(shown),
    warning: /^IPV6="?no/m.test(shown) ? NO_IPV6 : undefined,
    own: entries(/^ufw allow ([\w ,.:/+-]+) comment 'waggle'$/gm),
    has: (entry) => present.has(entry),
    // The node itself lets forwarded packets and DNS queries pass iptables.
    entriesFor: ({ rules, tunnelPort }) => [
      ...rules.map(entryOf),
      `in on ${DEVICES.tunnels} to any port ${tunnelPort} proto udp`,
    ],
    commandsTo: (action, chosen) =>
      chosen.map((entry) =>
        action === "add" ? `ufw allow ${entry} comment waggle` : `ufw delete allow ${entry}`,
      ),
  };
}

/** Formats a rule as `ufw show added` prints it. */
function entryOf({ source, ports, protocol }: Rule): string {
  return source === undefined
    ? `${ports.join()}/${protocol}`
    : `from ${source} to any port ${ports.join()} proto ${protocol}`;
}
