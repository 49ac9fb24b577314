import { precondition } from "../../../errors.ts";
import { FINDINGS_MAX } from "../../../explain/limits.ts";
import type { Hazard } from "../api.ts";

/** @throws ControlError `failed-precondition` unless `accepted` has the code of each hazard. */
export function requireAccepted(
  hazards: readonly Hazard[],
  accepted: readonly string[] = [],
): void {
  const refused = hazards.filter(({ code }) => !accepted.includes(code));
  if (refused.length === 0) return;
  const messages = refused.slice(0, FINDINGS_MAX).map(({ message }) => message);
  const codes = [...new Set(refused.map(({ code }) => code))].join(",");
  throw precondition(
    `${messages.join(" ")} Nothing changed. To go on anyway, add \`--accept ${codes}\`, or \`Accept\` in the API.`,
  );
}
