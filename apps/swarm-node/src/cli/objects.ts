import { messageOf } from "../errors.ts";
import {
  type ApiNode,
  type ApiService,
  infoSchema,
  nodeSchema,
  serviceSchema,
} from "./api-types.ts";
import type { CliIo } from "./context.ts";
import { type EngineClient, EngineClientError } from "./engine-client.ts";

/** How commands identify a service. */
export const SERVICE_NAME = "name, id, or unique start of an id";
/** How commands identify a node. */
export const NODE_NAME = "id, unique start of an id, hostname, or `self` for this node";

type Reader = Pick<EngineClient, "get">;

export function findService(client: Reader, name: string): Promise<ApiService> {
  return client.get(`/services/${encodeURIComponent(name)}`, serviceSchema);
}

export async function findNode(client: Reader, name: string): Promise<ApiNode> {
  return client.get(`/nodes/${encodeURIComponent(await resolveSelf(client, name))}`, nodeSchema);
}

/** Replaces `self`, which the API does not know, with the node's id. */
export async function resolveSelf(client: Reader, name: string): Promise<string> {
  if (name !== "self") return name;
  // Outside a swarm there is no id. The next request then fails with the reason.
  return (await client.get("/info", infoSchema)).Swarm.NodeID || name;
}

/** Removes objects and prints their names. As with docker, a refused one does not keep the others. */
export async function removeEach(
  names: readonly string[],
  io: Pick<CliIo, "out">,
  remove: (name: string) => Promise<void>,
): Promise<void> {
  const reasons = new Set<string>();
  for (const name of names) {
    try {
      await remove(name);
      io.out(`${name}\n`);
    } catch (error) {
      // Without a node or a leader, the others would only wait for the same error.
      const isOfObject =
        error instanceof EngineClientError && error.code === "refused" && error.status !== 503;
      if (!isOfObject) throw error;
      reasons.add(messageOf(error));
    }
  }
  if (reasons.size > 0) throw new EngineClientError("refused", [...reasons].join("\n"), {});
}
