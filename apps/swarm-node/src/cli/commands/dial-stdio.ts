import type { Command } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import { clientSocketPath } from "../context.ts";

/** `dial-stdio` with options. Without them, `main.ts` runs it. */
export function addDialStdioCommand(program: Command, io: CliIo): void {
  program
    .command("dial-stdio", { hidden: true })
    .description("connect standard input and output to the node's socket; contexts run it over ssh")
    .action(async (_options: unknown, command: Command) => {
      const { dialStdio } = await import("../../remote/dial-stdio.ts");
      io.signal.addEventListener("abort", () => process.exit());
      await dialStdio([clientSocketPath(command.optsWithGlobals(), io)]);
    });
}
