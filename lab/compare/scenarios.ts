import { fields, singleFields } from "./fields.ts";
import { names } from "./names.ts";
import { placement } from "./placement.ts";
import { requests } from "./requests.ts";
import type { Side } from "./side.ts";
import { swarm } from "./swarm.ts";
import { failures, logs, updates } from "./tasks.ts";

/**
 * In the order in which they run. Each can run alone. `swarm` is last, because it ends the swarm.
 */
export const scenarios: Readonly<Record<string, (side: Side) => Promise<void>>> = {
  fields,
  single: singleFields,
  names,
  failures,
  updates,
  logs,
  requests,
  placement,
  swarm,
};
