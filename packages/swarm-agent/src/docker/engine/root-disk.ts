import { access, constants } from "node:fs/promises";
import { diskProblemOf } from "../../internal/disk-problem.ts";
import { isAccessible } from "../../internal/system.ts";
import { systemCodeOf } from "../../internal/text.ts";

/**
 * Says what is wrong with the disk of the Engine's root folder. It writes nothing there. `undefined` also if this process
 * cannot see the folder.
 */
export async function rootProblemOf(
  root: string,
  hadProblem: boolean,
): Promise<string | undefined> {
  const tryWrite = (): Promise<void> =>
    access(root, constants.W_OK).catch((error: unknown) => {
      // Only root may write there, but others may ask for the free space.
      if (systemCodeOf(error) !== "EACCES") throw error;
    });
  const isVisible = await isAccessible(root);
  const problem = isVisible ? await diskProblemOf(root, tryWrite, hadProblem) : undefined;
  return problem && `the disk of the Docker Engine (${root}) ${problem}`;
}
