import { readdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeProgram } from "@waggle/node";
import { VERSION } from "./version.ts";

/** Whether this program runs from the sources of a checkout. */
export const isSource: boolean = import.meta.url.endsWith(".ts");

/** The command that starts this program. */
export function swarmNodeProgram(): [string, ...string[]] {
  return commandOf("./main.ts", "./main.js");
}

/** What a node must know of this program. */
export function nodeProgram(): NodeProgram {
  return {
    version: VERSION,
    relay: commandOf("./relay-main.ts", "./relay.js"),
    nameStandIn: commandOf("./fallback-dns-main.ts", "./names.js"),
  };
}

/** The path of `swarm-node`, for instructions to users. */
export function swarmNodeCommand(): string {
  return fileOf("../bin/swarm-node.cjs");
}

/** The folder with this program's package.json. */
export function packageFolder(): string {
  return dirname(fileOf("../package.json"));
}

/** The folder of the Compose project that the demo deploys. */
export function sampleProject(): string {
  return fileOf(isSource ? "../../../examples/counter" : "./counter");
}

/** Reads the built files of the dashboard. The sources have only a module that builds them. */
export async function loadDashboardPage(): Promise<ReadonlyMap<string, Uint8Array>> {
  if (isSource) {
    const builder = import.meta.resolve("@waggle/dashboard/build.mjs");
    const built = (await import(builder)) as { buildInMemory: typeof loadDashboardPage };
    return built.buildInMemory();
  }
  const files = new Map<string, Uint8Array>();
  for (const name of await readdir(fileOf("./dashboard"))) {
    // It only tells tools that these files are ES modules.
    if (name === "package.json") continue;
    files.set(name, await readFile(fileOf(`./dashboard/${name}`)));
  }
  return files;
}

function commandOf(source: string, built: string): [string, ...string[]] {
  return isSource
    ? [process.execPath, "--conditions=@waggle/source", fileOf(source)]
    : [process.execPath, fileOf(built)];
}

function fileOf(path: string): string {
  return fileURLToPath(new URL(path, import.meta.url));
}
