import type { Finding } from "@waggle/node/internal";
import { readAuthority, readCertificate, renewalTime } from "@waggle/swarm-identity";
import { formatAge } from "../../io/output.ts";
import { messageOf } from "../../errors.ts";
import type { ManagerProbe } from "@waggle/node/internal/maintenance";
import { reportOn } from "./report.ts";

/** Remaining validity of the root certificate from which `doctor` warns: 30 days. */
const DOCTOR_ROOT_WARNING_MS = 2_592_000_000;

/** This node's certificate and the root that it trusts, as PEM. */
export interface OwnCertificates {
  readonly chain: string;
  readonly root: string;
}

const RENEWAL_ADVICE = "let the node run and reach a manager; it then renews the certificate";

/** Checks the dates of both certificates, and whether the managers have the same root. */
export function checkCertificates(
  own: OwnCertificates,
  probes: readonly ManagerProbe[],
  nowMs: number,
): Finding[] {
  try {
    return [checkOwn(own.chain, nowMs), checkRoot(own.root, probes, nowMs)];
  } catch (error) {
    const fix = "swarm-node leave --force, then join again";
    return [reportOn("certificate").fault(`cannot be read (${messageOf(error)})`, fix)];
  }
}

function checkOwn(chain: string, nowMs: number): Finding {
  const { ok, warning, fault } = reportOn("certificate");
  const certificate = readCertificate(chain);
  const { notBeforeMs, notAfterMs } = certificate;
  if (nowMs < notBeforeMs) {
    const message = `valid only in ${formatAge(notBeforeMs - nowMs)}, so a clock is wrong`;
    return fault(message, "timedatectl set-ntp true");
  }
  const message = validity(notAfterMs - nowMs);
  if (nowMs > notAfterMs) return fault(message, RENEWAL_ADVICE);
  const isOverdue = nowMs > renewalTime(certificate, 1);
  return isOverdue
    ? warning(`${message}, and its renewal is overdue`, RENEWAL_ADVICE)
    : ok(message);
}

function checkRoot(root: string, probes: readonly ManagerProbe[], nowMs: number): Finding {
  const { ok, warning, fault } = reportOn("root-certificate", "root certificate");
  const other = probes.find((probe) => probe.type === "answered" && probe.root !== root);
  if (other !== undefined) {
    return warning(
      `the manager at ${other.address} has another one: the root was rotated, or that is another swarm`,
      "if the running node does not get it within a minute, swarm-node leave --force, then join again",
    );
  }
  const leftMs = readAuthority(root).notAfterMs - nowMs;
  if (leftMs > DOCTOR_ROOT_WARNING_MS) return ok(validity(leftMs));
  return (leftMs > 0 ? warning : fault)(validity(leftMs), "swarm-node ca rotate, on a manager");
}

function validity(leftMs: number): string {
  return leftMs > 0 ? `valid for ${formatAge(leftMs)}` : `expired ${formatAge(-leftMs)} ago`;
}
