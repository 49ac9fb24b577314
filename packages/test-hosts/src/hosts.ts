import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { provideBuildx } from "./buildx.ts";
import { createHost, dockerConfigOf, type Host } from "./host.ts";
import { HOSTS_MAX } from "./limits.ts";
import { limitMemory, memoryGroupOf } from "./memory.ts";
import { addressOf, createNetwork } from "./network.ts";
import { createOwnFiles } from "./own-files.ts";
import { MEMORY_GROUP_FILE, removeSet } from "./removal.ts";
import { missingForHosts } from "./requirements.ts";
import { claimSetDirectories, createSetDirectory, type SetDirectory } from "./set-directory.ts";

export interface HostsOptions {
  /** How many hosts, from 1 to 250. */
  readonly count: number;
  /**
   * Whether to start a Docker Engine on each host immediately. Otherwise `startEngine()` starts one
   * later.
   */
  readonly engines: boolean;
  /**
   * One name for each host: lower-case letters, digits and dashes, up to 15. Default: `h1`, `h2`, …
   */
  readonly names?: readonly string[];
  /** Flags of `dockerd`, such as `--live-restore`. */
  readonly engineFlags?: readonly string[];
  /** The `PATH` of the Engines of hosts, by their names. Default: that of this process. */
  readonly enginePaths?: Readonly<Record<string, string>> | undefined;
  /**
   * Names of hosts with their own `/etc`, `/run`, `/usr/local`, `/var/lib` and `/var/log`, on which
   * programs can be installed. Their Engine is at the usual socket too, and their commands start in
   * `/`. Default: none.
   */
  readonly ownFiles?: readonly string[];
  /**
   * The memory of hosts, by their names. Engine, containers and all other programs of a host share
   * it. Default: no limits.
   */
  readonly memoryBytes?: Readonly<Record<string, number>> | undefined;
  /** Keeps the hosts after this process exits, until `removeKeptHosts()`. Default: false. */
  readonly keep?: boolean;
}

/** A set of hosts on a network of their own. */
export interface Hosts extends AsyncDisposable {
  readonly all: readonly Host[];
  /** The host with that name. @throws if there is none. */
  get(name: string): Host;
  /** Removes the hosts and all that runs or is mounted on them. Can be called again. */
  close(): Promise<void>;
}

/**
 * Creates hosts and starts their Engines concurrently. Sets of hosts are isolated from each other,
 * also across processes. First removes the hosts that killed processes left behind.
 * @throws if this machine cannot run such hosts, or one does not start. Nothing is left behind
 *   then.
 */
export async function createHosts(options: HostsOptions): Promise<Hosts> {
  const names = checkNames(options);
  const missing = missingForHosts({ engines: options.engines });
  if (missing !== undefined) throw new Error(`no hosts were made: ${missing}`);
  await Promise.all((await claimSetDirectories("abandoned")).map(removeSet));

  const directory = await createSetDirectory({ keep: options.keep ?? false });
  try {
    const all = await createAll(directory, names, options);
    if (options.engines) await Promise.all(all.map((host) => host.startEngine()));
    return createSet(directory, all);
  } catch (error) {
    await removeSet(directory);
    throw error;
  }
}

/** Removes all sets that any process created with `keep`. Resolves to their number. */
export async function removeKeptHosts(): Promise<number> {
  const kept = await claimSetDirectories("kept");
  await Promise.all(kept.map(removeSet));
  return kept.length;
}

function checkNames({ count, names }: HostsOptions): readonly string[] {
  if (!Number.isInteger(count) || count < 1 || count > HOSTS_MAX) {
    throw new RangeError(`count must be a whole number from 1 to ${HOSTS_MAX}, not ${count}`);
  }
  if (names === undefined) return Array.from({ length: count }, (_, index) => `h${index + 1}`);
  if (names.length !== count || new Set(names).size !== count) {
    throw new RangeError(`names must be ${count} different names, not ${names.join(", ")}`);
  }
  const wrong = names.find((name) => !/^[a-z0-9][a-z0-9-]{0,14}$/.test(name));
  if (wrong !== undefined) {
    throw new RangeError(
      `"${wrong}" cannot name a host: use up to 15 lower-case letters, digits and dashes`,
    );
  }
  return names;
}

async function createAll(
  { path, controlGroup }: SetDirectory,
  names: readonly string[],
  { engineFlags = [], enginePaths = {}, ownFiles = [], memoryBytes = {} }: HostsOptions,
): Promise<Host[]> {
  const switchFile = join(path, ".switch");
  const parts = names.map((name, index) => {
    const root = join(path, name);
    const [net, uts] = [join(root, "net"), join(root, "uts")];
    const namespaces = { name, address: addressOf(index), port: `port${index + 1}`, net, uts };
    const ownGroup = `${controlGroup}/${name}`;
    return { namespaces, switchFile, root, controlGroup: ownGroup, engineFlags };
  });
  await Promise.all(parts.map(({ root }) => mkdir(join(root, "files"), { recursive: true })));
  await Promise.all(parts.map(({ root }) => provideBuildx(dockerConfigOf(root))));
  // Create mount namespaces before network namespaces. Otherwise they would inherit the network
  // namespaces' bind mounts, and keep a crashed host's network alive.
  const mounts: (string | undefined)[] = [];
  for (const { namespaces, root } of parts) {
    mounts.push(ownFiles.includes(namespaces.name) ? await createOwnFiles(root) : undefined);
  }
  await createNetwork(
    switchFile,
    parts.map(({ namespaces }) => namespaces),
  );
  // Record the memory control group's path, because the process that removes the hosts may be in
  // another control group.
  await writeFile(join(path, MEMORY_GROUP_FILE), memoryGroupOf(controlGroup));
  return Promise.all(
    parts.map(async (part, index) => {
      const [group, bytes] = [memoryGroupOf(part.controlGroup), memoryBytes[part.namespaces.name]];
      const memory =
        bytes === undefined ? undefined : { group, entry: await limitMemory(group, bytes) };
      return createHost({
        ...part,
        enginePath: enginePaths[part.namespaces.name],
        namespaces: { ...part.namespaces, mounts: mounts[index], memory },
      });
    }),
  );
}

function createSet(directory: SetDirectory, all: readonly Host[]): Hosts {
  let removal: Promise<void> | undefined;
  const close = (): Promise<void> => {
    removal ??= removeSet(directory).catch((error: unknown) => {
      removal = undefined;
      throw error;
    });
    return removal;
  };
  return {
    all,
    get: (name) => {
      const host = all.find((candidate) => candidate.name === name);
      if (host === undefined) {
        throw new RangeError(`no host "${name}": there are ${all.map((h) => h.name).join(", ")}`);
      }
      return host;
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}
