import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { Daemon } from "./daemon.ts";
import type { Host } from "./host.ts";

/** Time for a registry to listen after its start, which takes a tenth of a second. */
const REGISTRY_START_TIMEOUT_MS = 20_000;

const PORT = 5000;

export interface RegistryOptions {
  /** With a password: who may push and pull. Default: everybody. */
  readonly username?: string;
  readonly password?: string;
}

/** A registry of images on a host. */
export interface Registry extends AsyncDisposable {
  /**
   * First part of the names of its images, `ADDRESS:PORT`. The Engines of all hosts of the set take
   * it without TLS. On its own host the registry is at `127.0.0.1:5000` too.
   */
  readonly address: string;
  /**
   * Ends the registry. Its images stay until the hosts are closed, and a later registry on that
   * host has them.
   */
  stop(): Promise<void>;
}

/**
 * Starts Debian's `docker-registry` on a host, where it serves that set of hosts alone. One host
 * has one at a time.
 */
export async function startRegistry(
  host: Host,
  { username, password }: RegistryOptions = {},
): Promise<Registry> {
  if ((username === undefined) !== (password === undefined)) {
    throw new TypeError("a registry takes a username and a password, or neither; none was started");
  }
  const directory = join(host.directory, "registry");
  const [configFile, usersFile, logFile] = ["config.json", "users", "log"].map((name) =>
    join(directory, name),
  ) as [string, string, string];
  await mkdir(directory, { recursive: true });
  if (username !== undefined && password !== undefined) {
    const command = ["htpasswd", "-niB", username] as const;
    await writeFile(usersFile, await runCommand(command, { input: `${password}\n` }));
  }
  const config = {
    version: 0.1,
    storage: {
      filesystem: { rootdirectory: join(directory, "images") },
      delete: { enabled: true },
    },
    http: { addr: `:${PORT}` },
    ...(username === undefined ? {} : { auth: { htpasswd: { realm: "test", path: usersFile } } }),
  };
  // JSON is YAML, which the registry reads.
  await writeFile(configFile, JSON.stringify(config));
  await writeFile(logFile, "");
  const daemon = await Daemon.start({
    what: `the registry on ${host.name}`,
    argv: host.command(["docker-registry", "serve", configFile]),
    logFile,
    timeoutMs: REGISTRY_START_TIMEOUT_MS,
    isReady: async () => (await readFile(logFile, "utf8")).includes("listening on"),
  });
  const stop = (): Promise<void> => daemon.end("SIGTERM");
  return { address: `${host.address}:${PORT}`, stop, [Symbol.asyncDispose]: stop };
}
