import { constants } from "node:os";
import { unsupported } from "../errors.ts";

/** Real-time signals as the C library counts them: the kernel's first two are reserved. */
const REALTIME_FIRST = 34;
const REALTIME_LAST = 64;

const byName: ReadonlyMap<string, number> = new Map(Object.entries(constants.signals));

/**
 * The number of a stop signal: `SIGTERM`, `TERM`, `15`, `SIGRTMIN+3` or `SIGRTMAX-3`. Empty means
 * SIGTERM.
 * @throws ExecutorError `spec-unsupported`.
 */
export function signalNumber(signal: string): number {
  if (signal === "") return constants.signals.SIGTERM;
  const upper = signal.toUpperCase();
  const number = /^\d{1,3}$/.test(upper)
    ? Number(upper)
    : (realtimeSignal(upper) ?? byName.get(upper) ?? byName.get(`SIG${upper}`) ?? 0);
  if (number < 1 || number > REALTIME_LAST) {
    throw unsupported(`invalid stop signal: ${signal}`);
  }
  return number;
}

function realtimeSignal(name: string): number | undefined {
  const match = /^(?:SIG)?(?:RTMIN(?:\+(\d{1,2}))?|(RTMAX)(?:-(\d{1,2}))?)$/.exec(name);
  if (match === null) return undefined;
  const [, fromFirst = "0", isFromLast, fromLast = "0"] = match;
  const number =
    isFromLast === undefined
      ? REALTIME_FIRST + Number(fromFirst)
      : REALTIME_LAST - Number(fromLast);
  return number < REALTIME_FIRST ? 0 : number;
}
