import { SCHEDULE_LABEL } from "@waggle/swarm-state/internal";
import type { Annotations, RestartPolicy, ScheduleSpec, ServiceSpec } from "@waggle/swarm-state";
import { invalid } from "../../errors.ts";
import { parseDurationMs } from "../durations.ts";
import {
  CLOCK_CHECK_MS,
  DEFAULT_DEADLINE_MS,
  SCHEDULE_DURATION_MS_MAX,
  SCHEDULE_TEXT_MAX,
} from "./limits.ts";

const SETTINGS = ["timezone", "overlap", "on-lost", "timeout", "deadline"] as const;

type Setting = (typeof SETTINGS)[number];
type Labels = Annotations["labels"];

export function isScheduled({ labels }: Annotations): boolean {
  return labels[SCHEDULE_LABEL] !== undefined;
}

/**
 * The schedule in the labels of a service. It does not check the fields of the cron text, or that
 * the zone exists.
 * @throws ControlError `invalid-argument`
 */
export function parseSchedule({ labels, mode, task }: ServiceSpec): ScheduleSpec | undefined {
  const cron = labels[SCHEDULE_LABEL]?.trim().replace(/\s+/g, " ");
  for (const name of Object.keys(labels)) {
    if (!name.startsWith(`${SCHEDULE_LABEL}.`)) continue;
    if (!SETTINGS.some((setting) => name === labelOf(setting))) {
      throw invalid(`the label ${name} is unknown. A schedule has: ${SETTINGS.join(", ")}`);
    }
    if (cron === undefined) {
      throw invalid(`the label ${name} needs the label ${SCHEDULE_LABEL}, with a cron text`);
    }
  }
  if (cron === undefined) return undefined;
  if (!mode.type.endsWith("-job")) {
    throw invalid(
      `the label ${SCHEDULE_LABEL} needs a job: create the service with the mode replicated-job or global-job`,
    );
  }
  if (cron.length > SCHEDULE_TEXT_MAX || !/^(?:@\w+|[^ :]+(?: [^ :]+){4})$/.test(cron)) {
    throw invalid(
      `the label ${SCHEDULE_LABEL} needs five fields (minute, hour, day, month, weekday), such as "0 3 * * *", or a name such as @daily`,
    );
  }
  const timeZone = labels[labelOf("timezone")] ?? "UTC";
  // Only some releases of Node accept an offset, and all managers must agree.
  if (timeZone.length > SCHEDULE_TEXT_MAX || !/^[a-z][\w/+-]*$/i.test(timeZone)) {
    throw invalid(`the label ${labelOf("timezone")} needs a name such as Europe/Berlin`);
  }
  return {
    cron,
    timeZone,
    overlap: choice(labels, "overlap", ["skip", "replace"]) ?? "skip",
    onLost: choice(labels, "on-lost", ["replace", "fail"]) ?? defaultOnLost(task.restart),
    timeoutMs: duration(labels, "timeout", 1_000),
    deadlineMs: duration(labels, "deadline", CLOCK_CHECK_MS) ?? DEFAULT_DEADLINE_MS,
  };
}

/**
 * Whether the labels, which must be valid, forbid a replacement for a task that has to leave its
 * node.
 */
export function failsOnLoss(labels: Labels, restart: RestartPolicy): boolean {
  return (labels[labelOf("on-lost")] ?? defaultOnLost(restart)) === "fail";
}

function defaultOnLost({ condition }: RestartPolicy): ScheduleSpec["onLost"] {
  return condition === "none" ? "fail" : "replace";
}

export function labelOf(setting: Setting): string {
  return `${SCHEDULE_LABEL}.${setting}`;
}

function choice<const Word extends string>(
  labels: Labels,
  setting: Setting,
  words: readonly Word[],
): Word | undefined {
  const value = labels[labelOf(setting)];
  const found = words.find((word) => word === value);
  if (value === undefined || found !== undefined) return found;
  throw invalid(`the label ${labelOf(setting)} must have the value ${words.join(" or ")}`);
}

function duration(labels: Labels, setting: Setting, leastMs: number): number | undefined {
  const value = labels[labelOf(setting)];
  if (value === undefined) return undefined;
  const ms = parseDurationMs(value);
  if (ms >= leastMs && ms <= SCHEDULE_DURATION_MS_MAX) return ms;
  throw invalid(
    `the label ${labelOf(setting)} needs a duration from ${leastMs / 1_000}s to 365d, such as 1h30m`,
  );
}
