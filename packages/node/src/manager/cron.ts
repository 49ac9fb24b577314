import type { NextTime } from "@waggle/swarm-manager";
import { Cron } from "croner";

/** Computes the next run of a scheduled job. A `Cron` without a callback sets no timer. */
export const nextTime: NextTime = ({ cron, timeZone }, afterMs) => {
  try {
    const times = new Cron(cron, { timezone: timeZone, mode: "5-part" });
    return times.nextRun(new Date(afterMs))?.getTime();
  } catch (cause) {
    const { message } = cause as Error;
    throw new Error(
      // eslint-disable-next-line waggle/codes -- This is a text of the library for cron expressions.
      message.includes("timezone")
        ? `the time zone ${timeZone} is unknown. Use a name such as Europe/Berlin`
        : message.replace(/^\w+: /, ""),
      { cause },
    );
  }
};
