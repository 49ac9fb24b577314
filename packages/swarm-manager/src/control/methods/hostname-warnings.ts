import { executorFor, type ProcessFeature, type ServiceSpec, type View } from "@waggle/swarm-state";
import { meetsConstraints } from "../../planner/placement.ts";

const FEATURE: ProcessFeature = "process-hostname";

/** A process with a host name also runs on nodes that cannot set it. This says so. */
export function hostnameWarnings(view: View, { name, task }: ServiceSpec): readonly string[] {
  const { image, hostname } = task.container;
  if (hostname === "" || executorFor(image) !== "process") return [];
  let unable = 0;
  for (const node of view.list("node")) {
    const { executors = [], features = [] } = node.description?.engine ?? {};
    const mayRun = executors.includes("process") && meetsConstraints(node, task);
    if (mayRun && !features.includes(FEATURE)) unable += 1;
  }
  if (unable === 0) return [];
  return [
    `On ${unable} of the nodes, the host name of ${name} is only the variable HOSTNAME. A process gets a real one from` +
      " nodes that run this release as root on Linux, with util-linux.",
  ];
}
