import type { Finding } from "@waggle/node/internal";
import type { CliIo, Format } from "../../io/cli-io.ts";
import { counted, oneLine, renderJson, useCliTerms } from "../../io/output.ts";

type Report = (message: string, fix?: string) => Finding;

/** Creates the findings of one check, with a function for each level. */
export function reportOn(check: string, subject = check): Record<Finding["level"], Report> {
  const at =
    (level: Finding["level"]): Report =>
    (message, fix) => ({ check, subject, level, message, ...(fix !== undefined && { fix }) });
  return { ok: at("ok"), warning: at("warning"), fault: at("fault") };
}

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
