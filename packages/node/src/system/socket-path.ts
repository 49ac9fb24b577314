import { createConnection } from "node:net";
import { codeOf, NodeError } from "../base/errors.ts";
import { SOCKET_PATH_BYTES_MAX } from "../base/limits.ts";

/**
 * Checks that no other node listens on the socket. A socket that a crashed node left behind is
 * free.
 * @throws NodeError `invalid-argument` if the path is too long, `unavailable` if another node
 *   listens on it.
 */
export async function assertSocketFree(path: string): Promise<void> {
  if (Buffer.byteLength(path) > SOCKET_PATH_BYTES_MAX) {
    throw new NodeError(
      "invalid-argument",
      `the socket path is longer than ${SOCKET_PATH_BYTES_MAX} bytes, the limit of the operating system: ${path}.` +
        " Choose a shorter --data-dir or --socket.",
    );
  }
  if (await isServed(path)) {
    throw new NodeError(
      "unavailable",
      `another node listens on ${path}. Stop it first, or choose another --socket and --data-dir.`,
    );
  }
}

/** Whether a process listens on the Unix socket. */
export async function isServed(path: string): Promise<boolean> {
  const failure = await connectFailure(path);
  // EAGAIN: a process listens, but its queue is full.
  return failure === undefined || failure === "EAGAIN";
}

/** The error code of a connection to the Unix socket. `undefined` if it succeeds. */
export function connectFailure(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createConnection({ path });
    socket.once("connect", () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.once("error", (error) => resolve(codeOf(error)));
  });
}
