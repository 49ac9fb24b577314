import { readdir, readFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Host } from "@waggle/test-hosts";
import type { Markers } from "./markers.ts";

/** The places that the manual names within a data directory. */
const DATA_PLACES = [
  [/^blobs\/|^shared-blobs\/|\/bundles\//, "images and bundles"],
  [/^kept-logs\/|^processes\/.*\.log$/, "task logs"],
  [/^agent\/|^processes\//, "task files"],
  [/^identity\.json$/, "identity file"],
] as const;

/** Files and processes come and go during a search. */
function ifGone(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT" && error.code !== "ESRCH") throw error;
}

async function* filesIn(folder: string): AsyncGenerator<[path: string, bytes: Buffer]> {
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(ifGone)) ?? []) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* filesIn(path);
    const bytes = entry.isFile() ? await readFile(path).catch(ifGone) : undefined;
    if (bytes !== undefined) yield [path, bytes];
  }
}

/** Searches all that a server has written: in Waggle's folders, the Engine's and the system's. */
export async function searchServer(markers: Markers, host: Host, moment: string): Promise<void> {
  // The server has its own mounts. Its oldest process stays.
  const root = `/proc/${Math.min(...(await host.processes()))}/root`;
  const own = dirname(host.directory);
  const folders: Record<string, (name: string) => string> = {
    [`${root}/var/lib/waggle`]: (name) =>
      DATA_PLACES.find(([pattern]) => pattern.test(name))?.[1] ?? "other files of the node",
    [`${root}/run`]: () => "memory",
    [`${root}${own}/changes`]: () => "system files",
    [join(own, "engine")]: () => "Engine",
  };
  for (const [folder, placeOf] of Object.entries(folders)) {
    for await (const [path, bytes] of filesIn(folder)) {
      const name = relative(folder, path);
      markers.search(placeOf(name), `${host.name}, ${moment}: ${name}`, bytes);
    }
  }
}

/** Collects the command lines of all processes until the signal. */
export async function watchProcessList(signal: AbortSignal): Promise<Set<string>> {
  const lines = new Set<string>();
  while (!signal.aborted) {
    for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
      lines.add((await readFile(`/proc/${pid}/cmdline`, "utf8").catch(ifGone)) ?? "");
    }
    await sleep(300);
  }
  return lines;
}
