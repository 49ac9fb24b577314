import { isAbsolute, join, resolve, win32 } from "node:path";
import { scalarOf } from "../tree.ts";
import { type FileContext, type Shape, withShortForm } from "./shape.ts";
import { string } from "./values.ts";

/**
 * Makes a path absolute. One that is absolute here or on Windows stays as it is written, since it
 * may be meant for another machine.
 */
export function resolvePath(
  path: string,
  { directory, lookup }: Pick<FileContext, "directory" | "lookup">,
): string {
  const home = path.startsWith("~") ? (lookup("HOME") ?? lookup("USERPROFILE")) : undefined;
  if (home !== undefined) return resolve(directory, join(home, path.slice(1)));
  return isAbsolute(path) || (win32.isAbsolute(path) && !/^\\[^\\]/.test(path))
    ? path
    : resolve(directory, path);
}

/** Whether a build context or an included file is not on this machine. */
export function isRemote(path: string): boolean {
  return /:\/\/|^(?:service:|github\.com\/|git@)/.test(path);
}

function pathUnless(isKept: (text: string) => boolean): Shape<string> {
  return withShortForm(string, (node, origin) => {
    if (node.kind !== "string" || isKept(node.text)) return undefined;
    const resolved = resolvePath(node.text, origin);
    const wasRelative = node.wasRelative ?? (resolved !== node.text && !node.text.startsWith("~"));
    return { ...scalarOf(resolved, node.place), wasRelative, beganWithPwd: node.beganWithPwd };
  });
}

/** A path. An empty one is the project's folder. */
export const path: Shape<string> = pathUnless(() => false);

/** A path. An empty one stays empty. */
export const optionalPath: Shape<string> = pathUnless((text) => text === "");

/** A path, or an address. */
export const context: Shape<string> = pathUnless((text) => text === "" || isRemote(text));
