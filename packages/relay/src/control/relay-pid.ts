import { readlinkSync, statSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { PID_FILE_NAME, SOCKET_NAME } from "./messages.ts";

/** Records this process as the owner of the socket that it has just opened. */
export function writeRelayPid(directory: string): void {
  writeFileSync(join(directory, PID_FILE_NAME), `${process.pid}\n${readSocketStamp(directory)}`);
}

/**
 * The pid of the process that has opened the relay's socket. It is valid only while a connection to
 * that process is open. `undefined` if the file is about another socket: a relay from before 0.1.0
 * leaves it as it is.
 */
export async function readRelayPid(directory: string): Promise<number | undefined> {
  try {
    const [first, stamp] = (await readFile(join(directory, PID_FILE_NAME), "utf8")).split("\n");
    const pid = Number(first);
    return Number.isInteger(pid) && pid > 1 && stamp === readSocketStamp(directory)
      ? pid
      : undefined;
  } catch {
    return undefined;
  }
}

/** Identifies the socket file and the pid namespace. Each relay creates a new socket file. */
function readSocketStamp(directory: string): string {
  const { ino, mtimeNs } = statSync(join(directory, SOCKET_NAME), { bigint: true });
  return `${ino} ${mtimeNs} ${pidNamespace()}`;
}

function pidNamespace(): string {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    // Only Linux has PID namespaces.
    return "";
  }
}

/**
 * Kills the primary process and its workers, which may be frozen too and would keep the ports. They
 * are one process group, unless the option `command` starts the relay as a child process.
 */
export function killRelay(pid: number): void {
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, "SIGKILL");
      return;
    } catch {
      // There is no such group, or the process has just ended.
    }
  }
}
