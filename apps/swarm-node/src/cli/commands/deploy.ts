import type { Client } from "@waggle/client";
import type { JsonReport } from "../../deploy/json-report.ts";
import type { DeployFlags } from "../../deploy/run.ts";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { type CliCommand, withClient } from "../context.ts";
import { addProjectLoadOptions, loadOptions } from "../project.ts";
import { duration } from "../service-options/values.ts";

/** `deploy` */
export function addDeployCommand(program: CliCommand, io: CliIo): void {
  const deploy = program.subcommand(
    "deploy",
    "build and deploy the Compose project. Builds the images, uploads them to the swarm," +
      " shows a plan, and applies it. Exits with 0 if all services are healthy",
  );
  addProjectLoadOptions(deploy);
  withApplyOptions(deploy)
    .option(
      "-m, --message <text>",
      "revision description for `stack history` (default: the Git commit subject)",
    )
    .option(
      "--pull [service...]",
      "get the newest image of each tag, also for services with data (default: all services)",
    )
    .flag("--with-registry-auth", "send your registry logins also for public images")
    .option("--no-rollback", "leave a failed deployment in place for debugging")
    .option("--no-point", "do not create a recovery point of the volumes first")
    .option("--timeout <duration>", "how long each service may take to become ready", duration)
    .formatOption()
    .action((flags: DeployFlags & FormatOptions) =>
      (flags.format === "json" ? deployForScript : deployProject)(deploy, flags, io),
    );
}

function deployProject(
  command: CliCommand,
  flags: DeployFlags,
  io: CliIo,
  report?: JsonReport,
): Promise<void> {
  const deploy = async (client: Client): Promise<void> => {
    const { runDeploy } = await import("../../deploy/run.ts");
    await runDeploy(client, await loadOptions(command, io), flags, { ...io, report });
  };
  // Loading the code and the project takes about as long as connecting.
  return withClient(command, io, deploy, { connectsAhead: true });
}

/** Runs `deploy --json`. Prints exactly one JSON document, even if no manager responds. */
async function deployForScript(command: CliCommand, flags: DeployFlags, io: CliIo): Promise<void> {
  const report = new (await import("../../deploy/json-report.ts")).JsonReport();
  try {
    await deployProject(command, flags, { ...io, out: io.err }, report);
  } catch (error) {
    io.out(report.renderError(error));
    throw error;
  }
  io.out(report.renderSuccess(flags));
}

/** Adds the options that `deploy` and `stack rollback` share. */
export function withApplyOptions(command: CliCommand): CliCommand {
  return command
    .flag("--dry-run", "only show the plan")
    .flag(
      "-y, --yes",
      "apply the plan without confirmation; required without a terminal. Accepts no hazard",
    )
    .listOption(
      "--accept <code>",
      "accept the hazards with this code, such as older-commit (repeatable)",
    )
    .flag("--force", "do not wait for a deployment in progress, and stop its running jobs")
    .flag("-d, --detach", "do not wait until the services are ready");
}
