import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates a folder that is deleted with `opened`. */
export async function temporaryFolder(
  opened: AsyncDisposableStack,
  parent = tmpdir(),
): Promise<string> {
  const folder = await mkdtemp(join(parent, "waggle-lab-"));
  opened.defer(() => rm(folder, { recursive: true, force: true }));
  return folder;
}
