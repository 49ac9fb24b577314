import { InvalidArgumentError } from "commander";
import type { ApplyOptions } from "../../../../../packages/deploy/src/apply.ts";
import type { CliIo } from "../../io/cli-io.ts";
import type { CliCommand } from "../context.ts";
import { addProjectOptions, type ProjectOptions, readProject } from "../project.ts";
import { duration } from "../service-options/values.ts";

interface DeployOptions extends ApplyOptions, ProjectOptions {
  readonly rollback: boolean;
  readonly timeout?: number;
}

/** `deploy` */
export function addDeployCommand(program: CliCommand, io: CliIo): void {
  const deploy = program
    .command("deploy")
    .description(
      "deploy the Compose project of this folder: build its images, bring them to the swarm, show a plan, and apply it." +
        " The exit code is 0 if all services are healthy",
    );
  addProjectOptions(deploy);
  withApplyOptions(deploy)
    .option("--no-rollback", "leave a failed deployment as it is, to look into it")
    .option("--timeout <duration>", "how long each service may take to become ready", duration)
    .clientAction(async (client, options: DeployOptions) => {
      // Connecting over ssh takes as long as reading the project. A failure shows in the next request.
      const connected = client.swarm.inspect().catch(() => undefined);
      const { translate, deployProject } = await import("../../../../../packages/deploy/src/deploy-project.ts");
      const project = await translate(client, await readProject(options, io), io);
      requireConsent(options, io);
      await connected;
      const onFailure = options.rollback ? "rollback" : "stop";
      const request = { OnFailure: onFailure, Timeout: options.timeout } as const;
      await deployProject(client, project, request, { ...options, io });
    });
}

/** Adds the options of {@link ApplyOptions}. */
export function withApplyOptions(command: CliCommand): CliCommand {
  return command
    .option("--dry-run", "only show the plan", false)
    .option("-y, --yes", "apply the plan without asking; needed without a terminal", false)
    .option("--force", "do not wait for a deployment in progress, and stop its running jobs", false)
    .option("-d, --detach", "do not wait until the services are ready", false);
}

/** @throws InvalidArgumentError if the plan could not be confirmed. */
export function requireConsent({ yes, dryRun }: ApplyOptions, io: CliIo): void {
  if (yes === true || dryRun === true || io.confirm !== undefined) return;
  throw new InvalidArgumentError(
    "there is no terminal to confirm the plan. Nothing changed. Add --yes to apply it, or --dry-run to see it.",
  );
}
