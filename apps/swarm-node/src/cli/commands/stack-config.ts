import { existsSync } from "node:fs";
import type { Command } from "commander";
import type { Project } from "@waggle/compose";
import type { CliIo } from "../../io/cli-io.ts";
import { describeError, renderLines } from "../../io/output.ts";
import {
  type CliCommand,
  clientSocketPath,
  type GlobalOptions,
  selectContext,
  withClient,
} from "../context.ts";
import { addProjectLoadOptions, loadOptions } from "../project.ts";

interface ConfigOptions {
  readonly format: "yaml" | "json";
  readonly stored: boolean;
}

/** `stack config` */
export function addStackConfigCommand(stack: CliCommand, io: CliIo): void {
  addProjectLoadOptions(stack.command("config"))
    .description(
      "print the Compose project with its files merged and variables interpolated; works without a node",
    )
    .choiceOption("--format <format>", "output format", ["yaml", "json"], "yaml")
    .option("--no-stored", "do not fetch the stack's stored variables from the swarm")
    .action(async ({ format, stored }: ConfigOptions, command: Command) => {
      const { printModel } = await import("@waggle/compose");
      const project = await readProjectAnywhere(command, io, stored);
      io.out(printModel(project.model, format));
    });
}

/** Reads a project, with its stored variables if a swarm answers, and prints its notices. */
export async function readProjectAnywhere(
  command: Command,
  io: CliIo,
  stored: boolean,
): Promise<Project> {
  const { formatNotice } = await import("@waggle/compose");
  const { readProject, renderOverrides } = await import("../../deploy/variables.ts");
  const project = await readProject(await loadOptions(command, io), async (name) => {
    try {
      if (stored && hasSwarm(command.optsWithGlobals(), io)) {
        return await withClient(command, io, (client) => client.variables.values(name));
      }
    } catch (error) {
      if (io.signal.aborted) throw error;
      io.err(`Stored variables are left out, because ${describeError(error)}\n`);
    }
    return {};
  });
  io.err(renderLines(project.notices.map(formatNotice)) + renderOverrides(project));
  return project;
}

function hasSwarm(options: GlobalOptions, io: CliIo): boolean {
  return selectContext(options, io) !== undefined || existsSync(clientSocketPath(options, io));
}
