// Support for a confined Engine, such as Ubuntu's snap, which cannot see all files of its host.
import { mkdir, rm } from "node:fs/promises";
import { isAbsolute, join } from "node:path";
import { ExecutorError } from "../errors.ts";
import { isAccessible } from "../system/files.ts";
import type { EngineClient } from "./engine/client.ts";
import { readEngineInfo } from "./engine/info.ts";
import { seesPath } from "./engine/path-visibility.ts";

/**
 * The folder for bundles: in `directory`, or else in the Engine's own folder, if both sides can use
 * that.
 * @throws EngineError
 */
export async function chooseBundleFolder(
  engine: EngineClient,
  { nodeId, directory }: { readonly nodeId: string; readonly directory: string },
  signal: AbortSignal,
): Promise<string> {
  const usual = join(directory, "bundles");
  if (await seesPath(engine, directory)) return usual;
  const folder = await folderAtEngine(engine, nodeId, signal);
  if (folder === undefined) return usual;
  await mkdir(folder, { mode: 0o700 }).catch(() => undefined);
  return (await isAccessible(folder)) && (await seesPath(engine, folder)) ? folder : usual;
}

/**
 * Deletes the bundles that a node has in the Engine's folder. Its containers must be gone.
 * @throws EngineError
 */
export async function removeBundlesAtEngine(engine: EngineClient, nodeId: string): Promise<void> {
  const folder = await folderAtEngine(engine, nodeId, new AbortController().signal);
  if (folder !== undefined && (await isAccessible(folder))) await rm(folder, { recursive: true });
}

/** @throws ExecutorError `start-failed` if one of the paths exists, but not for the Engine. */
export async function assertEngineSees(
  engine: EngineClient,
  paths: readonly string[],
): Promise<void> {
  for (const path of paths) {
    if (!isAbsolute(path) || !(await isAccessible(path)) || (await seesPath(engine, path))) {
      continue;
    }
    throw new ExecutorError(
      "start-failed",
      `the Docker Engine does not see ${path}, although this machine has it. It may be confined, as Ubuntu's snap is.` +
        " Use a named volume or a path that it sees, or install Docker from a package such as docker.io",
    );
  }
}

async function folderAtEngine(
  engine: EngineClient,
  nodeId: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { rootFolder } = await readEngineInfo(engine, signal);
  return isAbsolute(rootFolder) ? join(rootFolder, `waggle-bundles-${nodeId}`) : undefined;
}
