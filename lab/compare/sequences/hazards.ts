// The hazards that steps have. They follow from Compose's containers, not from Waggle's plan.
import type { Facts } from "../facts.ts";
import type { Step } from "./steps.ts";

/** The fact that names the image of the database. */
export const DB_VERSION = "db $VERSION";

/**
 * Describes how the hazards at which Waggle has stopped differ from those of the step.
 * @param earlier - What ran after each earlier step.
 */
export function checkHazards(
  stoppedAt: readonly string[],
  step: Step,
  earlier: readonly Facts[],
  after: Facts,
): string[] {
  const before = earlier.at(-1);
  const isEmpty = (line = "="): boolean => line.endsWith("=");
  const empties = [...after].some(
    ([path, line]) => path.includes(" $") && isEmpty(line) && !isEmpty(before?.get(path)),
  );
  const versions = earlier.map((facts) => facts.get(DB_VERSION));
  const [from, to] = [before?.get(DB_VERSION), after.get(DB_VERSION)];
  const returns = from !== to && versions.includes(to);
  const isOlder = returns && versions.indexOf(to) < versions.indexOf(from);
  const required = [
    ...(empties ? ["value-emptied"] : []),
    ...(isOlder && step.kind === "rollback" ? ["older-image"] : []),
  ];
  const allowed = [...required, ...(returns ? ["older-image"] : [])];
  return [
    ...required.filter((code) => !stoppedAt.includes(code)).map((code) => `no stop at ${code}`),
    ...stoppedAt.filter((code) => !allowed.includes(code)).map((code) => `false alarm: ${code}`),
  ];
}
