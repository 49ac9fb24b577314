import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  createHosts,
  type Host,
  type Hosts,
  provideBuildx,
  setUpSsh,
  type SshAccess,
} from "@waggle/test-hosts";
import { type CommandOptions, type RunningCommand, startCommand } from "./run-command.ts";
import { installProgram } from "./test-node.ts";

interface ShellOptions extends CommandOptions {
  /** The address of each host name that the script can look up. */
  readonly names?: Readonly<Record<string, string>>;
}

/** A host from which a user controls bare servers over ssh. */
export interface Laptop extends SshAccess, AsyncDisposable {
  readonly hosts: Hosts;
  readonly host: Host;
  /**
   * `h1`, `h2`, … The data directory of root's node is also at `waggle` in the `directory` of each.
   */
  readonly servers: readonly Host[];
  /** Starts `swarm-node` on the laptop. */
  start(args: readonly string[], options?: CommandOptions): RunningCommand;
  /** Resolves to the output of `swarm-node`. @throws if it fails. */
  run(args: readonly string[], options?: CommandOptions): Promise<string>;
  /** Resolves to the output of lines for bash, which may use `swarm-node`. @throws if one fails. */
  shell(script: string, options?: ShellOptions): Promise<string>;
  close(): Promise<void>;
}

/**
 * Creates a laptop, and servers with sshd and Node but without systemd. With `engines`, each host
 * has an Engine, which is at the usual socket of a server and in the laptop's `DOCKER_HOST`. The
 * tags are `hosts` or `engines`, `sshd`, and `sudo` for the user `deploy`.
 *
 * ```ts
 * const laptop = await createLaptop({ servers: 3, engines: true });
 * // The other SSH users are root and guest.
 * for (const { name } of laptop.servers) await laptop.run(["machine", "add", `deploy@${name}`]);
 * await laptop.run(["deploy", "--yes"], { cwd: project });
 * await laptop.servers[0].run(["swarm-node", "node", "ls"]); // on a server, as root
 * await laptop.servers[0].crash();
 * // To bring it back: reconnect(), startEngine(), laptop.startSshd(server), `machine add`
 * await laptop.close();
 * ```
 */
export async function createLaptop(options: {
  readonly servers: number;
  readonly engines: boolean;
}): Promise<Laptop> {
  const { engines } = options;
  const ownFiles = Array.from({ length: options.servers }, (_, index) => `h${index + 1}`);
  const names = [...ownFiles, "laptop"];
  const hosts = await createHosts({ count: names.length, names, ownFiles, engines });
  const [host, servers] = [hosts.get("laptop"), ownFiles.map((name) => hosts.get(name))];
  const [access, program] = await Promise.all([setUpSsh(host, servers), install(host)]).catch(
    async (error: unknown) => {
      await hosts.close();
      throw error;
    },
  );
  const env = { ...access.env, DOCKER_HOST: `unix://${host.engineSocket}` };
  const startLine = (line: readonly string[], more?: CommandOptions): RunningCommand => {
    const [file, ...rest] = host.command(line);
    return startCommand(file, rest, { ...more, env: { ...env, ...more?.env } });
  };
  const start: Laptop["start"] = (args, more) =>
    startLine([process.execPath, program, ...args], more);
  const run: Laptop["run"] = (args, more) =>
    outputOf(start(args, more), `swarm-node ${args.join(" ")}`);
  const shell: Laptop["shell"] = async (script, more) => {
    const lines = `swarm-node() { "${process.execPath}" "${program}" "$@"; }\n${script}`;
    const prefix = more?.names === undefined ? [] : await withNames(host, more.names);
    const line = [...prefix, "bash", "-e", "-o", "pipefail", "-c", lines];
    return outputOf(startLine(line, { cwd: host.directory, ...more }), script);
  };
  const close = (): Promise<void> => hosts.close();
  return {
    ...access,
    env,
    hosts,
    host,
    servers,
    start,
    run,
    shell,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Resolves to the start of a command line that has its own `/etc/hosts`. */
async function withNames(
  { directory }: Host,
  names: Readonly<Record<string, string>>,
): Promise<string[]> {
  const file = join(directory, "hosts");
  await writeFile(
    file,
    Object.entries(names).map(([name, address]) => `${address} ${name}\n`),
  );
  return ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', file];
}

async function outputOf({ result }: RunningCommand, name: string): Promise<string> {
  const { code, stdout, stderr } = await result;
  if (code === 0) return stdout;
  throw new Error(`${name} failed (${code}): ${stdout}${stderr}`);
}

/**
 * Resolves to the built program. It is built here, because the laptop has no registry for the
 * libraries.
 */
async function install({ directory }: Host): Promise<string> {
  // A context that does not exist yet. Without one, commands would go to a node of the real
  // machine.
  const configuration = join(directory, ".config", "waggle");
  await mkdir(configuration, { recursive: true });
  await writeFile(join(configuration, "contexts.json"), '{ "current": "default", "contexts": {} }');
  await provideBuildx(join(directory, ".docker"));
  return process.env["WAGGLE_BUILT_PROGRAM"] ?? installProgram(join(directory, "swarm-node"));
}
