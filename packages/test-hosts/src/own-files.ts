import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runCommand } from "./command.ts";

/**
 * `$1` is the host's folder. Changes of the system's folders are in memory, and a node's data is on
 * the disk.
 */
const MOUNTS = `
set -e
mount -t tmpfs tmpfs "$1/changes"
for folder in /etc /usr/local /var/lib /var/log; do
  mkdir -p "$1/changes$folder/upper" "$1/changes$folder/work"
  mount -t overlay overlay -o "lowerdir=$folder,upperdir=$1/changes$folder/upper,workdir=$1/changes$folder/work" $folder
done
mount -t tmpfs -o mode=755 tmpfs /run
ln -s "$1/docker.sock" /run/docker.sock
mkdir -p /var/lib/waggle "$1/files/waggle"
chmod 700 "$1/files/waggle"
mount --bind "$1/files/waggle" /var/lib/waggle
`;

/**
 * Creates the mount namespace of a host with private system folders. Resolves to the file that it
 * is bound to.
 */
export async function createOwnFiles(root: string): Promise<string> {
  const holder = join(root, "mounts");
  const file = join(holder, "mnt");
  await Promise.all([holder, join(root, "changes")].map((folder) => mkdir(folder)));
  // The kernel binds a mount namespace only to a file on a mount that is not shared.
  await runCommand(["mount", "--bind", "--make-private", holder, holder]);
  await writeFile(file, "");
  await runCommand(["unshare", `--mount=${file}`, "sh", "-c", MOUNTS, "sh", root]);
  return file;
}
