import { once } from "node:events";
import { createServer, type ListenOptions } from "node:net";
import { HostNetworkError } from "../errors.ts";

/**
 * Ensures that only one process manages a table. The lock is an abstract Unix socket: the kernel
 * removes it when the process ends, and each network namespace has its own.
 * @returns A function that releases the lock.
 * @throws HostNetworkError `in-use`.
 */
export async function lockTable(table: string): Promise<() => Promise<void>> {
  try {
    return await holdAddress({ path: `\0@waggle/host-network/${table}` });
  } catch (cause) {
    throw new HostNetworkError(
      "in-use",
      `another process manages the networks of this host (table ${table}); nothing was changed`,
      { cause },
    );
  }
}

/** Listens only to keep others from the address. Resolves to a release function. */
export async function holdAddress(address: ListenOptions): Promise<() => Promise<void>> {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(address), "listening");
  return async () => {
    server.close();
    await once(server, "close");
  };
}
