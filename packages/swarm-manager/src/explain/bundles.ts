import type { Service, View } from "@waggle/swarm-state";
import { counted } from "../rules/words.ts";
import { info } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** A process with a bundle runs as an unprivileged user, except where its spec or its node rules that out. */
export function readsNodeKeys(
  view: View,
  { spec }: Service,
  nodeIds: ReadonlySet<string>,
): readonly Finding[] {
  const { bundle, user } = spec.task.container;
  if (bundle === undefined) return [];
  const isRoot = /^(?:root|0)(?::|$)/.test(user);
  const exposed = [...nodeIds].filter((id) => {
    const engine = view.get("node", id)?.description?.engine;
    return engine !== undefined && (isRoot || !engine.features?.includes("process-privileges"));
  });
  if (exposed.length === 0) return [];
  const text = `On ${counted(exposed.length, "node")} it runs as the node's own user, so it can read the node's keys.`;
  const advice = isRoot ? "Remove the user from its spec." : "Run the nodes as root on Linux.";
  return [info("reads-node-keys", text, { advice: [advice] })];
}
