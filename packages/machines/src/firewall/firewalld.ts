import { isIPv6 } from "node:net";
import { type FirewalldZone, parseZones, quote, zonesFor } from "@waggle/client/internal";
import { DEVICES, type Firewall, type Rule } from "./rules.ts";

/** Prints the input of {@link readFirewalld}. */
export const SHOW_FIREWALLD =
  "firewall-cmd --get-default-zone; echo ---; firewall-cmd --list-all-zones; echo ---; firewall-cmd --permanent --list-all-zones";

/**
 * Rules have no comments, so this priority marks those of Waggle. It also puts them after the
 * user's rules that deny.
 */
const OWN_RULE = 'rule priority="2377"';

/**
 * The interfaces to trust. firewalld rejects the outbound traffic of tasks unless their bridges are
 * trusted. The table `waggle` still isolates them.
 */
const TRUSTED = Object.values(DEVICES).map((device) => `trusted interface=${device}`);

/**
 * Parses the state of firewalld. An entry is a zone, a space, and what follows `--add-` in an
 * option of `firewall-cmd`.
 */
export function readFirewalld(shown: string): Firewall {
  const [defaultZone = "", ...listings] = shown.split(/^---$/m);
  const [running = [], saved = []] = listings.map((each) => parseZones(each, defaultZone));
  const entriesIn = (zones: readonly FirewalldZone[]) => new Set(zones.flatMap(ownEntriesOf));
  const [now, afterReboot] = [entriesIn(running), entriesIn(saved)];
  // Sources and interfaces that are only saved count after the next reload.
  const zones = [
    ...running,
    ...saved.filter(({ name }) => running.some((zone) => zone.name === name)),
  ];
  return {
    name: "firewalld",
    isOn: true,
    own: [...new Set([...now, ...afterReboot])],
    has: (entry) => now.has(entry) && afterReboot.has(entry),
    entriesFor: ({ rules }) => [
      ...rules.flatMap((rule) =>
        zonesFor(zones, rule.source).flatMap((zone) =>
          richRulesOf(rule).map((text) => entryOf(zone, text)),
        ),
      ),
      ...TRUSTED,
    ],
    commandsTo,
  };
}

/** The entries that Waggle has added to a zone. */
function ownEntriesOf({ name, richRules, interfaces }: FirewalldZone): string[] {
  const bindings = interfaces.map((device) => `${name} interface=${device}`);
  return [
    ...richRules.filter((rule) => rule.startsWith(OWN_RULE)).map((rule) => entryOf(name, rule)),
    ...bindings.filter((entry) => TRUSTED.includes(entry)),
  ];
}

function entryOf(zone: string, richRule: string): string {
  return `${zone} rich-rule=${quote(richRule)}`;
}

/** Formats a rule as rich rules, exactly as firewalld lists them. */
function richRulesOf({ source, ports, protocol }: Rule): string[] {
  const from =
    source === undefined ? "" : ` family="ipv${isIPv6(source) ? 6 : 4}" source address="${source}"`;
  return ports.map(
    (port) => `${OWN_RULE}${from} port port="${port}" protocol="${protocol}" accept`,
  );
}

/**
 * Changes both the running and the saved rules. A reload would drop rules that the user has not
 * saved.
 */
function commandsTo(action: "add" | "remove", entries: readonly string[]): string[] {
  const calls = new Map<string, string>();
  for (const entry of entries) {
    const [, zone = "", kind, value] = /^(\S+) (.+?)=(.*)$/.exec(entry) ?? [];
    // One call takes only options of one kind.
    const key = `${zone} ${kind}`;
    const start = calls.get(key) ?? `firewall-cmd $when --zone=${quote(zone)}`;
    calls.set(key, `${start} \\\n  --${action}-${kind}=${value}`);
  }
  return Array.from(calls.values(), (call) => `for when in "" --permanent; do ${call}; done`);
}
