import { type FileHandle, open } from "node:fs/promises";
import type { OpenLogFiles, StepOptions } from "../../executor.ts";
import { ignoreMissing } from "../../system/files.ts";
import { moveFilesTo } from "../../system/open-files.ts";
import type { EngineClient } from "../engine/client.ts";
import type { Container } from "../engine/container.ts";
import { inspectContainer } from "../engine/containers.ts";
import { OPEN_LOG_FILES_MAX } from "../limits.ts";

/**
 * Opens the files of the driver `json-file`, oldest first. Reading them is much faster than asking
 * the Engine. `undefined` with another driver, or if this process cannot read them.
 */
export async function openLogFiles(
  engine: EngineClient,
  names: readonly string[],
  { signal }: StepOptions,
): Promise<OpenLogFiles | undefined> {
  const found = await Promise.all(names.map((name) => inspectContainer(engine, name, { signal })));
  const containers = found.filter((each) => each !== undefined);
  if (!containers.every(hasPlainFiles)) return undefined;
  await using opened = new AsyncDisposableStack();
  const files = new Map<bigint, FileHandle>();
  try {
    for (const { logFiles } of containers.toReversed()) {
      // A rotation gives each file the next number. In this order none is missed, but one may be
      // opened twice.
      for (let number = 0; number < logFiles.count; number++) {
        const { path } = logFiles;
        const file = opened.use(
          await (number === 0 ? open(path) : open(`${path}.${number}`).catch(ignoreMissing)),
        );
        if (file === undefined) continue;
        const { ino } = await file.stat({ bigint: true });
        if (!files.has(ino)) files.set(ino, file);
      }
    }
    return moveFilesTo([...files.values()].reverse(), opened);
  } catch {
    return undefined;
  }
}

function hasPlainFiles({ logFiles: { path, count, isCompressed } }: Container): boolean {
  return path.endsWith("-json.log") && !isCompressed && count <= OPEN_LOG_FILES_MAX;
}
