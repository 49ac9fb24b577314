import type { Finding } from "@waggle/node/internal";
import { expect, it } from "vitest";
import { printFindings } from "../../src/doctor/machine/report.ts";

const fine: Finding = { level: "ok", check: "mtu", subject: "a", message: "packets arrive" };
const fault: Finding = { ...fine, level: "fault", message: "no\nanswer", fix: "ip link set up" };

it("prints one line for each finding, and fails if one is a fault", () => {
  let printed = "";
  const io = { out: (text: string) => (printed += text) };
  expect(() => printFindings([fine, fault], "table", io)).toThrow("found 1 fault");
  expect(printed).toBe("ok       a: packets arrive\nFAULT    a: no answer. Fix: ip link set up\n");
});

it("prints JSON, and does not fail for a warning", () => {
  let printed = "";
  const findings = [{ ...fault, level: "warning" }] as const;
  printFindings(findings, "json", { out: (text) => (printed += text) });
  expect(JSON.parse(printed)).toEqual(findings);
});
