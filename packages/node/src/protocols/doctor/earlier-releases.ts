// The texts are those of releases that exist: do not change them when you reword a message of
// `@waggle/host-network`.
import type { MissingPart } from "@waggle/host-network";

/**
 * Infers the missing prerequisite of a node of an earlier release, which reports it only as an
 * error message.
 */
export function inferLegacyMissingPart(message: string): MissingPart | undefined {
  const [, debianPackage] = /: install ([a-z\d-]+)\.$/.exec(message) ?? [];
  if (debianPackage !== undefined) return { kind: "package", name: debianPackage };
  const [, kernelModule] = /its module (\w+)/.exec(message) ?? [];
  if (kernelModule !== undefined) return { kind: "kernel-module", name: kernelModule };
  return message.includes("requires root") ? { kind: "root" } : undefined;
}
