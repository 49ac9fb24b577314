import type { Finding } from "@waggle/node/host";
import type { CliIo } from "../io/cli-io.ts";
import { useCliTerms } from "../io/cli-terms.ts";
import { counted, type Format, oneLine, renderJson } from "../io/output.ts";

const LABELS = { ok: "ok", warning: "WARNING", fault: "FAULT" } as const;

/**
 * Prints one line for each finding, or all of them as JSON.
 * @throws Error if there is a fault, so that the exit code is 1.
 */
export function printFindings(
  findings: readonly Finding[],
  format: Format,
  io: Pick<CliIo, "out">,
): void {
  io.out(format === "json" ? renderJson(findings) : findings.map(renderFinding).join(""));
  const faults = findings.filter(({ level }) => level === "fault").length;
  if (faults > 0) throw new Error(`found ${counted(faults, "fault")}`);
}

function renderFinding({ level, subject, message, fix }: Finding): string {
  const text = `${subject}: ${message}${fix === undefined ? "" : `. Fix: ${fix}`}`;
  return `${LABELS[level].padEnd(9)}${oneLine(useCliTerms(text))}\n`;
}
