// Which zones of firewalld see a packet. `machine add` and `doctor` must agree on that.
import { BlockList, isIP } from "node:net";

/** A zone of firewalld. */
export interface FirewalldZone {
  readonly name: string;
  readonly isDefault: boolean;
  /** What happens to packets that no rule matches: `default`, `ACCEPT`, `DROP` or `%%REJECT%%`. */
  readonly target: string;
  readonly interfaces: readonly string[];
  /** IP addresses, subnets, MAC addresses and `ipset:NAME`. */
  readonly sources: readonly string[];
  readonly richRules: readonly string[];
}

/** Parses the output of `firewall-cmd --list-all-zones`. */
export function parseZones(listing: string, defaultZone: string): FirewalldZone[] {
  return listing.split(/^(?=\S)/m).map((text) => {
    const name = /^\S*/.exec(text)?.[0] ?? "";
    const words = (key: string): string[] =>
      new RegExp(`^ +${key}:(.*)`, "m").exec(text)?.[1]?.match(/\S+/g) ?? [];
    return {
      name,
      isDefault: name === defaultZone.trim(),
      target: words("target")[0] ?? "default",
      interfaces: words("interfaces"),
      sources: words("sources"),
      richRules: Array.from(text.matchAll(/^\s+(rule .*\S)/gm), ([, rule = ""]) => rule),
    };
  });
}

/**
 * Names the zones that need a rule to accept packets from an IP address. A zone that has the
 * address as a source takes its packets away from the zone of the interface.
 *
 * @param source - Default: all clients. That leaves out zones that drop or reject their sources,
 *   because those are often lists of banned addresses.
 */
export function zonesFor(zones: readonly FirewalldZone[], source?: string): string[] {
  const needsRule = ({ isDefault, target, interfaces, sources }: FirewalldZone): boolean => {
    if (isDefault) return true;
    if (target === "ACCEPT") return false;
    if (interfaces.length > 0) return true;
    if (source === undefined) return sources.length > 0 && target === "default";
    // A rule for one address is harmless in a zone that turns out not to have it.
    return sources.some((each) => sourceContains(each, source) ?? true);
  };
  return [...new Set(zones.filter(needsRule).map(({ name }) => name))];
}

/**
 * Whether a zone's source contains an IP address. `undefined` if its text does not tell, as for an
 * ipset or a MAC address.
 */
export function sourceContains(source: string, address: string): boolean | undefined {
  const [, first = "", length] = /^([^/]+)(?:\/(\d+))?$/.exec(source) ?? [];
  const version = isIP(first);
  if (version === 0) return undefined;
  if (version !== isIP(address)) return false;
  const [family, bits] = version === 6 ? (["ipv6", 128] as const) : (["ipv4", 32] as const);
  const subnet = new BlockList();
  subnet.addSubnet(first, Math.min(Number(length ?? bits), bits), family);
  return subnet.check(address, family);
}
