import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { LOOPBACK } from "../base/addresses.ts";
import type { PortClaims } from "../base/platform.ts";
import { LOCAL_PORT_MAX, LOCAL_PORT_MIN } from "../task-networks/limits.ts";

/** Only the even ports are chosen. */
const PORT_COUNT = (LOCAL_PORT_MAX + 1 - LOCAL_PORT_MIN) / 2;

/**
 * Chooses ports on which other processes will listen later. Until then, the system regards such a
 * port as free. So the ports are outside its ephemeral range, and each has a lock: a UDP socket on
 * the next, odd port. Other nodes on this machine cannot bind that one, whichever user runs them,
 * and the system frees it when this process ends.
 */
export class LockedPorts implements PortClaims {
  readonly #locks = new Map<number, Socket>();
  #next: number;
  #isClosed = false;

  /**
   * `first` is the first port to try. By default it is random, so that nodes seldom try the same
   * ports.
   */
  constructor(first = LOCAL_PORT_MIN + 2 * randomInt(PORT_COUNT)) {
    this.#next = first;
  }

  /**
   * Claims a port that is free for TCP and UDP. Ports are allocated round-robin, because late
   * packets and closed connections of the previous task can disturb the next one.
   * @throws if there is none.
   */
  async claimFree(): Promise<number> {
    for (let tried = 0; tried < PORT_COUNT; tried++) {
      if (this.#isClosed) throw new Error("the node is stopping");
      const port = this.#next;
      this.#next = port + 2 > LOCAL_PORT_MAX ? LOCAL_PORT_MIN : port + 2;
      if (this.#locks.has(port)) continue;
      // The lock comes first: the check opens the port, which would disturb a task of another node.
      if ((await this.#lock(port)) && (await isFree(port))) return port;
      this.release(port);
      await nextTurn();
    }
    throw new Error(`this machine has no free port from ${LOCAL_PORT_MIN} to ${LOCAL_PORT_MAX}`);
  }

  /**
   * Claims a port that was chosen earlier. Ports in data from before 0.1.0 are outside the range,
   * and get no lock.
   */
  keep(port: number): void {
    const isInRange = port >= LOCAL_PORT_MIN && port <= LOCAL_PORT_MAX;
    if (isInRange && !this.#isClosed && !this.#locks.has(port)) void this.#lock(port);
  }

  release(port: number): void {
    this.#locks.get(port)?.close();
    this.#locks.delete(port);
  }

  close(): void {
    this.#isClosed = true;
    for (const port of this.#locks.keys()) this.release(port);
  }

  #lock(port: number): Promise<boolean> {
    const socket = createSocket("udp4").unref();
    this.#locks.set(port, socket);
    return bind(socket, port + 1, LOOPBACK);
  }
}

async function isFree(port: number): Promise<boolean> {
  // On macOS, a TCP port is in use only for the same address. `undefined` is all addresses, with
  // IPv6 if there is any.
  for (const host of [LOOPBACK, "0.0.0.0", undefined]) {
    if (!(await isFreeForTcp(port, host))) return false;
  }
  const socket = createSocket("udp4");
  const isBound = await bind(socket, port);
  await once(socket.close(), "close");
  return isBound;
}

export async function isFreeForTcp(port: number, host: string | undefined): Promise<boolean> {
  const server = createServer((socket) => socket.destroy()).listen({ port, host });
  try {
    await once(server, "listening");
  } catch {
    return false;
  }
  await once(server.close(), "close");
  return true;
}

function bind(socket: Socket, port: number, host?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const fail = (): void => resolve(false);
    socket.on("error", fail).on("close", fail);
    socket.bind(port, host, () => resolve(true));
  });
}
