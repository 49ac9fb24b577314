import { type FileHandle, lchown, mkdir, open, readFile, realpath, stat } from "node:fs/promises";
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
import { OWN_SHELL } from "../user.ts";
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
      ...(await accountMounts(tree, options)),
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

/**
 * The home of the service's own user, and its entries in `/etc/passwd` and `/etc/group`. Many
 * programs fail for a user without a name.
 */
async function accountMounts(
  tree: MountTree,
  { ownUser, files }: ProcessMountsOptions,
): Promise<BindMount[]> {
  if (ownUser?.homeSource === undefined) return [];
  const { id, name, home } = await ownUser.account();
  const withEntry = async (target: string, copy: string, entry: string): Promise<BindMount> =>
    systemFileMount(tree, target, copy, `${entry}\n${await readSystemFile(target)}`);
  return [
    { source: ownUser.homeSource, target: home, isFolder: true, options: ["bind", "nosuid"] },
    await withEntry("/etc/passwd", files.passwd, `${name}:x:${id}:${id}::${home}:${OWN_SHELL}`),
    await withEntry("/etc/group", files.group, `${name}:x:${id}:`),
  ];
}

async function folderMounts(
  tree: MountTree,
  { task, node, ownUser }: ProcessMountsOptions,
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
    const owner = (await ownUser?.account())?.id;
    result.push(
      await (mount.type === "tmpfs"
        ? tmpfsMount(tree, expanded, owner)
        : bindMount(expanded, owner)),
    );
  }
  return result;
}

/** Creates a tmpfs mount with Docker's defaults. */
async function tmpfsMount(
  tree: MountTree,
  { target, readOnly, tmpfs }: Mount,
  owner: number | undefined,
): Promise<BindMount> {
  const { sizeBytes, mode = 0o1777 } = tmpfs ?? {};
  const size = sizeBytes === undefined ? [] : [`size=${sizeBytes}`];
  const flags = ["noexec", "nosuid", "nodev"];
  const ids = owner === undefined ? [] : [`uid=${owner}`, `gid=${owner}`];
  const source = await tree.newTmpfs([...flags, `mode=${mode.toString(8)}`, ...size, ...ids]);
  const options = ["bind", ...flags, readOnly ? "ro" : "rw"];
  return { source, target, isFolder: true, isOwn: true, options };
}

/** `owner` gets the source if it has to be created. */
async function bindMount(
  { source, target, readOnly, bind = {} }: Mount,
  owner: number | undefined,
): Promise<BindMount> {
  const { nonRecursive = false, createMountpoint = false, propagation = "rprivate" } = bind;
  let found = await stat(source).catch(() => undefined);
  if (found === undefined && createMountpoint) {
    await mkdir(source, { recursive: true });
    if (owner !== undefined && !readOnly) await lchown(source, owner, owner);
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
  const mounts: BindMount[] = [];
  const add = async (target: string, copy: string, text: string): Promise<void> => {
    mounts.push(await systemFileMount(tree, target, copy, text));
  };
  if (hosts.length > 0) {
    await add("/etc/hosts", files.hosts, hostsFile(hosts, await readSystemFile("/etc/hosts")));
  }
  if (task.addresses !== undefined) {
    await add(RESOLVER_FILE, files.resolver, await readFile(files.resolver, "utf8"));
  } else if (dns !== undefined) {
    await add(RESOLVER_FILE, files.resolver, resolverWithSettings(await readResolverOfNode(), dns));
  }
  return mounts;
}

function readSystemFile(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

/** Covers a file of the node. `copy` serves to mount it again when the node replaces its file. */
async function systemFileMount(
  tree: MountTree,
  target: string,
  copy: string,
  text: string,
): Promise<BindMount> {
  await writeOwned(copy, Buffer.from(text), PUBLIC_FILE);
  return fileMount(tree, target, Buffer.from(text), PUBLIC_FILE);
}

async function fileMounts(
  tree: MountTree,
  { task, node, contents, ownUser }: ProcessMountsOptions,
  step: StepOptions,
): Promise<BindMount[]> {
  const mounts: BindMount[] = [];
  const uid = (await ownUser?.account())?.id;
  for (const file of referencedFiles(task.spec.container)) {
    const content = await readContent({ ...file, task, node }, { ...step, contents });
    // Only this task sees the file, and no spec can know the id of its user.
    const owner = { ...file.owner, uid: uid ?? file.owner.uid };
    mounts.push(await fileMount(tree, file.target, content, owner));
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
