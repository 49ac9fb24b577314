import { isIP } from "node:net";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import type { MemberOptions, NodeContext } from "../../base/context.ts";
import { NodeError } from "../../base/errors.ts";
import type { Identity } from "../../base/identity/identity.ts";
import {
  type Host,
  isBehindNat,
  isLoopback,
  isUnspecified,
  outsideAddresses,
} from "../../base/addresses.ts";
import {
  DEFAULT_PORT,
  invalidAddress,
  resolveListenAddress,
  resolveTypedAddress,
} from "./address-option.ts";

/**
 * An address for documentation (RFC 5737). The route to it is the default route. Nothing is sent
 * there.
 */
const DEFAULT_ROUTE_PROBE = "192.0.2.1";
/** The docker command sends this if its user gives no `--listen-addr`. */
const DOCKER_LISTEN_DEFAULT = "0.0.0.0:2377";

export type MemberAddresses = Pick<Identity, "listenAddress" | "advertiseAddress">;

export interface AddressRequest extends Omit<MemberOptions, "availability"> {
  /** `--listen-addr` of `run`, as `host:port`. */
  readonly started: string | undefined;
  /** IP address of the manager to join. */
  readonly remote?: string | undefined;
}

/** The addresses of a new member. */
export interface ChosenAddresses {
  readonly listen: Address;
  /** Port 0: the port on which it listens. */
  readonly advertise: Address;
}

/**
 * Chooses the addresses of a new member. Without `--listen-addr` it listens on the advertised
 * address. If there is none, or if it belongs to a router that does NAT, the member listens on all
 * addresses of this machine.
 * @throws NodeError `invalid-argument` if other nodes could not reach this one.
 */
export async function chooseAddresses(
  request: AddressRequest,
  host: Host,
): Promise<ChosenAddresses> {
  const chosen = await choose(request, host);
  await assertDataPath(request.dataPathAddress, chosen.advertise.host, host);
  return chosen;
}

/**
 * As {@link chooseAddresses}, with the addresses of `run` for those that the request does not have.
 */
export function chooseNewAddresses(
  context: NodeContext,
  request: Omit<AddressRequest, "started">,
): Promise<ChosenAddresses> {
  const advertiseAddress = request.advertiseAddress || (context.advertiseAddress ?? "");
  return chooseAddresses(
    { ...request, started: context.listenAddress, advertiseAddress },
    context.platform.network,
  );
}

/**
 * Checks that `--data-path-addr` is the advertised address, which overlay networks always use.
 * @throws NodeError `invalid-argument`
 */
async function assertDataPath(
  text: string | undefined,
  advertised: string,
  host: Host,
): Promise<void> {
  if (text === undefined || text === "") return;
  const name = "--data-path-addr";
  const { ips } = await resolveTypedAddress(text, name, host);
  if (text === advertised || ips.includes(advertised)) return;
  throw invalidAddress(
    text,
    name,
    `nodes use one address for everything, and that of this node is ${advertised}. Change --advertise-addr, or omit it`,
  );
}

async function choose(request: AddressRequest, host: Host): Promise<ChosenAddresses> {
  const named = await namedListenAddress(request, host);
  if (request.advertiseAddress === "") {
    if (named !== undefined && !isUnspecified(named.host)) {
      return { listen: named, advertise: { ...named, port: 0 } };
    }
    const outside = await outsideAddress(
      request.remote ?? (named ? undefined : DEFAULT_ROUTE_PROBE),
      host,
    );
    return { listen: named ?? allAddresses(outside), advertise: { host: outside, port: 0 } };
  }
  const text = request.advertiseAddress;
  const name = "--advertise-addr";
  const typed = await resolveTypedAddress(text, name, host);
  if (isUnspecified(typed.ips[0]) || typed.port === 0) {
    throw invalidAddress(
      text,
      name,
      "other nodes cannot connect to it. Give one IP address and port",
    );
  }
  const owns = typed.ips.filter((address) => isLocalAddress(address, host));
  // A host name can have several addresses. One at which this node listens is enough.
  const ownHost = owns.find((address) => address === named?.host) ?? owns[0];
  const own =
    ownHost === undefined ? undefined : { host: ownHost, port: typed.port ?? DEFAULT_PORT };
  const port = request.listenAddress === DOCKER_LISTEN_DEFAULT ? DEFAULT_PORT : typed.port;
  const listen = named ?? own ?? allAddresses(typed.ips[0], port);
  const isName = isIP(typed.host) === 0 && !isInterface(typed.host, host);
  const leadsHere =
    isUnspecified(listen.host) ||
    (own === undefined ? !isLoopback(listen.host) : own.host === listen.host);
  // A host name can resolve to another address on other machines. But they never reach a node that
  // listens on loopback.
  if (!leadsHere && (!isName || isLoopback(listen.host))) {
    const advised = own === undefined ? "HOST:PORT" : formatAddress(own);
    throw invalidAddress(
      text,
      name,
      `this node listens on ${listen.host} only. Start it with \`swarm-node run --listen-addr ${advised}\``,
    );
  }
  return { listen, advertise: { host: isName ? typed.host : typed.ips[0], port: typed.port ?? 0 } };
}

