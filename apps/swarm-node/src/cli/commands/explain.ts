import type { Command } from "commander";
import { renderExplanation } from "../../explain/render-findings.ts";
import { type CliIo, withClient } from "../context.ts";
import { NODE_NAME, OBJECT_NAME, resolveSelf } from "../objects.ts";
import { formatOption, print } from "../output.ts";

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
] as const;

/** `explain service | task | node` */
export function addExplainCommands(program: Command, io: CliIo): void {
  const explain = program
    .command("explain")
    .description("say why a service, task or node is in its state (only on managers)")
    .showHelpAfterError("(name the kind and the object, as in: swarm-node explain service web)");
  for (const [kind, naming, description] of SUBJECTS) {
    explain
      .command(kind)
      .description(description)
      .argument(`<${kind}>`, naming)
      .addOption(formatOption())
      .action((name: string, _options: unknown, command: Command) =>
        withClient(command, io, async (client) => {
          const wanted = kind === "node" ? await resolveSelf(client, name) : name;
          print(await client[`${kind}s`].explain(wanted), renderExplanation, command.opts(), io);
        }),
      );
  }
}
