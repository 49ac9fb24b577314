import type { Command } from "commander";
import type { CliIo } from "../context.ts";
import { addStackConfigCommand } from "./stack-config.ts";

/** `stack config` */
export function addStackCommands(program: Command, io: CliIo): void {
  const stack = program
    .command("stack")
    .description("manage applications that Compose files describe");
  addStackConfigCommand(stack, io);
}
