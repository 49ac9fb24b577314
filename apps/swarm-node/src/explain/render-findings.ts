import type { ExplanationJson, FindingJson } from "@waggle/client";
import { useCliTerms } from "../cli/cli-terms.ts";
import { ago } from "../cli/output.ts";

export function renderExplanation({ Kind, Name, Summary, Findings }: ExplanationJson): string {
  return `${Kind} ${Name}: ${Summary}\n${renderFindings(Findings) || "No problem is known.\n"}`;
}

/** Renders each finding as a paragraph, with an empty line before it. */
export function renderFindings(findings: readonly FindingJson[]): string {
  return findings
    .map(({ Severity: severity, Text: text, Details: details, Advice: advice, Time: time }) => {
      const age = time === null ? "" : ` (${ago(time)})`;
      const lines = [
        `${severity === "problem" ? "PROBLEM" : "note"}: ${text}${age}`,
        ...details.map((detail) => `  - ${detail}`),
        ...advice.map((line) => `  > ${line}`),
      ];
      return useCliTerms(`\n${lines.join("\n")}\n`);
    })
    .join("");
}
