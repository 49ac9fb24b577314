import { isIP } from "node:net";
import type { Node, View } from "@waggle/swarm-state";
import { type Address, parseAddress } from "@waggle/transport";
import { type Host, isUnspecified, LOOPBACK, outsideAddresses } from "../../base/addresses.ts";
import type { Identity } from "../../base/identity/identity.ts";
import type { UserSettings } from "../../base/settings.ts";
import { resolveListenAddress } from "../../peer/network/address-option.ts";

/** What decides the addresses of a manager's ports for users. */
export interface UserPortContext {
  readonly settings: UserSettings;
  readonly identity: Pick<Identity, "listenAddress" | "advertiseAddress">;
  readonly hostname: string;
  readonly host: Host;
}

/**
 * Resolves the listen address of a user port.
 * @param typed - The value of `option`.
 * @throws NodeError `invalid-argument`
 */
export async function resolveUserListenAddress(
  { identity, host }: UserPortContext,
  typed: string,
  option: string,
  defaultPort: number,
): Promise<Address> {
  if (!/^\d*$/.test(typed)) return resolveListenAddress(typed, host, option, defaultPort);
  const port = typed === "" ? defaultPort : Number(typed);
  return { host: parseAddress(identity.listenAddress).host, port };
}

/** Where users reach a port that listens at this address. */
export function publicAddressOf(
  { settings, identity }: UserPortContext,
  { host, port }: Address,
): Address {
  const isAsNode = isUnspecified(host) || host === parseAddress(identity.listenAddress).host;
  const own = isAsNode ? parseAddress(identity.advertiseAddress).host : host;
  return { host: settings.publicNames?.[0] ?? own, port };
}

/**
 * The names in the ports' certificate. The docker command line and browsers need the one that they
 * dialled.
 */
export function certifiedNames(machine: UserPortContext, listening: readonly Address[]): string[] {
  const names = [
    ...(machine.settings.publicNames ?? []),
    ...listening.map((address) => publicAddressOf(machine, address).host),
    ...outsideAddresses(machine.host).map(({ address }) => address),
    ...[machine.hostname, "localhost", LOOPBACK],
  ];
  const isValid = (name: string): boolean => /^[\w.-]+$/.test(name) || isIP(name) === 6;
  return [...new Set(names.filter((name) => isValid(name) && !name.includes("%")))];
}

/** The managers, those that are down last. */
export function managersOf(view: View): Node[] {
  const rank = ({ status }: Node): number => Number(status.state === "down");
  return [...view.listBy("node", "role", "member")].sort((a, b) => rank(a) - rank(b));
}

/** The managers' ports for the Engine API, as `host:port`. */
export function userAddresses(view: View): string[] {
  return [...new Set(managersOf(view).flatMap((node) => node.description?.userPorts?.api ?? []))];
}
