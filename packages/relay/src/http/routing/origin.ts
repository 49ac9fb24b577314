import { isIP } from "node:net";
import type { Route, TrustedProxies } from "../../http-types.ts";
import {
  addressOf,
  type Client,
  networkOf,
  type Origin,
  plainAddress,
  type Remote,
} from "../clients/client.ts";
import { itemsOf } from "../fields.ts";
import { isInSubnets } from "./subnets.ts";

/** An item of `X-Forwarded-For`. Some proxies add the client's port. */
const HOP = /^(?:\[([\da-f:.]+)\]|([\d.]+))(?::\d+)?$|^([\da-f:.]+)$/;

/** Whether the other end of a connection is a trusted proxy. */
export function isProxy({ address, isUnknown }: Remote, proxies: TrustedProxies): boolean {
  return !isUnknown && isInSubnets(proxies.subnets, address);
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
  let isUnknown = false;
  for (const item of itemsNamed(rawHeaders, "x-forwarded-for").reverse()) {
    const [, inBrackets, ipv4, ipv6] = HOP.exec(item) ?? [];
    const hop = inBrackets ?? ipv4 ?? ipv6 ?? "";
    isUnknown = isIP(hop) === 0;
    if (isUnknown) break;
    address = plainAddress(hop);
    if (!isInSubnets(proxies.subnets, address)) break;
  }
  const named = itemsNamed(rawHeaders, "x-forwarded-proto").at(-1);
  if (named === "https" || named === "wss") scheme = "https";
  else if (named === "http" || named === "ws") scheme = "http";
  return { address, network: networkOf(address), scheme, isUnknown, isForwarded: true };
}

/** Whether the allow list of a route admits the client. An unknown client is on no list. */
export function isAllowed({ address, isUnknown }: Origin, { allow }: Route): boolean {
  return allow === undefined || (!isUnknown && isInSubnets(allow, address));
}

/**
 * Whether a proxy has named the client. Otherwise an allow list admits or refuses all clients of a
 * proxy alike, as when it lists the addresses of a CDN.
 */
export function isReported({ address, isForwarded }: Origin, { socket }: Client): boolean {
  return isForwarded === true || address !== addressOf(socket);
}

function itemsNamed(rawHeaders: readonly string[], name: string): string[] {
  return rawHeaders.flatMap((value, at) =>
    at % 2 === 1 && rawHeaders[at - 1]?.toLowerCase() === name ? itemsOf(value) : [],
  );
}
