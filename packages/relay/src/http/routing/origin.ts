import { BlockList, isIP, isIPv6 } from "node:net";
import type { TrustedProxies } from "../../http-types.ts";
import {
  type Client,
  networkOf,
  type Origin,
  plainAddress,
  type Remote,
} from "../clients/client.ts";
import { itemsOf } from "../fields.ts";

/** An item of `X-Forwarded-For`. Some proxies add the client's port. */
const HOP = /^(?:\[([\da-f:.]+)\]|([\d.]+))(?::\d+)?$|^([\da-f:.]+)$/;

const lists = new WeakMap<TrustedProxies, BlockList>();

/** Whether the other end of a connection is a trusted proxy. */
export function isProxy({ address, isUnknown }: Remote, proxies: TrustedProxies): boolean {
  return !isUnknown && isTrusted(proxies, address);
}

function isTrusted(proxies: TrustedProxies, address: string): boolean {
  if (proxies.subnets.length === 0) return false;
  let list = lists.get(proxies);
  if (list === undefined) lists.set(proxies, (list = toSubnetList(proxies)));
  return list.check(address, familyOf(address));
}

/** @throws if a subnet is invalid. */
export function toSubnetList({ subnets }: TrustedProxies): BlockList {
  const list = new BlockList();
  for (const subnet of subnets) {
    const [, address = "", bits = isIPv6(address) ? 128 : 32] =
      /^([^/]+)(?:\/(\d+))?$/.exec(subnet) ?? [];
    list.addSubnet(address, Number(bits), familyOf(address));
  }
  return list;
}

/**
 * The origin of a request. Each proxy appends the address of its own peer. So the client is the
 * last address that is not trusted, and the client itself has written all earlier ones.
 */
export function originOf(
  client: Client,
  rawHeaders: readonly string[],
  proxies: TrustedProxies,
): Origin {
  if (!isProxy(client, proxies)) return client;
  let { address, scheme } = client;
  for (const item of itemsNamed(rawHeaders, "x-forwarded-for").reverse()) {
    const [, inBrackets, ipv4, ipv6] = HOP.exec(item) ?? [];
    const hop = inBrackets ?? ipv4 ?? ipv6 ?? "";
    if (isIP(hop) === 0) break;
    address = plainAddress(hop);
    if (!isTrusted(proxies, address)) break;
  }
  const named = itemsNamed(rawHeaders, "x-forwarded-proto").at(-1);
  if (named === "https" || named === "wss") scheme = "https";
  else if (named === "http" || named === "ws") scheme = "http";
  return { address, network: networkOf(address), scheme, isForwarded: true };
}

function itemsNamed(rawHeaders: readonly string[], name: string): string[] {
  return rawHeaders.flatMap((value, at) =>
    at % 2 === 1 && rawHeaders[at - 1]?.toLowerCase() === name ? itemsOf(value) : [],
  );
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
