import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer, isIPv6, type Server } from "node:net";
import { messageOf } from "../errors.ts";
import type { Listener, RelayProblem } from "../types.ts";

/** Connections that wait to be accepted. The system may allow fewer. */
const BACKLOG = 4096;

/** Holds a burst of datagrams while the process is busy. The system may allow less. */
const UDP_RECEIVE_BYTES = 4 * 1024 * 1024;

export async function bindTcp({ host, port, ipv6Only = false }: Listener): Promise<Server> {
  const server = createServer().listen({ host, port, ipv6Only, backlog: BACKLOG });
  await once(server, "listening");
  return server;
}

/**
 * Re-listens on a server received from another process, because Node has reduced the listen backlog
 * for all processes that share it.
 */
export function takeShared(received: Server): Server {
  return createServer().listen(received, BACKLOG);
}

export async function bindUdp({ host, port, ipv6Only = false }: Listener): Promise<Socket> {
  const socket = createSocket(isIPv6(host) ? { type: "udp6", ipv6Only } : { type: "udp4" });
  try {
    await once(socket.bind(port, host), "listening");
  } catch (error) {
    socket.close();
    throw error;
  }
  try {
    socket.setRecvBufferSize(UDP_RECEIVE_BYTES);
  } catch {
    // The default size stays.
  }
  return socket;
}

/** Explains why the listener's port could not be opened. */
export function problemOf({ id, protocol, host, port }: Listener, error: unknown): RelayProblem {
  const { code = "UNKNOWN" } = error as NodeJS.ErrnoException;
  const reasons: Partial<Record<string, string>> = {
    EADDRINUSE: "another program uses it. Stop that program, or use another port",
    EACCES: `this user may not open it. Use a port from 1024, or on Linux run \`sudo sysctl net.ipv4.ip_unprivileged_port_start=${port}\``,
    EADDRNOTAVAIL: "this machine does not have the address",
  };
  const message = `cannot open port ${port}/${protocol} on ${host}: ${reasons[code] ?? messageOf(error)}`;
  return { listenerId: id, code, message };
}
