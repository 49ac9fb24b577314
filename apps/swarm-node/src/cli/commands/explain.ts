import type { ExplanationJson, FindingJson } from "@waggle/client";
import { useCliTerms } from "../../io/cli-terms.ts";
import type { CliCommand, CliIo } from "../context.ts";
import { NODE_NAME, OBJECT_NAME, resolveSelf } from "../objects.ts";
import { ago, type FormatOptions, formatOption, print } from "../../io/output.ts";

const SUBJECTS = [
  [
    "service",
    OBJECT_NAME,
    "say why tasks of a service do not run or have moved, and why its update is paused",
  ],
  [
    "task",
    "SERVICE.SLOT, id, or unique start of an id",
    "say why a task is pending, was stopped, has moved, or is not restarted",
  ],
  ["node", NODE_NAME, "say why a node is down, which nodes suspected it, and why it gets no tasks"],
  ["stack", "its name", "say what a deployment waits for, or why it failed"],
] as const;

/** `explain service | task | node | stack` */
export function addExplainCommands(program: CliCommand, io: CliIo): void {
  const explain = program
    .command("explain")
    .description("say why a service, task, node or stack is in its state (only on managers)")
    .showHelpAfterError("(name the kind and the object, as in: swarm-node explain service web)");
  for (const [kind, naming, description] of SUBJECTS) {
    explain
      .command(kind)
      .description(description)
      .argument(`<${kind}>`, naming)
      .addOption(formatOption())
      .clientAction(async (client, name: string, options: FormatOptions) => {
        const wanted = kind === "node" ? await resolveSelf(client, name) : name;
        print(await client[`${kind}s`].explain(wanted), renderExplanation, options, io);
      });
  }
}

function renderExplanation({ Kind, Name, Summary, Findings }: ExplanationJson): string {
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
