import { CLOCK_DIFFERENCE_MS_MAX, type ManagerProbe } from "@waggle/node/maintenance";
import { DOCTOR_CLOCK_WARNING_MS } from "../../limits.ts";
import type { Finding } from "@waggle/node/host";
import { reportOn } from "./report.ts";

/** Compares this machine's clock with that of the manager that differs most. */
export function checkClock(probes: readonly ManagerProbe[]): Finding {
  const { ok, warning, fault } = reportOn("clock");
  const [worst] = probes
    .filter((probe) => probe.type === "answered")
    .map((probe) => ({ ...probe, sureMs: Math.abs(probe.aheadMs) - probe.roundTripMs / 2 }))
    .sort((a, b) => b.sureMs - a.sureMs);
  if (worst === undefined) {
    return probes.length === 0
      ? ok("there is no other manager to compare it with")
      : warning("not compared, because no manager answers");
  }
  const { aheadMs, sureMs, address } = worst;
  const seconds = (Math.abs(aheadMs) / 1_000).toFixed(2);
  if (sureMs < DOCTOR_CLOCK_WARNING_MS) return ok(`differs by ${seconds} s from the managers`);
  const isFault = sureMs > CLOCK_DIFFERENCE_MS_MAX;
  const effect = isFault ? "certificates may be refused" : "logs get out of order";
  const message = `${seconds} s ${aheadMs > 0 ? "ahead of" : "behind"} the manager at ${address}, so ${effect}`;
  return (isFault ? fault : warning)(message, "timedatectl set-ntp true, on both machines");
}
