import type { ExplanationJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { renderFindings } from "../../io/describe.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, OBJECT_NAME, resolveSelf } from "../objects.ts";
import { stackOf, withStackArgument } from "../project.ts";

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
  ["node", NODE_NAME, "say why a node is down or gets no tasks"],
] as const;

/** `explain service | task | node | stack` */
export function addExplainCommands(program: CliCommand, io: CliIo): void {
  const explain = program
    .subcommand(
      "explain",
      "say why a service, task, node or stack is in its state (only on managers)",
    )
    .showHelpAfterError("(name the kind and the object, as in: swarm-node explain service web)");
  for (const [kind, naming, description] of SUBJECTS) {
    explain
      .subcommand(kind, description)
      .argument(`<${kind}>`, naming)
      .printAction(renderExplanation, async (client, name: string) =>
        client[`${kind}s`].explain(kind === "node" ? await resolveSelf(client, name) : name),
      );
  }
  const stack = explain.subcommand("stack", "say what a deployment waits for, or why it failed");
  withStackArgument(stack).printAction(renderExplanation, async (client, name?: string) =>
    client.stacks.explain(await stackOf(stack, name, io)),
  );
}

function renderExplanation({ Kind, Name, Summary, Findings }: ExplanationJson): string {
  return `${Kind} ${Name}: ${Summary}\n${renderFindings(Findings) || "No problem is known.\n"}`;
}
