// `x-schedule`, which becomes the labels `waggle.schedule…`.
import { Cron } from "croner";
import type { Service } from "../model/service.ts";
import { suggest } from "../shapes/suggest.ts";
import { parseDuration } from "../units.ts";
import { requireOneOf } from "./choice.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";

const LABEL = "waggle.schedule";

/** The longest time limit and deadline that managers accept. */
const SECONDS_MAX = 365 * 86_400;

/** Checks the value of a key, and returns that of its label. */
type Reader = (text: string, report: Diagnostics) => string | undefined;

const READERS: Readonly<Record<string, Reader>> = {
  cron: readCron,
  timezone: readZone,
  overlap: (text, report) => requireOneOf(text, ["skip", "replace"], report),
  on_lost: (text, report) => requireOneOf(text, ["replace", "fail"], report),
  timeout: (text, report) => readDuration(text, report, 1),
  deadline: (text, report) => readDuration(text, report, 10),
};

/**
 * Whether the service has a schedule, by its key or by a label. An override file removes the key
 * with `null`.
 */
export function hasSchedule(service: Service | undefined): boolean {
  return (service?.["x-schedule"] ?? service?.deploy?.labels?.[LABEL]) !== undefined;
}

/** Translates `x-schedule`, and refuses what cannot be combined with a schedule. */
export function scheduleLabelsOf({
  project,
  service,
  report,
}: ServiceContext): Record<string, string> {
  for (const key of Object.keys(service.depends_on ?? {})) {
    // `checkJobs` refuses a dependency on an entry of `jobs`.
    if (hasSchedule(project.model.services[key]) && project.model.jobs?.[key] === undefined) {
      report
        .at("depends_on", key)
        .refuse(
          `a deployment starts no run of ${key}, which has a schedule. Remove this dependency`,
        );
    }
  }
  if (hasSchedule(service) && (service.pre_start?.length ?? 0) > 0) {
    report
      .at("pre_start")
      .refuse("these steps would not run before each run of the schedule. Put them into `command`");
  }
  // Without its schedule, the command would run immediately, and again whenever it exits.
  if (service.deploy?.["x-schedule"] !== undefined) {
    report.at("deploy", "x-schedule").refuse("has no effect here. Move it out of `deploy`");
  }
  if (service["x-schedules"] !== undefined) {
    report.at("x-schedules").refuse("unknown key. Write `x-schedule`");
  }
  const given = service["x-schedule"] ?? undefined;
  if (given === undefined) return {};
  const at = report.at("x-schedule");
  if (Object.keys(service.deploy?.labels ?? {}).some((name) => name.startsWith(LABEL))) {
    at.refuse(`the service also has labels ${LABEL}. Keep one of the two`);
  }
  if (typeof given === "string") return { [LABEL]: readCron(given, at) };
  if (typeof given === "object" && !Array.isArray(given)) return labelsOf(given, at);
  at.refuse('write a cron text such as "0 3 * * *", or a mapping with `cron`');
  return {};
}

function labelsOf(settings: object, report: Diagnostics): Record<string, string> {
  const labels: Record<string, string> = {};
  const keys = Object.keys(READERS);
  for (const [key, value] of Object.entries(settings) as [string, unknown][]) {
    const at = report.at(key);
    if (value === null) continue;
    if (!keys.includes(key)) {
      const advice = suggest(key, keys).replace(/^ Did you mean (.*)\?$/, "Write $1");
      at.refuse(`unknown key. ${advice || `Write one of: ${keys.join(", ")}`}`);
    } else if (typeof value === "string" || typeof value === "number") {
      const name = key === "cron" ? LABEL : `${LABEL}.${key.replace("_", "-")}`;
      labels[name] = READERS[key]?.(String(value), at) ?? "";
    } else at.refuse("must be a text");
  }
  if (labels[LABEL] === undefined) report.refuse('needs `cron`, such as "0 3 * * *"');
  return labels;
}

function readCron(text: string, report: Diagnostics): string {
  const cron = text.trim().replace(/\s+/g, " ");
  if (!/^(?:@\w+|[^ :]+(?: [^ :]+){4})$/.test(cron)) {
    report.refuse(
      'write five fields (minute, hour, day, month, weekday), such as "0 3 * * *", or a name such as "@daily"',
    );
    return cron;
  }
  try {
    if (new Cron(cron, { timezone: "UTC", mode: "5-part" }).nextRun() === null) {
      report.refuse(`no date matches "${cron}"`);
    }
  } catch (error) {
    const reason = (error as Error).message.replace(/^\w+: |\.$/g, "");
    report.refuse(`"${cron}" is not a cron text: ${reason}`);
  }
  return cron;
}

function readZone(timeZone: string, report: Diagnostics): string {
  try {
    // Only some releases of Node accept an offset.
    if (/^[a-z]/i.test(new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone)) {
      return timeZone;
    }
  } catch {
    // The zone is unknown.
  }
  report.refuse(`the time zone ${timeZone} is unknown. Write a name such as Europe/Berlin`);
  return timeZone;
}

function readDuration(text: string, report: Diagnostics, leastSeconds: number): string {
  const seconds = (parseDuration(text) ?? 0) / 1e9;
  if (seconds < leastSeconds || seconds > SECONDS_MAX) {
    report.refuse(`write a duration from ${leastSeconds}s to 365d, such as 1h30m`);
  }
  // Labels have fewer units than Compose.
  return /^(?:\d+[smhd])+$/.test(text) ? text : `${seconds}s`;
}
