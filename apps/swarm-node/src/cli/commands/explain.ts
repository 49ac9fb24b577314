import type { ExplanationJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { renderFindings } from "../../io/describe.ts";
import { formatOption, type FormatOptions, print } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, OBJECT_NAME, resolveSelf } from "../objects.ts";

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
