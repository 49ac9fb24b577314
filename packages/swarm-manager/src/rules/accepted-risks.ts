// The risks that `status` names, and the label with which a service accepts them.
import type { Annotations } from "@waggle/swarm-state";
import { invalid } from "../errors.ts";

/** Its value is `all`, or codes with commas between them. Compose has `x-accept-risks` for it. */
const ACCEPTED_RISKS_LABEL = "waggle.accept-risks";

const RISK_CODES = [
  "quorum",
  "no-backup",
  "no-alerts",
  "unfinished-update",
  "plain-networks",
  "no-standby",
  "manual-failover",
  "failover-not-armed",
  "host-path",
  "unpinned-volume",
  "foreign-volume",
  "not-backed-up",
  "no-other-node",
  "not-restarted",
  "single-replica",
  "shared-node",
  "one-route-node",
  "shared-user",
  "bypassed-route",
  "not-isolated",
] as const;

/** What a risk is about. docs/reference/STATUS.md describes the codes. */
export type RiskCode = (typeof RISK_CODES)[number];

/** Whether each of the services that a risk concerns accepts it. False if there is none. */
export function isRiskAccepted(services: readonly Annotations[], code: RiskCode): boolean {
  return (
    services.length > 0 &&
    services.every((service) => codesOf(service).some((each) => each === code || each === "all"))
  );
}

/** Refuses a misspelt code, which would accept nothing. @throws ControlError `invalid-argument` */
export function validateAcceptedRisks(service: Annotations): void {
  const known = ["all", ...RISK_CODES];
  const unknown = codesOf(service).find((code) => !known.includes(code));
  if (unknown === undefined) return;
  throw invalid(
    `${JSON.stringify(unknown)} is not a risk that can be accepted. In x-accept-risks or the label ${ACCEPTED_RISKS_LABEL}, use all, or some of: ${RISK_CODES.join(", ")}`,
  );
}

function codesOf({ labels }: Annotations): string[] {
  return labels[ACCEPTED_RISKS_LABEL]?.split(/[\s,]+/).filter((code) => code !== "") ?? [];
}
