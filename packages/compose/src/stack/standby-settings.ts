// The value of `x-standby`, and the labels `waggle.standby.…` that it becomes.
import { parseDuration } from "../units.ts";
import type { Diagnostics } from "./diagnostics.ts";

export const STANDBY_KEY = "x-standby";
export const STANDBY_LABEL = "waggle.standby.";

/** For each setting, its default and the range that managers accept. */
const SETTINGS = {
  every: { usual: "5m", least: "2s", most: "7d" },
  max_pause: { usual: "5s", least: "100ms", most: "5m" },
  keep: { usual: undefined, least: "1m", most: "366d" },
} as const;

type Setting = keyof typeof SETTINGS;
export type StandbyLabels = Readonly<Record<string, string>>;

/** Reads a mapping, a duration, or `true`. `undefined` if it asks for no standby. */
export function readStandby(given: unknown, report: Diagnostics): StandbyLabels | undefined {
  if (given === null) report.notice("is empty, so the volume gets no standby copy. Write `5m`");
  if (isOff(given)) return undefined;
  const isMapping = typeof given === "object" && !Array.isArray(given);
  const every = given === true || given === "true" ? undefined : given;
  const values: Record<string, unknown> = isMapping ? { ...given } : { every };
  for (const key of Object.keys(values).filter((each) => !Object.hasOwn(SETTINGS, each))) {
    report.at(key).refuse("unknown key. Write `every`, `max_pause` or `keep`");
  }
  const labels: Record<string, string> = {};
  for (const setting of Object.keys(SETTINGS) as Setting[]) {
    const value = values[setting] ?? SETTINGS[setting].usual;
    if (setting === "keep" && isOff(value)) continue;
    const at = isMapping ? report.at(setting) : report;
    labels[labelOf(setting)] = readDuration(setting, value, at);
  }
  return labels;
}

/** The labels that satisfy both: the shorter `every` and `max_pause`, and the longer `keep`. */
export function stricterOf(one: StandbyLabels, other: StandbyLabels): StandbyLabels {
  const labels = { ...one };
  for (const [label, text] of Object.entries(other)) {
    const longerByMs = msOf(text) - msOf(one[label] ?? text);
    if (label === labelOf("keep") ? longerByMs >= 0 : longerByMs <= 0) labels[label] = text;
  }
  return labels;
}

/**
 * Whether the value disables the standby. It may be a string, because variables expand to strings.
 */
function isOff(value: unknown): boolean {
  return [undefined, null, false, "false"].some((off) => off === value);
}

function readDuration(setting: Setting, value: unknown, report: Diagnostics): string {
  const { usual: example = "7d", least, most } = SETTINGS[setting];
  const text = typeof value === "string" ? value : "";
  if (!(msOf(text) >= msOf(least) && msOf(text) <= msOf(most))) {
    report.refuse(`write a duration with its unit, from ${least} to ${most}, such as ${example}`);
  }
  // Labels have fewer units than Compose.
  return /^(?:\d+(?:ms|[smhd]))+$/.test(text) ? text : `${Math.round(msOf(text))}ms`;
}

function labelOf(setting: Setting): string {
  return STANDBY_LABEL + setting.replace("_", "-");
}

function msOf(duration: string): number {
  return (parseDuration(duration) ?? 0) / 1e6;
}
