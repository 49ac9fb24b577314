import { readdir, readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import type { NodeProgram } from "@waggle/node";
import { VERSION } from "./version.ts";

const isSource = import.meta.url.endsWith(".ts");

/** The command that starts this program. Tests run the sources, and set `WAGGLE_BUILT_PROGRAM` to start the built file. */
export function swarmNodeProgram(): readonly [string, ...string[]] {
  const built = isSource ? process.env["WAGGLE_BUILT_PROGRAM"] : fileOf("./main.js");
  return built === undefined
    ? [process.execPath, "--conditions=@waggle/source", fileOf("./main.ts")]
    : [process.execPath, built];
}

/** What a node must know of this program. */
export function nodeProgram(): NodeProgram {
  const command = (source: string, built: string): [string, ...string[]] =>
    isSource
      ? [process.execPath, "--conditions=@waggle/source", fileOf(source)]
      : [process.execPath, fileOf(built)];
  return {
    version: VERSION,
    relay: command("./relay-main.ts", "./relay.js"),
    nameStandIn: command("./stand-in-main.ts", "./names.js"),
  };
}

/** The path of `swarm-node`, for instructions to users. */
export function swarmNodeCommand(): string {
  return fileOf("../bin/swarm-node.cjs");
}

/** The path of the demo's sample service. */
export function sampleServer(): string {
  return fileOf(isSource ? "./demo/sample-server.mjs" : "./sample-server.mjs");
}

/** Reads the built files of the dashboard. The sources have only a module that builds them. */
export async function loadDashboardPage(): Promise<ReadonlyMap<string, Uint8Array>> {
  if (isSource) {
    const builder = new URL("../../dashboard/build.mjs", import.meta.url).href;
    const built = (await import(builder)) as { buildInMemory: typeof loadDashboardPage };
    return built.buildInMemory();
  }
  const files = new Map<string, Uint8Array>();
  for (const name of await readdir(fileOf("./dashboard")))
    files.set(name, await readFile(fileOf(`./dashboard/${name}`)));
  return files;
}

function fileOf(path: string): string {
  return fileURLToPath(new URL(path, import.meta.url));
}
