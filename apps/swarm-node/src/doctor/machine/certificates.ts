import { readAuthority, readCertificate, renewalTime } from "@waggle/swarm-identity";
import { formatAge } from "../../cli/output.ts";
import { messageOf } from "../../errors.ts";
import { DOCTOR_ROOT_WARNING_MS } from "../../limits.ts";
import type { Finding } from "@waggle/node/host";
import type { ManagerProbe } from "@waggle/node/maintenance";

/** This node's certificate and the root that it trusts, as PEM. */
export interface OwnCertificates {
  readonly chain: string;
  readonly root: string;
}

const RENEWS = "let the node run and reach a manager; it then renews the certificate";

/** Checks the dates of both certificates, and whether the managers have the same root. */
export function checkCertificates(
  own: OwnCertificates,
  probes: readonly ManagerProbe[],
  nowMs: number,
): Finding[] {
  try {
    return [checkOwn(own.chain, nowMs), checkRoot(own.root, probes, nowMs)];
  } catch (error) {
    const message = `cannot be read (${messageOf(error)})`;
    const fix = "swarm-node leave --force, then join again";
    return [{ check: "certificate", subject: "certificate", level: "fault", message, fix }];
  }
}

function checkOwn(chain: string, nowMs: number): Finding {
  const base = { check: "certificate", subject: "certificate" };
  const certificate = readCertificate(chain);
  const { notBeforeMs, notAfterMs } = certificate;
  if (nowMs < notBeforeMs) {
    const message = `valid only in ${formatAge(notBeforeMs - nowMs)}, so a clock is wrong`;
    return { ...base, level: "fault", message, fix: "timedatectl set-ntp true" };
  }
  if (nowMs > notAfterMs)
    return {
      ...base,
      level: "fault",
      message: `expired ${formatAge(nowMs - notAfterMs)} ago`,
      fix: RENEWS,
    };
  const message = `valid for ${formatAge(notAfterMs - nowMs)}`;
  return nowMs > renewalTime(certificate, 1)
    ? { ...base, level: "warning", message: `${message}, and its renewal is overdue`, fix: RENEWS }
    : { ...base, level: "ok", message };
}

function checkRoot(root: string, probes: readonly ManagerProbe[], nowMs: number): Finding {
  const base = { check: "root-certificate", subject: "root certificate" };
  const other = probes.find((probe) => probe.type === "answered" && probe.root !== root);
  if (other !== undefined) {
    const message = `the manager at ${other.address} has another one: the root was rotated, or that is another swarm`;
    const fix =
      "if the running node does not get it within a minute, swarm-node leave --force, then join again";
    return { ...base, level: "warning", message, fix };
  }
  const leftMs = readAuthority(root).notAfterMs - nowMs;
  const message =
    leftMs > 0 ? `valid for ${formatAge(leftMs)}` : `expired ${formatAge(-leftMs)} ago`;
  if (leftMs > DOCTOR_ROOT_WARNING_MS) return { ...base, level: "ok", message };
  return {
    ...base,
    level: leftMs > 0 ? "warning" : "fault",
    message,
    fix: "docker swarm ca --rotate, on a manager",
  };
}