/** All addresses of this machine that have the IP version of `like`. */
function allAddresses(like: string, port = DEFAULT_PORT): Address {
  return { host: isIP(like) === 6 ? "::" : "0.0.0.0", port };
}

/**
 * The addresses of a member that gets a new `--advertise-addr`, or keeps its own. Its listen
 * address stays the same.
 * @throws NodeError `invalid-argument` for addresses that other nodes cannot use.
 */
export async function renewAddresses(
  request: Pick<AddressRequest, "listenAddress" | "advertiseAddress" | "dataPathAddress">,
  { listenAddress, advertiseAddress }: MemberAddresses,
  host: Host,
): Promise<MemberAddresses> {
  const isListenDefault = ["", DOCKER_LISTEN_DEFAULT].includes(request.listenAddress);
  if (isListenDefault && request.advertiseAddress === "") {
    await assertDataPath(request.dataPathAddress, parseAddress(advertiseAddress).host, host);
    return { listenAddress, advertiseAddress };
  }
  const { listen, advertise } = await chooseAddresses(
    {
      started: listenAddress,
      listenAddress: request.listenAddress,
      advertiseAddress: request.advertiseAddress || advertiseAddress,
      dataPathAddress: request.dataPathAddress,
    },
    host,
  );
  return memberAddresses(listen, advertise);
}

/** The addresses to store, when the actual port is known. */
export function memberAddresses(listening: Address, advertise: Address): MemberAddresses {
  const { host, port } = advertise;
  return {
    listenAddress: formatAddress(listening),
    advertiseAddress: formatAddress({ host, port: port === 0 ? listening.port : port }),
  };
}

/**
 * The value of `--listen-addr`. That of `run` has priority, because it is used again after a
 * restart.
 */
async function namedListenAddress(
  { started, listenAddress }: AddressRequest,
  host: Host,
): Promise<Address | undefined> {
  const atStart = started === undefined ? undefined : parseAddress(started);
  if (listenAddress === "" || listenAddress === DOCKER_LISTEN_DEFAULT) return atStart;
  const requested = await resolveListenAddress(listenAddress, host);
  if (atStart === undefined) return requested;
  const isSame =
    requested.host === atStart.host && (atStart.port === 0 || requested.port === atStart.port);
  if (isSame) return requested;
  throw invalidAddress(
    listenAddress,
    "--listen-addr",
    `this node was started with \`run --listen-addr ${formatAddress(atStart)}\`. Omit one of them`,
  );
}

/**
 * For a node that listens on all addresses: the source address of packets to `remote`, or the only
 * address that other machines can reach.
 */
async function outsideAddress(remote: string | undefined, host: Host): Promise<string> {
  const source = remote === undefined ? undefined : await host.sourceTowards(remote);
  if (source !== undefined) return source;
  const found = outsideAddresses(host);
  const ipv4 = found.filter(({ address }) => isIP(address) === 4);
  const [first, ...others] = ipv4.length > 0 ? ipv4 : found;
  if (first === undefined) return "127.0.0.1";
  if (others.length === 0) return first.address;
  const all = [first, ...others].map((one) => `${one.address} on ${one.interfaceName}`);
  throw new NodeError(
    "invalid-argument",
    `this machine has several addresses: ${all.join(", ")}. Nothing changed. Choose with` +
      " --advertise-addr the one at which other nodes reach it.",
  );
}

/** Whether an IP address leads to this machine. */
export function isLocalAddress(address: string, host: Pick<Host, "addresses">): boolean {
  // All of 127.0.0.0/8 belongs to this machine.
  return isLoopback(address) || host.addresses().some((own) => own.address === address);
}

/**
 * The address of this machine at which packets for the advertised address arrive, and from which
 * replies leave.
 */
export async function resolveLocalAddress(addresses: MemberAddresses, host: Host): Promise<string> {
  const advertised = parseAddress(addresses.advertiseAddress).host;
  if (!isBehindNat(advertised, host)) return advertised;
  const listening = parseAddress(addresses.listenAddress).host;
  if (!isUnspecified(listening) && isIP(listening) === isIP(advertised)) return listening;
  const first = outsideAddresses(host).find(({ address }) => isIP(address) === isIP(advertised));
  return (await host.sourceTowards(advertised)) ?? first?.address ?? advertised;
}

function isInterface(name: string, host: Host): boolean {
  return host.addresses().some(({ interfaceName }) => interfaceName === name);
}
