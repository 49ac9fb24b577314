import { invalid } from "../../errors.ts";

/** The names that Linux, macOS or a Docker Engine know. */
const NAMES: ReadonlySet<string> = new Set(
  `ABRT ALRM BUS CHLD CLD CONT EMT FPE HUP ILL INFO INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM
  TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/),
);

const REALTIME_FIRST = 34;
const REALTIME_LAST = 64;

/** Refuses a stop signal that no node can send. Empty means the default. @throws ControlError `invalid-argument` */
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
  return name === "RTMIN" || name === "RTMAX" || NAMES.has(name);
}
