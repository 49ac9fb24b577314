import type { Client } from "@waggle/client";

/**
 * Counts how often the leader marks a node as down. The function throws if it may have missed
 * events.
 */
export function watchDowns(api: Client): () => number {
  let downs = 0;
  let end: unknown;
  const watch = async (): Promise<never> => {
    for await (const { Actor } of api.events({ filters: { type: "node" } })) {
      if (Actor.Attributes?.["state.new"] === "down") downs += 1;
    }
    throw new Error("the stream has ended");
  };
  watch().catch((error: unknown) => (end = error));
  return () => {
    if (end === undefined) return downs;
    throw new Error("events of the nodes are missing", { cause: end });
  };
}
