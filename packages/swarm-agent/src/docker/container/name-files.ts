import { writeFile } from "node:fs/promises";
import { isIP } from "node:net";
import { join, resolve } from "node:path";
import type { Task } from "@waggle/swarm-state";
import { referencedFiles } from "../../files/referenced-files.ts";
import { writeOwned } from "../../files/write-owned.ts";
import { expanderOf, taskNameOf } from "../../internal/templates.ts";
import type { TaskNetwork } from "../../task-networks.ts";
import { inspectContainer } from "../engine/containers.ts";
import { EngineError } from "../engine/errors.ts";
import type { ExecutorParts } from "../parts.ts";
import { provideContainer } from "./create-container.ts";
import type { ContainerPlan } from "./host-config.ts";

const HOSTS_FILE = "/etc/hosts";

const LOCAL_LINES = [
  "127.0.0.1\tlocalhost",
  "::1\tlocalhost ip6-localhost ip6-loopback",
  "fe00::\tip6-localnet",
  "ff00::\tip6-mcastprefix",
  "ff02::1\tip6-allnodes",
  "ff02::2\tip6-allrouters",
];

/**
 * Creates the task's container. The Engine would give its host name the ingress address too, often as the first one. Programs
 * announce that address (`hostname -i`), and other tasks cannot reach it. So such a container gets `/etc/hosts` from here.
 * @throws like {@link provideContainer}
 */
export async function provideWithHostsFile(
  { engine, files, watch }: ExecutorParts,
  plan: ContainerPlan,
): Promise<void> {
  const { task, node, networks } = plan;
  const { container } = task.spec;
  const named = networks.filter((one) =>
    task.spec.networks?.some(({ networkId }) => networkId === one.networkId),
  );
  const info = watch.info();
  const isNeeded = named.length > 0 && named.length < networks.length && canReplace(task);
  // With SELinux, the container could not read the file.
  const isWanted = isNeeded && info?.hasSeLinux !== true;
  const folder = isWanted ? await files.folder(task.id).catch(() => undefined) : undefined;
  if (folder === undefined) return provideContainer(engine, plan);

  const source = join(folder, "hosts");
  const owner = { uid: info?.rootUid ?? 0, gid: info?.rootGid ?? 0, mode: 0o644 };
  await writeOwned(source, new Uint8Array(), owner);
  const mount = { type: "bind", source, target: HOSTS_FILE, readOnly: container.readOnly } as const;
  const mounted = { ...container, mounts: [...(container.mounts ?? []), mount] };
  try {
    const spec = { ...task.spec, container: mounted };
    await provideContainer(engine, { ...plan, task: { ...task, spec } });
  } catch (error) {
    // A node in a container may not share this folder with the Engine.
    if (!(error instanceof EngineError && error.message.includes(source))) throw error;
    return provideContainer(engine, plan);
  }
  const { id = "" } = (await inspectContainer(engine, taskNameOf(task))) ?? {};
  const hostname = expanderOf(task, node)(container.hostname) || id.slice(0, 12);
  await writeFile(source, hostsText(container.hosts ?? [], named, hostname));
}

/** Not if the spec has its own file, or a line that only the Engine understands, such as `host-gateway`. */
function canReplace({ spec: { container } }: Task): boolean {
  const targets = [...(container.mounts ?? []), ...referencedFiles(container)];
  return (
    targets.every(({ target }) => resolve("/", target) !== HOSTS_FILE) &&
    (container.hosts ?? []).every((line) => isIP(wordsOf(line)[0] ?? "") !== 0)
  );
}

function hostsText(
  hosts: readonly string[],
  networks: readonly TaskNetwork[],
  hostname: string,
): string {
  const given = hosts
    .map(wordsOf)
    .flatMap(([address = "", ...names]) => names.map((name) => `${address}\t${name}`));
  const names = [...new Set([hostname, hostname.split(".")[0]])].join(" ");
  const own = networks
    .flatMap(({ address, ipv6 }) => (ipv6 === undefined ? [address] : [address, ipv6.address]))
    .map((address) => `${address}\t${names}`);
  return [...LOCAL_LINES, ...given, ...own].map((line) => `${line}\n`).join("");
}

function wordsOf(line: string): string[] {
  return line.trim().split(/\s+/);
}
