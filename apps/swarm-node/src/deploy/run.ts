// What `deploy` and `stack rollback` add to `@waggle/deploy`: the confirmation prompt, the
// progress, and the addresses at the end.
import { InvalidArgumentError } from "commander";
import type { Client } from "@waggle/client";
import type { LoadOptions, Project } from "@waggle/compose";
import {
  type ApplyOptions,
  DeployError,
  type DeployEvent,
  type DeployOptions,
  deployProject,
  type DeployResult,
  rollBackStack,
} from "@waggle/deploy";
import { repeatWhileDown } from "@waggle/deploy/internal";
import type { CliIo } from "../io/cli-io.ts";
import { printRiskSummary, readRiskCodes } from "../io/risk-summary.ts";
import type { StackIo } from "./addresses.ts";
import { hazardOptions } from "./hazards.ts";
import type { JsonReport } from "./json-report.ts";
import { describeNewVolumes, describeRestoredData } from "./plan.ts";
import { withProgress } from "./live-progress.ts";
import { withMaskedBuilds } from "./masking.ts";
import { createProgressPrinter } from "./progress.ts";
import { reportAddresses } from "./report-addresses.ts";
import { readForDeployment, renderOverrides, requireSameVariables } from "./variables.ts";

/** The options that both commands have. */
export interface ApplyFlags {
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly detach: boolean;
  readonly force: boolean;
  readonly accept?: readonly string[];
}

/** The options of `deploy`. */
export interface DeployFlags extends ApplyFlags {
  readonly message?: string;
  readonly pull?: true | readonly string[];
  readonly rollback: boolean;
  readonly point: boolean;
  readonly withRegistryAuth: boolean;
  /** In nanoseconds. */
  readonly timeout?: number;
}

/** The options of `stack rollback`. */
export interface RollbackFlags extends ApplyFlags {
  readonly withData: boolean;
  readonly point?: readonly string[];
}

interface ReportOptions {
  /** Only with `--json`. */
  readonly report?: JsonReport | undefined;
}

export async function runDeploy(
  client: Client,
  files: LoadOptions,
  flags: DeployFlags,
  io: CliIo & ReportOptions,
): Promise<void> {
  const project = await readForDeployment(client, files);
  const { name } = project.model;
  if (io.report) io.report.stack = name;
  let risks: Promise<string[]> | undefined =
    flags.dryRun || flags.detach ? Promise.resolve([]) : undefined;
  // A new stack has none yet, and a failed read only repeats the summary.
  const earlierRisks = () => (risks ??= readRiskCodes(client, name, io).catch(() => []));
  const deployOptions = (emit: (event: DeployEvent) => void): DeployOptions => ({
    ...optionsOf(flags, io),
    confirm: async () => {
      const agrees = await confirmPlan(flags, io);
      const readAgain = (stack: string) =>
        repeatWhileDown({ ...io, emit }, () => client.variables.values(stack));
      if (agrees) await earlierRisks().then(() => requireSameVariables(project, readAgain));
      return agrees;
    },
    message: flags.message,
    pull: pullOf(flags, project),
    withoutPoint: !flags.point,
    withRegistryAuth: flags.withRegistryAuth,
    onFailure: flags.rollback ? "rollback" : "stop",
    timeoutMs: flags.timeout && flags.timeout / 1e6,
    onEvent: (event) => {
      emit(event);
      io.report?.record(event);
      // Check after the project is validated, so that its errors are reported first, and before a
      // build is wasted.
      if (event.type === "translated") requireConsent(flags, io);
      // The connection is idle during a build. A second one would start ssh and Node.js again.
      if (event.type === "building") void earlierRisks();
      if (event.type === "planned") io.out(renderOverrides(project));
    },
  });
  const result = await withMaskedBuilds(project, (masked) =>
    withProgress(name, io, (emit) =>
      deployProject(
        client,
        project,
        deployOptions((event) => emit(masked(event))),
      ),
    ),
  );
  await printResult({ ...io, client, emit: createProgressPrinter(name, io) }, result, flags);
  if (result.revision !== undefined && !flags.detach) {
    await printRiskSummary(client, name, io, await earlierRisks());
  }
}

export async function runRollback(
  client: Client,
  stack: string,
  flags: RollbackFlags & { readonly revision?: number | undefined },
  io: CliIo,
): Promise<void> {
  const options = {
    ...optionsOf(flags, io),
    revision: flags.revision,
    withData: flags.withData,
    points: flags.point,
  };
  const result = await withProgress(stack, io, (onEvent) =>
    rollBackStack(client, stack, { ...options, onEvent }),
  );
  const stackIo = { ...io, client, emit: createProgressPrinter(stack, io) };
  if (flags.withData && !flags.detach && result.revision !== undefined) {
    io.out(await repeatWhileDown(stackIo, () => describeRestoredData(client, result)));
  }
  await printResult(stackIo, result, flags);
}

/**
 * Requires `--yes`, `--dry-run`, or a terminal in which to confirm the plan.
 *
 * @throws InvalidArgumentError
 */
export function requireConsent({ yes, dryRun }: ApplyFlags, io: CliIo): void {
  if (yes || dryRun || io.confirm !== undefined) return;
  throw new InvalidArgumentError(
    "there is no terminal to confirm the plan. Nothing changed. Add --yes to apply it, or --dry-run to see it.",
  );
}

/** `--pull always` is how Compose spells a pull of all services. */
function pullOf({ pull }: DeployFlags, { model }: Project): DeployOptions["pull"] {
  return (String(pull) === "always" && !Object.hasOwn(model.services, "always")) || pull;
}

async function confirmPlan({ yes }: Pick<ApplyFlags, "yes">, io: CliIo): Promise<boolean> {
  return yes || (await io.confirm?.("Apply this plan?")) === true;
}

function optionsOf(flags: ApplyFlags, io: CliIo): ApplyOptions {
  const { dryRun, detach, force, yes } = flags;
  const confirm = (): Promise<boolean> => confirmPlan({ yes }, io);
  return {
    ...hazardOptions(flags, io),
    dryRun,
    detach,
    force,
    confirm,
    env: io.env,
    signal: io.signal,
  };
}

/**
 * Prints the outcome of a deployment, and probes the stack's addresses.
 *
 * @throws DeployError if the swarm does not serve one of its ports or routes. An address that is
 *   merely unreachable from this machine causes only a warning.
 */
async function printResult(
  io: StackIo & ReportOptions,
  { stack, plan, revision }: DeployResult,
  { detach }: ApplyFlags,
): Promise<void> {
  if (revision !== undefined && detach) {
    io.out(`The managers deploy revision ${revision}. See \`swarm-node stack ls\`.\n`);
  }
  if (revision === undefined || detach) return;
  io.out(await repeatWhileDown(io, () => describeNewVolumes(io.client, stack, plan)));
  io.out(`Revision ${revision} of ${stack} is deployed.\n`);
  const { silent, addresses } = await reportAddresses(io, stack);
  if (io.report) io.report.addresses = addresses;
  if (silent.length === 0) return;
  throw new DeployError(
    "unhealthy",
    `${stack} is deployed, but there is no answer from ${silent.join(", ")}. It was not rolled back. See \`swarm-node explain stack ${stack}\`.`,
  );
}
