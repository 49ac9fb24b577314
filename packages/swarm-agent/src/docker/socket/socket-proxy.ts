import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { createConnection } from "node:net";
import { systemCodeOf } from "../../errors.ts";
import { SOCKET_PROXY_CHECK_MS } from "../limits.ts";

/** Startup timeout of the proxy process that serves the Docker socket in containers. */
const SOCKET_PROXY_START_MS = 60_000;

/** Linux opens a socket's file only with this flag. Node has no constant for it. */
const O_PATH = 0o10000000;

/**
 * The proxy's source code, inlined so that the process depends on no file that an upgrade replaces.
 */
const PROGRAM = `
const [path, target] = process.argv.slice(1);
process.title = "waggle-socket " + target;
process.umask(0o177);
const server = net.createServer({ allowHalfOpen: true }, (client) => {
  const api = net.connect({ path: target, allowHalfOpen: true });
  client.on("error", () => api.destroy()).pipe(api);
  api.on("error", () => client.destroySoon()).pipe(client);
});
server.on("error", (error) => server.listening || console.log(error.message));
server.listen(path, () => {
  const file = fs.openSync(path, ${O_PATH});
  setInterval(() => fs.fstatSync(file).nlink > 0 || process.exit(), ${SOCKET_PROXY_CHECK_MS});
  console.log("listening");
});`;

/**
 * Makes sure that a Unix socket at `path` passes its connections on to `target`, also after this
 * process has ended.
 *
 * A bind mount pins the socket's inode, but a restarted server creates a new one. So a detached
 * proxy process listens at `path`. It ends when the file and all hard links to it are deleted. A
 * new file has the mode 0600. Linux only.
 * @throws if the socket cannot be created.
 */
export async function ensureProxySocket(path: string, target: string): Promise<void> {
  if (!(await isDead(path))) return;
  await rm(path, { force: true });
  const child = spawn(process.execPath, ["-e", PROGRAM, "--", path, target], {
    cwd: "/",
    env: {},
    detached: true,
    stdio: ["ignore", "pipe", "ignore"],
  });
  await once(child, "spawn");
  const timer = setTimeout(() => child.kill("SIGKILL"), SOCKET_PROXY_START_MS);
  let answer = "its process did not start";
  for await (const text of child.stdout) {
    answer = String(text).trim();
    break;
  }
  clearTimeout(timer);
  child.unref();
  if (answer !== "listening") throw new Error(`could not create the socket ${path}: ${answer}`);
}

/**
 * Whether it is certain that no process listens. Other failures, such as a full queue, prove
 * nothing.
 */
export async function isDead(path: string): Promise<boolean> {
  const socket = createConnection({ path });
  try {
    await once(socket, "connect");
    return false;
  } catch (error) {
    return ["ENOENT", "ECONNREFUSED"].includes(systemCodeOf(error) ?? "");
  } finally {
    socket.destroy();
  }
}
