import { type FileHandle, mkdir, open, readFile, realpath, stat } from "node:fs/promises";
import { isIP } from "node:net";
import { join, resolve } from "node:path";
import type { ContainerSpec, Mount } from "@waggle/swarm-state";
import { expanderOf } from "../../base/templates.ts";
import { isExecutorError, startFailed, textOf, unsupported } from "../../errors.ts";
import { RESOLVER_FILE, readResolverOfNode } from "../../execution/resolver-file.ts";
import type { StepOptions } from "../../executor.ts";
import { readContent, referencedFiles, SECRETS_FOLDER } from "../../files/referenced-files.ts";
import { type Owner, writeOwned } from "../../files/write-owned.ts";
import { openShell } from "../shell.ts";
import { type BindMount, MountTree } from "./mount-tree.ts";
import type { ProcessMountsOptions } from "./options.ts";

/**
 * The task's `/etc/hosts`. Its own lines come first, so that they win.
 * @throws ExecutorError `spec-unsupported`.
 */
function hostsFile(lines: readonly string[], ofNode: string): string {
  const own = lines.map((line) => {
    const words = line.trim().split(/\s+/);
    if (isIP(words[0] ?? "") !== 0 && words.length > 1) return `${words.join(" ")}\n`;
    throw unsupported(`invalid host "${line}": a process needs an IP address and a name`);
  });
  return own.join("") + ofNode;
}

/**
 * The `resolv.conf` of a task without networks. As in Docker, the settings of the spec replace
 * those of the node.
 */
function resolverWithSettings(
  ofNode: string,
  { servers = [], search = [], options = [] }: NonNullable<ContainerSpec["dns"]>,
): string {
  const replaced = [
    ...(servers.length > 0 ? ["nameserver"] : []),
    ...(search.length > 0 ? ["search", "domain"] : []),
    ...(options.length > 0 ? ["options"] : []),
  ];
  const kept = ofNode
    .split("\n")
    .filter((line) => line !== "" && !replaced.includes(line.split(/\s/, 1)[0] ?? ""));
  const added = [
    ...servers.map((server) => `nameserver ${server}`),
    ...(search.length > 0 ? [`search ${search.join(" ")}`] : []),
    ...(options.length > 0 ? [`options ${options.join(" ")}`] : []),
  ];
  return [...kept, ...added].map((line) => `${line}\n`).join("");
}

/** The task sees later mounts of the node, but the node does not see those of the task. */
const NEW_NAMESPACE = ["unshare", "--mount", "--propagation", "slave", "--"];

const PUBLIC_FILE: Owner = { uid: 0, gid: 0, mode: 0o644 };

/**
 * Creates the mount namespace of a task, with its secrets, configs and mounts. It exists as long as
 * the returned file is open in any process, or a process runs in it.
 * @throws ExecutorError `temporary`, `spec-unsupported`, `start-failed`.
 */
export async function createMountNamespace(
  options: ProcessMountsOptions,
  step: StepOptions,
): Promise<FileHandle> {
  const { files, path } = options;
  let shell;
  try {
    shell = await openShell({ enter: NEW_NAMESPACE, path, signal: step.signal });
    const tree = await MountTree.create(shell, join(await realpath(files.directory), "mounts"));
    const mounts = [
      ...(await folderMounts(tree, options)),
      ...(await nameFileMounts(tree, options)),
      ...(await fileMounts(tree, options, step)),
    ];
    // A parent has a shorter path than its children. Of two with the same target, the later one is
    // on top.
    mounts.sort((a, b) => a.target.length - b.target.length);
    for (const mount of mounts) await tree.bind(mount);
    await tree.finish();
    return await open(`/proc/${shell.pid}/ns/mnt`);
  } catch (error) {
    step.signal.throwIfAborted();
    if (isExecutorError(error)) throw error;
    throw startFailed(`could not create the task's mounts: ${textOf(error)}`, error);
  } finally {
    shell?.close();
  }
}

