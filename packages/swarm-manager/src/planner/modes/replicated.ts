import { isPresent, type Replica, toReplica } from "../replicas.ts";
import { orderForScaleDown } from "../scale-down.ts";
import type { Decision, Mode } from "./mode.ts";

/**
 * A fixed number of replicas. New ones get the lowest free slots; surplus ones are removed in the
 * order of {@link orderForScaleDown}.
 */
export const replicatedMode: Mode = {
  decideAll(_view, service, replicas) {
    const { mode } = service.spec;
    const wanted = mode.type === "replicated" ? mode.replicas : 0;
    const present = replicas.filter(isPresent);
    const kept = present.length > wanted ? orderForScaleDown(present).slice(0, wanted) : present;
    const slots = new Set(kept.map(({ slot }) => slot));
    for (let slot = 1; slots.size < wanted; slot++) slots.add(slot);
    const decisions = replicas.map((replica): [Replica, Decision] => [
      replica,
      slots.delete(replica.slot) ? "run" : "remove",
    ]);
    for (const slot of slots) decisions.push([toReplica(service, { slot, nodeId: "" }, []), "run"]);
    return decisions;
  },

  decideOne: (_view, _service, replica) => (isPresent(replica) ? "run" : undefined),
};
