import { fileURLToPath } from "node:url";

const isSource = import.meta.url.endsWith(".ts");

/** The command that starts this program. Tests run the sources, and set `WAGGLE_BUILT_PROGRAM` to start the built file. */
export function swarmNodeProgram(): readonly [string, ...string[]] {
  const built = isSource ? process.env["WAGGLE_BUILT_PROGRAM"] : fileOf("./main.js");
  return built === undefined
    ? [process.execPath, "--conditions=@waggle/source", fileOf("./main.ts")]
    : [process.execPath, built];
}

/** The command that starts a process of the relay. */
export function relayProgram(): readonly [string, ...string[]] {
  return isSource
    ? [process.execPath, "--conditions=@waggle/source", fileOf("./relay-main.ts")]
    : [process.execPath, fileOf("./relay.js")];
}

/** The command that starts the stand-in for the node's DNS server. */
export function standInProgram(): readonly [string, ...string[]] {
  return isSource
    ? [process.execPath, "--conditions=@waggle/source", fileOf("./stand-in-main.ts")]
    : [process.execPath, fileOf("./names.js")];
}

/** The path of `swarm-node`, for instructions to users. */
export function swarmNodeCommand(): string {
  return fileOf("../bin/swarm-node.cjs");
}

/** The path of the demo's sample service. */
export function sampleServer(): string {
  return fileOf(isSource ? "./demo/sample-server.mjs" : "./sample-server.mjs");
}

/** The built files of the dashboard. The sources have only a module that builds them. */
export function dashboardFiles(): { readonly folder: string } | { readonly builder: URL } {
  return isSource
    ? { builder: new URL("../../dashboard/build.mjs", import.meta.url) }
    : { folder: fileOf("./dashboard") };
}

function fileOf(path: string): string {
  return fileURLToPath(new URL(path, import.meta.url));
}
