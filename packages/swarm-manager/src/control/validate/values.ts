import { PROCESS_IMAGE } from "@waggle/swarm-state/internal";
import { isDnsName } from "../../addressing/dns-name.ts";
import { invalid } from "../../errors.ts";
import {
  DURATION_MS_MAX,
  IMAGE_NAME_LENGTH_MAX,
  IMAGE_REFERENCE_LENGTH_MAX,
  NAME_LENGTH_MAX,
  STOP_GRACE_PERIOD_MS_MAX,
} from "../limits.ts";

const dnsName = /^[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?$/;

/** The signal names that Linux, macOS or a Docker Engine know. */
const SIGNAL_NAMES: ReadonlySet<string> = new Set(
  `ABRT ALRM BUS CHLD CLD CONT EMT FPE HUP ILL INFO INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM
  TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/),
);
const REALTIME_FIRST = 34;
const REALTIME_LAST = 64;

const domainLabel = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
const domain = `(?:${domainLabel}(?:\\.${domainLabel})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?`;
const pathPart = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
const reference = new RegExp(
  `^((?:${domain}/)?${pathPart}(?:/${pathPart})*)(?::[\\w][\\w.-]{0,127})?` +
    `(?:@[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,})?$`,
);

/**
 * Checks the name of a service or network: a DNS label, as Docker defines it.
 * @throws ControlError `invalid-argument`
 */
export function validateName(name: string): void {
  if (name.length > NAME_LENGTH_MAX) {
    throw invalid(`name must be ${NAME_LENGTH_MAX} characters or fewer`);
  }
  if (name === "") throw invalid("meta: name must be provided");
  if (!dnsName.test(name)) {
    throw invalid(
      'name must be valid as a DNS name component: letters, digits, and within it "-" and "_", not' +
        ` ${JSON.stringify(name)}`,
    );
  }
}

/** Checks further DNS names of a service or container. @throws ControlError `invalid-argument` */
export function validateAliases(aliases: readonly string[]): void {
  const wrong = aliases.find((alias) => !isDnsName(alias));
  if (wrong === undefined) return;
  throw invalid(`alias ${JSON.stringify(wrong)} is not a valid DNS name`);
}

/**
 * @throws ControlError `invalid-argument` if the duration is negative or longer than a hundred
 *   years.
 */
export function validateDuration(name: string, durationMs: number): void {
  if (durationMs < 0) throw invalid(`TaskSpec: ${name} cannot be negative`);
  if (durationMs > DURATION_MS_MAX) throw invalid(`TaskSpec: ${name} is too long`);
}

/**
 * @throws ControlError `invalid-argument` if nodes would kill the task earlier than the spec says.
 */
export function validateGracePeriod(durationMs: number): void {
  if (durationMs > STOP_GRACE_PERIOD_MS_MAX) {
    throw invalid(
      "TaskSpec: stop-grace-period is longer than the limit of one day: use at most 24h",
    );
  }
}

/**
 * Refuses a stop signal that no node can send. Empty means the default.
 * @throws ControlError `invalid-argument`
 */
export function validateStopSignal(signal: string): void {
  if (signal === "" || isSignal(signal)) return;
  throw invalid(
    `ContainerSpec: ${JSON.stringify(signal)} is not a stop signal: use a name such as SIGTERM, TERM or SIGRTMIN+3,` +
      ` or a number from 1 to ${REALTIME_LAST}`,
  );
}

function isSignal(signal: string): boolean {
  if (/^\+?\d+$/.test(signal)) return Number(signal) >= 1 && Number(signal) <= REALTIME_LAST;
  const name = signal.toUpperCase().replace(/^SIG/, "");
  const offset = /^(?:RTMIN\+|RTMAX-)(\d{1,2})$/.exec(name)?.[1];
  if (offset !== undefined) return Number(offset) <= REALTIME_LAST - REALTIME_FIRST;
  return name === "RTMIN" || name === "RTMAX" || SIGNAL_NAMES.has(name);
}

/**
 * Whether `text` is an image reference of the OCI distribution specification:
 * `[host[:port]/]path[:tag][@digest]`.
 */
export function isImageReference(text: string): boolean {
  if (text === PROCESS_IMAGE) return true;
  if (text.length > IMAGE_REFERENCE_LENGTH_MAX) return false;
  const match = reference.exec(text);
  return match?.[1] !== undefined && match[1].length <= IMAGE_NAME_LENGTH_MAX;
}
