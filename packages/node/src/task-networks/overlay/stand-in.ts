import { join } from "node:path";
import type { NameStandInOptions } from "@waggle/host-network";
import type { NodeContext } from "../../base/context.ts";

/** The program that answers the DNS queries of tasks while the node is stopped or locked. */
export function standInOf({
  dataDirectory,
  program,
}: Pick<NodeContext, "dataDirectory" | "program">): NameStandInOptions {
  return { file: join(dataDirectory, "names.json"), command: program.nameStandIn };
}

/** In a container, no process outlives the node. The node's image and Podman set this variable. */
export function hasLastingStandIn(): boolean {
  return process.env["container"] === undefined;
}
