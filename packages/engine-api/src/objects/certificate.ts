import type { CertificateJson } from "@waggle/client";
import type { CertificateView } from "@waggle/swarm-manager";
import { toTime } from "../json/times.ts";

export function writeCertificate(view: CertificateView): CertificateJson {
  const { issued, problem, nextAttemptMs } = view;
  return {
    Host: view.host,
    State: view.state,
    ...(issued && {
      Source: issued.directoryUrl === undefined ? "swarm" : "acme",
      Issuer: issued.issuerName,
      Serial: issued.serial,
      NotBefore: toTime(issued.notBeforeMs),
      NotAfter: toTime(issued.notAfterMs),
      RenewAt: toTime(issued.renewAtMs),
    }),
    Problem: problem && { Cause: problem.cause, Message: problem.message },
    NextAttempt: nextAttemptMs === undefined ? undefined : toTime(nextAttemptMs),
    InUse: view.isUsed,
    Renewing: view.isRequested,
    Summary: view.summary,
  };
}
