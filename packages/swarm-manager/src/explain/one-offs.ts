import type { Service, View } from "@waggle/swarm-state";
import { isOneOff, ONE_OFF_LABEL } from "@waggle/swarm-state/internal";
import { namedNode } from "../rules/format.ts";
import { info } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** A finding for each one-off command among the services. */
export function explainOneOffs(view: View, services: Iterable<Service>): Finding[] {
  return [...services]
    .filter(({ spec }) => isOneOff(spec))
    .map(({ id, spec: { name, labels }, createdAtMs }) => {
      const [task] = view.tasksOfService(id);
      const place = task?.nodeId ? ` on node ${namedNode(view, task.nodeId).name}` : "";
      return info("one-off", `${name} is a one-off command of ${labels[ONE_OFF_LABEL]}${place}.`, {
        atMs: createdAtMs,
        details: ["It is removed when it has ended, or when its client is gone."],
        advice: [`To stop it now, run \`swarm-node service rm ${name}\`.`],
        related: [{ kind: "service", id, name }],
      });
    });
}
