// Which open alerts report which problems. A problem has one alert, and a further one for each
// cause that comes later.
import type { OpenAlert } from "@waggle/swarm-state";
import { ALERT_LINE_MAX } from "./limits.ts";
import type { Problem } from "./problems.ts";

/** The key of a follow-up alert for the problems with this key. */
export function followUpKey(key: string, causeCode: string): string {
  return `${key}#${causeCode.slice(0, ALERT_LINE_MAX)}`;
}

/** The key of the alert's problems. */
export function problemKeyOf({ key }: OpenAlert): string {
  return key.split("#")[0] ?? key;
}

/**
 * The causes of the problem that none of these alerts has. An alert without codes, such as one
 * from before 0.12.0, stands for all causes.
 */
export function newCausesOf({ causeCodes = [] }: Problem, alerts: readonly OpenAlert[]): string[] {
  return causeCodes.filter((code) =>
    alerts.every((alert) => alert.causeCodes?.includes(code) === false),
  );
}

/** Whether the alert is about this problem, which has its key. */
export function isAbout(
  { causeCodes: reported }: OpenAlert,
  { causeCodes = [] }: Problem,
): boolean {
  if (reported === undefined || causeCodes.length === 0) return true;
  return causeCodes.some((code) => reported.includes(code));
}

/**
 * Whether one of these problems with the alert's key keeps it open. A problem caused by a lost node
 * always does, because it is then unknown whether the original cause is resolved.
 */
export function isStillFiring(alert: OpenAlert, problems: readonly Problem[]): boolean {
  return problems.some((problem) => problem.lostNodeId !== undefined || isAbout(alert, problem));
}
