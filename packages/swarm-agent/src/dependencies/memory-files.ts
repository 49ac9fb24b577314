import { createHash } from "node:crypto";
import { join, resolve } from "node:path";
import { createMemoryFolder, isOwnFolder, memoryFolders } from "../files/memory-folder.ts";
import { nodeRecordFiles, type RecordFiles } from "../system/record-files.ts";

/**
 * Identifies the agent that owns the files. The node id is not enough, since a copied directory has
 * the same one.
 */
interface Owner {
  readonly nodeId: string;
  readonly directory: string;
}

/** A file system that is a private folder in the memory of this machine. */
export function memoryFilesOf({ nodeId, directory }: Owner): RecordFiles {
  const digest = createHash("sha256").update(resolve(directory)).digest("hex").slice(0, 16);
  const candidates = memoryFolders(`waggle-${nodeId}-${digest}`);
  const at = async (path: string): Promise<string> => {
    for (const root of candidates) if (await isOwnFolder(root)) return join(root, path);
    throw Object.assign(new Error("the folder in memory does not exist"), { code: "ENOENT" });
  };
  return {
    makeFolder: async (path) =>
      nodeRecordFiles.makeFolder(join(await createMemoryFolder(candidates), path)),
    list: async (path) => nodeRecordFiles.list(await at(path)),
    read: async (path) => nodeRecordFiles.read(await at(path)),
    replace: async (path, content) => nodeRecordFiles.replace(await at(path), content),
    removeFolder: (path) =>
      at(path).then(
        (found) => nodeRecordFiles.removeFolder(found),
        () => undefined,
      ),
  };
}

/**
 * Removes the networks and secrets that an agent has left in memory, if it will not start again.
 */
export function removeAgentMemory(agent: Owner): Promise<void> {
  return memoryFilesOf(agent).removeFolder("/");
}
