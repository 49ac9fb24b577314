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
  max_age: { usual: undefined, least: "2s", most: "366d" },
} as const;

type Setting = keyof typeof SETTINGS;
export type StandbyLabels = Readonly<Record<string, string>>;

/** Reads a mapping, a duration, or `true`. `undefined` if it asks for no standby. */
export function readStandby(given: unknown, report: Diagnostics): StandbyLabels | undefined {
  if (given === null) report.refuse("is empty. Write `5m`, or `false` for no standby copy");
  if (isOff(given)) return undefined;
  const isMapping = typeof given === "object" && !Array.isArray(given);
  const every = given === true || given === "true" ? undefined : given;
  const { failover, ...values }: Record<string, unknown> = isMapping ? { ...given } : { every };
  for (const key of Object.keys(values).filter((each) => !Object.hasOwn(SETTINGS, each))) {
    report
      .at(key)
      .refuse("unknown key. Write `every`, `max_pause`, `keep`, `failover` or `max_age`");
  }
  const labels: Record<string, string> = {};
  for (const setting of Object.keys(SETTINGS) as Setting[]) {
    const value = values[setting] ?? SETTINGS[setting].usual;
    if (SETTINGS[setting].usual === undefined && isOff(value)) continue;
    const at = isMapping ? report.at(setting) : report;
    labels[labelOf(setting)] = readDuration(setting, value, at);
  }
  return { ...labels, ...readFailover(failover, labels, report) };
}

/** Whether the value is one with which `x-standby` asks for a copy. */
export function asksForStandby(value: unknown): boolean {
  if (typeof value === "object" && value !== null) {
    return Object.keys(value).some((key) => key === "failover" || Object.hasOwn(SETTINGS, key));
  }
  return value === true || (typeof value === "string" && (value === "true" || msOf(value) > 0));
}

/** Reads `failover`, and checks `max_age` against the other settings. */
function readFailover(value: unknown, labels: StandbyLabels, report: Diagnostics): StandbyLabels {
  const isAuto = value === "auto";
  if (!isAuto && value !== "manual" && !isOff(value)) {
    report.at("failover").refuse("write `auto` or `manual`");
  }
  const { [labelOf("max_age")]: maxAge, [labelOf("every")]: every = "" } = labels;
  if (maxAge !== undefined && msOf(maxAge) < msOf(every)) {
    report.at("max_age").refuse(`must be at least \`every\`, which is ${every}`);
  }
  if (maxAge !== undefined && value === undefined) {
    report.at("max_age").notice("has no effect without `failover: auto`");
  }
  return isAuto ? { [`${STANDBY_LABEL}failover`]: "auto" } : {};
}

/** The labels that satisfy both: the longer `keep`, and the shorter of all other durations. */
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
