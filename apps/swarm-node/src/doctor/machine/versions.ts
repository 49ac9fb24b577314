import type { Finding } from "@waggle/node/internal";
import { VERSION } from "../../version.ts";
import { reportOn } from "./report.ts";
import { ownComponent, type SocketInfo } from "./local-node-facts.ts";

const NEW_RUNTIME =
  "swarm-node machine update, or swarm-node machine add, with Waggle's newest release. Both bring their own Node.js";

/**
 * Compares the releases of this command and of the running node, and checks the Node.js of each.
 */
export function checkVersions(
  running: SocketInfo | undefined,
  nowMs: number = Date.now(),
  ownRuntime: string = process.versions.node,
): Finding[] {
  const { ok, warning } = reportOn("versions");
  const release = running ? (ownComponent(running) ?? running.version.Version) : VERSION;
  const runtime = running && runtimeOf(running);
  const differs = `this command has ${VERSION}, but the running node has ${release}`;
  return [
    release === VERSION
      ? ok(`swarm-node ${VERSION} on Node.js ${runtime ?? ownRuntime}`)
      : warning(differs, "systemctl restart swarm-node"),
    ...(runtime === undefined ? [] : checkRuntime("the running node", runtime, nowMs)),
    ...(runtime === ownRuntime ? [] : checkRuntime("this command", ownRuntime, nowMs)),
  ];
}

/**
 * The node's Node.js version. A node without a Docker Engine reports it in the field for Docker's
 * Go version.
 */
function runtimeOf({ version }: SocketInfo): string | undefined {
  const own = version.Components?.find(({ Name: name }) => name === "Waggle");
  return /^node v(\d\S*)$/.exec(String(own?.Details?.["Runtime"] ?? version["GoVersion"]))?.[1];
}

function checkRuntime(user: string, runtime: string, nowMs: number): Finding[] {
  const end = endOfLife(parseInt(runtime));
  if (nowMs <= Date.parse(`${end}T23:59:59Z`)) return [];
  const message = `${user} uses Node.js ${runtime}, whose security updates ended on ${end}`;
  return [reportOn("runtime").warning(message, NEW_RUNTIME)];
}

/**
 * The last day of support for a major release, by the schedule of the Node.js project. Until 26
 * there were two releases a year, and only the even one had long-term support. From 27 on there is
 * one a year, with long-term support.
 */
function endOfLife(major: number): string {
  if (major >= 27) return `${2003 + major}-04-30`;
  return major % 2 === 0 ? `${2016 + major / 2}-04-30` : `${2014 + (major - 1) / 2}-06-01`;
}
