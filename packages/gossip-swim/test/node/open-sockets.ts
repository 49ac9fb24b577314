import { networkInterfaces } from "node:os";
import { expect, onTestFinished } from "vitest";
import type { Address } from "../../src/address.ts";
import type { SwimConnection } from "../../src/node/connection.ts";
import type { SwimSocketsOptions } from "../../src/node/options.ts";
import { createSwimSockets, type SwimSockets } from "../../src/node/sockets.ts";

/** A loopback address that no other test uses at the same time. */
export const HOST: string = process.env["TEST_HOST"] ?? "127.0.0.1";

/** Whether this machine has IPv6 at all: containers often have not. */
export const hasIpv6: boolean = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === "::1");

export interface OpenSockets {
  readonly sockets: SwimSockets;
  readonly address: Address;
  readonly packets: { readonly from: Address; readonly text: string }[];
  readonly connections: SwimConnection[];
}

/** Sockets on the loopback that keep what comes in, and are closed after the test. */
export async function openSockets(options: Partial<SwimSocketsOptions> = {}): Promise<OpenSockets> {
  const packets: OpenSockets["packets"] = [];
  const connections: SwimConnection[] = [];
  const sockets = await createSwimSockets({
    host: HOST,
    port: 0,
    onPacket: (from, bytes) => packets.push({ from, text: Buffer.from(bytes).toString() }),
    onConnection: (connection) => connections.push(connection),
    ...options,
  });
  onTestFinished(() => sockets.close());
  return { sockets, address: sockets.address, packets, connections };
}

/** Looks again and again until it is as expected; patient, because the machine may be busy. */
export function eventually<T>(read: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(read, { interval: 2, timeout: 30_000 });
}

/** Everything that comes until the other side ends. */
export async function readAll(connection: SwimConnection): Promise<string> {
  return Buffer.concat(await listOf(connection.frames)).toString();
}

/** All that comes, in order. */
export async function listOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}
