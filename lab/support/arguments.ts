import { messageOf } from "@waggle/node/internal";

/**
 * Returns the result of `parse`. If that throws, prints the error and the usage, and exits with
 * status 2.
 */
export function parseOrExit<T>(usage: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    console.error(`${messageOf(error)}\n${usage}`);
    return process.exit(2);
  }
}
