import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";

/** The files that a project is read from. */
export interface FileSystem {
  /**
   * Returns the content of the file at an absolute path, or undefined if nothing is there. It may
   * stop reading once it has more than `limit` bytes. For a folder, it rejects with an error whose
   * `code` is `EISDIR`.
   */
  read(path: string, limit: number): Promise<Uint8Array | undefined>;
}

/** The files of this machine. */
export const nodeFileSystem: FileSystem = {
  async read(path, limit) {
    try {
      return await buffer(createReadStream(path, { end: limit }));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOENT" || code === "ENOTDIR") return undefined;
      throw error;
    }
  },
};
