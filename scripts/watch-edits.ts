// Notices edits of the working folder during a run, including those that are undone again.
import { lstatSync, readdirSync, watch } from "node:fs";
import { basename, dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";

/** What git, pnpm and the tasks write. None of it is an input of a task. */
const GENERATED =
  /^(node_modules|dist|bundle|coverage|\.(git|turbo|pack|cache)|.*\.tsbuildinfo|_tmp_.*)$/;

/** Returns a function that ends the watch, and resolves to the edited paths, relative to `root`. */
export function watchEdits(root: string): () => Promise<string[]> {
  const before = new Map(readStamps(root, "."));
  const edited = new Set<string>();
  // The time of a folder reveals a file that came and went. But tasks write their outputs into the
  // top folder of a package, so there the names are needed.
  const manifests = [...before.keys()].filter((path) => basename(path) === "package.json");
  const packages = manifests.map((path) => dirname(path));
  const watchers = packages.map((folder) =>
    watch(join(root, folder), (_, name) => {
      if (name === null || GENERATED.test(name) || before.has(join(folder, name))) return;
      edited.add(join(folder, name));
    }).on("error", () => edited.add(folder)),
  );
  return async () => {
    const after = new Map(readStamps(root, "."));
    // One whole turn of the event loop delivers the pending events.
    await setImmediate().then(() => setImmediate());
    for (const watcher of watchers) watcher.close();
    for (const path of [...before.keys(), ...after.keys()]) {
      if (!packages.includes(path) && before.get(path) !== after.get(path)) edited.add(path);
    }
    return [...edited];
  };
}

/** Unlike the content and the mtime, the ctime cannot be put back. */
function* readStamps(root: string, path: string): Generator<[path: string, stamp: string]> {
  const stats = lstatSync(join(root, path), { bigint: true, throwIfNoEntry: false });
  if (stats === undefined) return;
  yield [path, `${stats.ino} ${stats.ctimeNs}`];
  if (!stats.isDirectory()) return;
  for (const name of readdirSync(join(root, path))) {
    if (!GENERATED.test(name)) yield* readStamps(root, join(path, name));
  }
}
