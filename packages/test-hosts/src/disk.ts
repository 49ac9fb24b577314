import { mkdir, rename, rm, rmdir, statfs } from "node:fs/promises";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import type { Host } from "./host.ts";

/** A file system of its own (ext4) in a folder of a host. It is removed with the host. */
export interface Disk {
  /** Takes all free space, until `free()`. */
  fill(): Promise<void>;
  free(): Promise<void>;
  /**
   * Makes it read-only, as the kernel does after an error of the device. Also open files cannot be
   * written.
   */
  fail(): Promise<void>;
  /**
   * Mounts it again, as after a power failure: it is writable, and may have lost what was not
   * synced.
   */
  remount(): Promise<void>;
}

/**
 * Mounts an empty disk at the folder `name` in the host's directory. Needs `mkfs.ext4` and loop
 * devices.
 */
export async function mountDisk(
  host: Host,
  name: string,
  megabytes: number,
  reservedPercent = 0,
): Promise<Disk> {
  const path = join(host.directory, name);
  const [image, filler] = [`${path}.image`, join(path, "filler")];
  const mount = (): Promise<string> => runCommand(["mount", "-o", "loop", image, path]);
  await mkdir(path);
  await runCommand([
    "mkfs.ext4",
    "-q",
    "-b",
    "4096",
    `-m${reservedPercent}`,
    image,
    `${megabytes}M`,
  ]);
  await mount();
  await rmdir(join(path, "lost+found"));
  let hasFailed = false;
  const fail = async (): Promise<void> => {
    if (!hasFailed) await runCommand(["mount", "-o", "remount,abort", path]);
    hasFailed = true;
  };
  return {
    fill: async () => {
      // `fallocate` fails once the disk is full, but keeps the space that it has allocated.
      await runCommand(["fallocate", "-l", `${megabytes}M`, filler]).catch(
        async (error: unknown) => {
          if ((await statfs(path)).bavail > 0) throw error;
        },
      );
    },
    free: () => rm(filler, { force: true }),
    fail,
    remount: async () => {
      await fail();
      await runCommand(["umount", "--lazy", path]);
      // Mount a copy of the image. Other mount namespaces may still hold the failed file system,
      // and mounting the same file would reuse it.
      await runCommand(["cp", "--sparse=always", image, `${image}.copy`]);
      await rename(`${image}.copy`, image);
      await mount();
      hasFailed = false;
    },
  };
}
