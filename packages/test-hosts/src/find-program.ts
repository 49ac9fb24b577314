import { accessSync, constants } from "node:fs";
import { join } from "node:path";

/** The path of the program that a command with this name runs; undefined if there is none. */
export function findProgram(
  name: string,
  path: string | undefined = process.env["PATH"],
): string | undefined {
  const folders = (path ?? "").split(":");
  return folders.map((folder) => join(folder, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
