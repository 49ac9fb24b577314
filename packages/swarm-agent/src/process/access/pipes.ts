import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, fchownSync, openSync } from "node:fs";
import { Socket } from "node:net";

/**
 * Creates three pipes, prints the pid of a process that holds them as descriptors 4, 5 and 6, and
 * waits for its input to end.
 */
const HOLDER_SCRIPT = `exec 3<&0
: | (exec 4<&0; : | (exec 5<&0; : | exec /bin/sh -c 'echo $$; read -r line <&3' 6<&0))`;

const FIRST_HELD_FD = 4;

/** One standard stream of a command. */
export interface Pipe {
  /** The command's end. Close it after the command was started. */
  readonly fd: number;
  readonly socket: Socket;
}

/**
 * Creates pipes for stdin, stdout and stderr, where `wanted` says so. Only on Linux. Node would
 * give a child sockets, and with these it cannot open `/dev/stdin` or `/dev/stderr`, as many
 * scripts do. Opening those paths also requires that the command's user owns the pipes.
 */
export async function createPipes(
  wanted: readonly boolean[],
  uid: number | undefined,
): Promise<readonly (Pipe | undefined)[]> {
  const holder = spawn("/bin/sh", ["-c", HOLDER_SCRIPT], { cwd: "/", env: {} });
  const opened: number[] = [];
  const open = (path: string, flags: number): number => {
    const fd = openSync(path, flags);
    opened.push(fd);
    return fd;
  };
  try {
    await once(holder, "spawn");
    const line = await holder.stdout.iterator({ destroyOnReturn: false }).next();
    const ends = wanted.map((isWanted, index) => {
      if (!isWanted) return undefined;
      const path = `/proc/${Number(line.value)}/fd/${FIRST_HELD_FD + index}`;
      const [reader, writer] = [open(path, constants.O_RDONLY), open(path, constants.O_WRONLY)];
      if (uid !== undefined) fchownSync(reader, uid, -1);
      return index === 0 ? { fd: reader, own: writer } : { fd: writer, own: reader };
    });
    return ends.map(
      (end, index) =>
        end && {
          fd: end.fd,
          socket: new Socket({ fd: end.own, readable: index > 0, writable: index === 0 }),
        },
    );
  } catch (error) {
    for (const fd of opened) closeSync(fd);
    throw error;
  } finally {
    // If the program did not start, there are no streams.
    for (const stream of holder.pid === undefined ? [] : holder.stdio) stream?.destroy();
  }
}
