// The steps from the shared secret of 0.0.0 and early builds of 0.1.0 to certificates. Fixtures:
// 59845c1 and 0.1.0.
import type { UpgradeStage } from "@waggle/swarm-state";
import type { Logger } from "../base/logger.ts";

const MESSAGES: Readonly<Record<UpgradeStage, string>> = {
  issuing: "upgrade: nodes get certificates. The swarm changes to them when all nodes have one",
  switching: "upgrade: the swarm changes to certificates now",
  "late-nodes":
    "upgrade: nodes use only certificates. Nodes that were off can still get their first one with the shared secret, until" +
    " `swarm-node ca finish`",
};

/** Logs the step that the change from a shared secret to certificates has reached. */
export function logUpgrade(logger: Logger, stage: UpgradeStage | undefined): void {
  if (stage === undefined) logger.info("upgrade: finished; the shared secret was deleted");
  else logger.warn(MESSAGES[stage], { stage });
}