async function folderMounts(
  tree: MountTree,
  { task, node }: ProcessMountsOptions,
): Promise<BindMount[]> {
  const { mounts = [], secrets = [] } = task.spec.container;
  const result: BindMount[] = [];
  if (secrets.length > 0) {
    // Also hides the secrets of a node that runs in a container.
    const source = await tree.newTmpfs(["mode=755"]);
    const options = ["bind", "ro"];
    result.push({ source, target: SECRETS_FOLDER, isFolder: true, isOwn: true, options });
  }
  const expand = expanderOf(task, node);
  for (const mount of mounts) {
    const source = expand(mount.source);
    const target = resolve("/", expand(mount.target));
    const expanded = { ...mount, source, target };
    result.push(await (mount.type === "tmpfs" ? tmpfsMount(tree, expanded) : bindMount(expanded)));
  }
  return result;
}

/** Creates a tmpfs mount with Docker's defaults. */
async function tmpfsMount(tree: MountTree, { target, readOnly, tmpfs }: Mount): Promise<BindMount> {
  const { sizeBytes, mode = 0o1777 } = tmpfs ?? {};
  const size = sizeBytes === undefined ? [] : [`size=${sizeBytes}`];
  const flags = ["noexec", "nosuid", "nodev"];
  const source = await tree.newTmpfs([...flags, `mode=${mode.toString(8)}`, ...size]);
  const options = ["bind", ...flags, readOnly ? "ro" : "rw"];
  return { source, target, isFolder: true, isOwn: true, options };
}

async function bindMount({ source, target, readOnly, bind = {} }: Mount): Promise<BindMount> {
  const { nonRecursive = false, createMountpoint = false, propagation = "rprivate" } = bind;
  let found = await stat(source).catch(() => undefined);
  if (found === undefined && createMountpoint) {
    await mkdir(source, { recursive: true });
    found = await stat(source);
  }
  if (found === undefined) throw startFailed(`bind source path does not exist: ${source}`);
  const options = [nonRecursive ? "bind" : "rbind", ...(readOnly ? ["ro"] : []), propagation];
  return { source, target, isFolder: found.isDirectory(), options };
}

/** `/etc/hosts` and `/etc/resolv.conf`, if they differ from those of the node. */
async function nameFileMounts(
  tree: MountTree,
  { task, files, hostname = "" }: ProcessMountsOptions,
): Promise<BindMount[]> {
  const { dns, hosts: given = [] } = task.spec.container;
  // Many programs look up their own host name.
  const own = task.addresses?.[0]?.address ?? "127.0.1.1";
  const hosts = hostname.trim() === "" ? given : [...given, `${own} ${hostname}`];
  const read = (path: string): Promise<string | undefined> =>
    readFile(path, "utf8").catch(() => undefined);
  const mounts: BindMount[] = [];
  const add = async (target: string, copy: string, text: string): Promise<void> => {
    await writeOwned(copy, Buffer.from(text), PUBLIC_FILE);
    mounts.push(await fileMount(tree, target, Buffer.from(text), PUBLIC_FILE));
  };
  if (hosts.length > 0) {
    await add("/etc/hosts", files.hosts, hostsFile(hosts, (await read("/etc/hosts")) ?? ""));
  }
  if (task.addresses !== undefined) {
    await add(RESOLVER_FILE, files.resolver, await readFile(files.resolver, "utf8"));
  } else if (dns !== undefined) {
    await add(RESOLVER_FILE, files.resolver, resolverWithSettings(await readResolverOfNode(), dns));
  }
  return mounts;
}

async function fileMounts(
  tree: MountTree,
  { task, node, contents }: ProcessMountsOptions,
  step: StepOptions,
): Promise<BindMount[]> {
  const mounts: BindMount[] = [];
  for (const file of referencedFiles(task.spec.container)) {
    const content = await readContent({ ...file, task, node }, { ...step, contents });
    mounts.push(await fileMount(tree, file.target, content, file.owner));
  }
  return mounts;
}

async function fileMount(
  tree: MountTree,
  target: string,
  content: Uint8Array,
  owner: Owner,
): Promise<BindMount> {
  const source = tree.newPath();
  await writeOwned(tree.fromAgent(source), content, owner);
  return { source, target, isFolder: false, options: ["bind", "ro"] };
}
