import { join } from "node:path";
import type { FallbackDnsOptions } from "@waggle/host-network";
import type { NodeContext } from "../../base/context.ts";

/** The program that answers the DNS queries of tasks while the node is stopped or locked. */
export function fallbackDnsOptions({
  dataDirectory,
  program,
}: Pick<NodeContext, "dataDirectory" | "program">): FallbackDnsOptions {
  return { file: join(dataDirectory, "names.json"), command: program.nameStandIn };
}

/**
 * Whether the fallback DNS server can outlive the node. It cannot in a container, which the node's
 * image and Podman indicate with this variable.
 */
export function canRunFallbackDns(): boolean {
  return process.env["container"] === undefined;
}
