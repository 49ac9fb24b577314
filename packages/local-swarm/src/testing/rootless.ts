import { chown, mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { Host } from "@waggle/test-hosts";
import type { LocalNode, LocalNodeOptions } from "../index.ts";
import { createTestNode } from "./test-node.ts";
import { waitUntil } from "./wait-until.ts";

const NOBODY = 65_534;

/**
 * Runs a command as the user nobody. Its only privilege is to read all files, since the repository
 * may be root's.
 */
const AS_NOBODY: readonly string[] = [
  ...["setpriv", `--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"],
  ...["--securebits=+no_setuid_fixup", "--inh-caps=+dac_read_search"],
  ...["--ambient-caps=+dac_read_search", "--"],
];

/**
 * A node on a test host that does not run as root. By default it listens on the host's address and
 * has no Engine.
 */
export async function createRootlessNode(
  host: Host,
  options: Partial<LocalNodeOptions> = {},
): Promise<LocalNode> {
  const { name = host.name } = options;
  await mkdir(join(host.directory, name), { mode: 0o700 });
  await chown(join(host.directory, name), NOBODY, NOBODY);
  return createTestNode({
    name,
    directory: host.directory,
    launcher: host.command(AS_NOBODY),
    listenAddress: `${host.address}:2377`,
    engine: "none",
    ...options,
  });
}

/**
 * A command that answers HTTP and UDP on `PORT` with its name, such as `web.2`. At `/env/NAME` it
 * answers with a variable, and at `/via/NAME` with the answer of the address in that variable.
 */
export const NAME_SERVER: readonly string[] = [
  process.execPath,
  "-e",
  `const { env } = process;
  const name = env.WAGGLE_SERVICE_NAME + "." + env.WAGGLE_TASK_SLOT;
  const server = require("node:http").createServer(async ({ url }, response) => {
    const [, kind, variable] = url.split("/");
    if (kind !== "via") return response.end(kind === "env" ? env[variable] : name);
    const answer = await fetch("http://" + env[variable]).catch(() => undefined);
    response.writeHead(answer ? 200 : 502).end(await answer?.text());
  }).listen(env.PORT);
  server.keepAliveTimeout = 0;
  const socket = require("node:dgram").createSocket("udp4").bind(env.PORT);
  socket.on("message", (_, { port, address }) => socket.send(name, port, address));
  process.on("SIGTERM", () => server.close(() => process.exit(0)));`,
];

/** Sends one HTTP request from the host. @throws if it fails. */
export function get(host: Host, url: string): Promise<string> {
  return host.run(["curl", "-sS", "--fail-with-body", "-m", "10", url]);
}

/** Sends one datagram from the host, and resolves to the response. @throws if there is none. */
export function askUdp(host: Host, address: string, port: number): Promise<string> {
  const script = 'exec 3<>"/dev/udp/$1/$2"; echo >&3; timeout 2 dd bs=100 count=1 status=none <&3';
  return host.run(["bash", "-c", script, "ask", address, String(port)]);
}

/** Repeats the request until each of the expected responses has been seen. */
export async function untilAnswers(
  ask: () => Promise<string>,
  answers: readonly string[],
): Promise<void> {
  const seen = new Set<string>();
  await waitUntil(`the answers ${answers.join(", ")}`, async () => {
    seen.add((await ask()).trim());
    if (answers.every((answer) => seen.has(answer))) return true;
    throw new Error([...seen].join(", "));
  });
}
