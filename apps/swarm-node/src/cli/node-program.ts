import type { Command } from "commander";
import type { CliIo } from "../io/cli-io.ts";
import { addRunCommand } from "./commands/run.ts";
import { addCommonOptions, createRootCommand } from "./root-command.ts";

/** Creates a command line that has only `run`. */
export function createNodeProgram(io: CliIo): Command {
  const program = createRootCommand(io);
  addRunCommand(program, io);
  addCommonOptions(program);
  return program;
}
