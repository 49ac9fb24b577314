import { chmod, constants, type FileHandle, mkdir, open, realpath } from "node:fs/promises";
import { join, relative } from "node:path";
import { systemCodeOf } from "../../errors.ts";
import { O_PATH, pathOfHandle } from "../../system/descriptors.ts";
import { ignoreCodes } from "../../system/files.ts";

/**
 * Opens a file or folder of a volume. A running container may replace any part of the path by a
 * link, so each part is opened through the one before it, and no link is followed then.
 * @param creates - Whether to create missing folders.
 * @throws Error with a message to append to the subpath's name.
 */
export async function openSubpath(
  volume: string,
  subpath: string,
  creates: boolean,
): Promise<FileHandle> {
  const root = await realpath(volume);
  const wanted = join(root, subpath);
  const names = relative(root, await realpath(wanted).catch(() => wanted)).split("/");
  if (names[0] === "..") throw new Error("leads out of the volume");
  await using opened = new AsyncDisposableStack();
  let handle = opened.use(await open(root, O_PATH));
  try {
    for (const name of names.filter((each) => each !== "")) {
      const path = `${pathOfHandle(handle)}/${name}`;
      const isNew = creates && (await mkdir(path).then(() => true, ignoreCodes("EEXIST")));
      handle = opened.use(await open(path, O_PATH | constants.O_NOFOLLOW));
      const stats = await handle.stat();
      if (!stats.isDirectory() && !stats.isFile()) throw new Error("is no file or folder");
      // Use the mode that the Engine gives a missing bind source, regardless of this process's
      // umask.
      if (isNew === true && stats.isDirectory()) await chmod(pathOfHandle(handle), 0o755);
    }
    return await open(pathOfHandle(handle), O_PATH);
  } catch (cause) {
    const code = systemCodeOf(cause);
    if (code === undefined) throw cause;
    throw new Error(code === "ENOENT" ? "does not exist" : `cannot be opened (${code})`, { cause });
  }
}
