import { once } from "node:events";
import { get } from "node:http";
import { createConnection, type Socket } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** How long `dial-stdio` and `machine add` wait for a node's answer to a ping. */
const PING_TIMEOUT_MS = 20_000;

/**
 * How often `dial-stdio` reports the state of its node. A context changes to another manager after
 * 4 s without a report.
 */
const DIAL_REPORT_INTERVAL_MS = 1_000;

/** Written out here, because loading `@waggle/node` would slow down each connection. */
const [ROOT_DIRECTORY, SHARED_SOCKET] = ["/var/lib/waggle", "/run/waggle/docker.sock"];

/**
 * Where this user may find a node: at the socket that the environment names, or at their own and
 * then at root's.
 */
export function usualSockets(env: Readonly<Record<string, string | undefined>>): string[] {
  const { WAGGLE_SOCKET: socket, WAGGLE_DATA_DIR: named, XDG_DATA_HOME: data = "" } = env;
  if (socket) return [socket.replace(/^unix:\/\//, "")];
  if (named) return [join(named, "docker.sock")];
  const own =
    process.getuid?.() === 0
      ? ROOT_DIRECTORY
      : join(data || join(homedir(), ".local", "share"), "waggle");
  return [join(own, "docker.sock"), SHARED_SOCKET];
}

/**
 * Connects standard input and output to the first socket that answers. While the node answers,
 * standard error gets its state each second, as in `dial-stdio: state active/manager`. So the other
 * end notices a node that hangs or a machine that has vanished, even behind a long upload. A
 * failure is `dial-stdio: failed CODE SOCKET`.
 */
export async function dialStdio(sockets: readonly string[]): Promise<void> {
  let failure = "";
  for (const path of sockets) {
    const socket = createConnection({ path, allowHalfOpen: true });
    const code = await once(socket, "connect").then(
      () => undefined,
      (error: unknown) => String((error as NodeJS.ErrnoException).code),
    );
    if (code === undefined) return relay(socket, path);
    if (failure === "" || code !== "ENOENT") failure = `${code} ${path}`;
  }
  // A login shell may have left a line unfinished.
  process.stderr.write(`\ndial-stdio: failed ${failure}\n`);
  process.exitCode = 3;
}

async function relay(socket: Socket, path: string): Promise<never> {
  const { stdin, stdout, stderr } = process;
  const exit = (): never => process.exit();
  const finish = (): void => void stdout.write("", exit);
  for (const stream of [stdin, stdout, stderr]) stream.on("error", exit);
  socket.on("end", finish).on("error", finish);
  stdin.pipe(socket).pipe(stdout);
  for (;;) {
    const answer = await pingNode(path);
    if (answer !== undefined) stderr.write(`dial-stdio: state ${answer.state}\n`);
    await sleep(DIAL_REPORT_INTERVAL_MS);
  }
}

/** What a node says about itself, without asking a leader. */
export interface NodePing {
  /**
   * `active/manager` with a leader, `active/worker`, `inactive`, `pending`, `locked` or `error`.
   */
  readonly state: string;
  readonly version: string;
}

/** Resolves to `undefined` if nothing answers. */
export function pingNode(socketPath: string): Promise<NodePing | undefined> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(PING_TIMEOUT_MS);
    get({ socketPath, path: "/_ping", agent: false, signal }, (response) => {
      const { swarm = "inactive", server } = response.headers;
      response.on("error", () => undefined).resume();
      const [, version = ""] = /^Waggle\/(\S+)/.exec(String(server)) ?? [];
      resolve({ state: String(swarm), version });
    }).on("error", () => resolve(undefined));
  });
}
