import { isIP } from "node:net";
import { RelayError } from "./errors.ts";
import { ID_LENGTH_MAX } from "./limits.ts";
import type { Address, Listener, Peer, Target } from "./types.ts";

export function checkListener({ id, protocol, host, port, pool, proxyProtocol }: Listener): void {
  checkId("the id of a listener", id);
  checkOneOf(`listener ${id}: protocol`, protocol, ["tcp", "udp"]);
  checkHost(`listener ${id}: host`, host);
  checkInteger(`listener ${id}: port`, port, [0, 65_535]);
  checkId(`listener ${id}: pool`, pool);
  if (proxyProtocol === undefined) return;
  checkOneOf(`listener ${id}: proxyProtocol`, proxyProtocol, [1, 2]);
  if (protocol === "udp") throw invalid(`listener ${id}: the PROXY protocol needs TCP`);
}

export function checkTarget({ id, protocol, pool, address, peer, pid }: Target): void {
  checkId("the id of a target", id);
  checkOneOf(`target ${id}: protocol`, protocol, ["tcp", "udp"]);
  checkId(`target ${id}: pool`, pool);
  if ((address === undefined) === (peer === undefined))
    throw invalid(`target ${id} needs either an address or a peer`);
  if (address !== undefined) checkAddress(`target ${id}`, address);
  if (pid !== undefined) checkInteger(`target ${id}: pid`, pid, [1, 2 ** 31 - 1]);
}

export function checkPeer({ id, address }: Peer): void {
  checkId("the id of a peer", id);
  if (address !== undefined) checkAddress(`peer ${id}`, address);
}

function checkAddress(name: string, { host, port }: Address): void {
  checkId(`${name}: host`, host);
  checkInteger(`${name}: port`, port, [1, 65_535]);
}

function checkId(name: string, id: unknown): void {
  if (typeof id !== "string" || id === "" || id.length > ID_LENGTH_MAX)
    throw invalid(`${name} must have 1 to ${ID_LENGTH_MAX} characters`);
}

function checkOneOf<T>(name: string, value: T, allowed: readonly T[]): void {
  if (!allowed.includes(value))
    throw invalid(`${name} must be ${allowed.join(" or ")}, not ${String(value)}`);
}

function checkHost(name: string, host: string): void {
  if (isIP(host) === 0) throw invalid(`${name} must be an IP address, not "${host}"`);
}

export function checkInteger(name: string, value: number, range: readonly [number, number]): void {
  const [min, max] = range;
  if (!Number.isInteger(value) || value < min || value > max)
    throw invalid(`${name} must be an integer from ${min} to ${max}, not ${value}`);
}

export function invalid(message: string, cause?: unknown): RelayError {
  return new RelayError("invalid-argument", message, { cause });
}
