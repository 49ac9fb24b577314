import { type Command, Option } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import { addProjectOptions, printNotices, type ProjectOptions, readProject } from "../project.ts";

interface ConfigOptions extends ProjectOptions {
  readonly format: "yaml" | "json";
}

/** `stack config` */
export function addStackConfigCommand(stack: Command, io: CliIo): void {
  addProjectOptions(stack.command("config"))
    .description(
      "print the Compose project of this folder with its files merged and its variables replaced; needs no node",
    )
    .addOption(
      new Option("--format <format>", "output format").choices(["yaml", "json"]).default("yaml"),
    )
    .action(async (options: ConfigOptions) => {
      const { model, notices } = await readProject(options, io);
      const { printModel } = await import("@waggle/compose");
      await printNotices(notices, io);
      io.out(printModel(model, options.format));
    });
}
