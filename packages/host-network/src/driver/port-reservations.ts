import { createSocket } from "node:dgram";
import { once } from "node:events";
import { holdAddress } from "./lock.ts";
import type { PublishedPort } from "../types.ts";

type Port = Pick<PublishedPort, "protocol" | "publishedPort">;

/** Formats a port, such as `53/udp`. */
export function nameOf({ protocol, publishedPort }: Port): string {
  return `${publishedPort}/${protocol}`;
}

/**
 * Reserves published ports, so that no other program of this host uses them. The kernel redirects
 * or refuses all connections before they reach these sockets.
 */
export class PortReservations {
  readonly #held = new Map<string, () => Promise<void>>();

  isHeld(port: Port): boolean {
    return this.#held.has(nameOf(port));
  }

  /** Returns whether the port is now reserved. */
  async reserve(port: Port, { withIpv6 }: { readonly withIpv6: boolean }): Promise<boolean> {
    if (this.isHeld(port)) return true;
    const hold = port.protocol === "tcp" ? holdTcp : holdUdp;
    const release = await hold(port.publishedPort, withIpv6 ? "::" : "0.0.0.0");
    if (release === undefined) return false;
    this.#held.set(nameOf(port), release);
    return true;
  }

  /** Releases all other ports. */
  async keepOnly(ports: readonly Port[]): Promise<void> {
    const kept = new Set(ports.map(nameOf));
    for (const [name, release] of this.#held) {
      if (kept.has(name)) continue;
      this.#held.delete(name);
      await release();
    }
  }
}

function holdTcp(port: number, host: string): Promise<(() => Promise<void>) | undefined> {
  return holdAddress({ host, port, exclusive: true }).catch(() => undefined);
}

async function holdUdp(port: number, address: string): Promise<(() => Promise<void>) | undefined> {
  const socket = createSocket(address === "::" ? "udp6" : "udp4");
  try {
    socket.bind({ address, port, exclusive: true });
    await once(socket, "listening");
  } catch {
    socket.close();
    return undefined;
  }
  socket.on("error", () => undefined);
  return async () => {
    socket.close();
    await once(socket, "close");
  };
}
