import { codeOf } from "@waggle/client/internal";

/** Whether an error of the file system means that nothing exists at the path. */
export function isAbsence(error: unknown): boolean {
  return codeOf(error) === "ENOENT" || codeOf(error) === "ENOTDIR";
}

/** For `catch`: returns `undefined` if nothing exists at the path, and rethrows other errors. */
export function ignoreAbsence(error: unknown): undefined {
  if (!isAbsence(error)) throw error;
}
