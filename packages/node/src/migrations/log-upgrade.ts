import type { UpgradeStage } from "@waggle/swarm-state";
import type { Logger } from "../base/logger.ts";

const MESSAGES: Readonly<Record<UpgradeStage, string>> = {
  issuing:
    "upgrade: all managers are updated, and cannot go back to the earlier release. The swarm changes to certificates when" +
    " all nodes have one. `swarm-node run --hold-upgrade` on a worker without one postpones that",
  switching:
    "upgrade: the swarm changes to certificates now. This cannot be undone: nodes of the earlier release can no longer connect",
  "late-nodes":
    "upgrade: nodes use only certificates. Nodes that were off can still get their first one with the shared secret, until" +
    " `swarm-node ca finish`",
};

/** Logs the step that the change from a shared secret to certificates has reached. */
export function logUpgrade(logger: Logger, stage: UpgradeStage | undefined): void {
  if (stage === undefined) logger.info("upgrade: finished; the shared secret was deleted");
  else logger.warn(MESSAGES[stage], { stage });
}
