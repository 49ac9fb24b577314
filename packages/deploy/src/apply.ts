import { userInfo } from "node:os";
import type { Client, DeployRequestJson } from "@waggle/client";
import type { CliIo } from "../../../apps/swarm-node/src/io/cli-io.ts";
import { printWarnings } from "../../../apps/swarm-node/src/io/output.ts";
import { describeAddresses } from "../../../apps/swarm-node/src/deploy/addresses.ts";
import type { ProjectData } from "./volumes/project-data.ts";
import { followRevision } from "./follow.ts";
import { describeNewVolumes, renderData } from "../../../apps/swarm-node/src/deploy/plan.ts";
import { renderPlan } from "../../../apps/swarm-node/src/deploy/render-plan.ts";
import { repeatWhileDown } from "./deployment.ts";
import { printRoutes } from "../../../apps/swarm-node/src/deploy/routes.ts";
import { planInTurn, submitInTurn } from "./turns.ts";

/** The options that `deploy` and `stack rollback` share. */
export interface ApplyOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly detach?: boolean;
  readonly force?: boolean;
}

/**
 * Shows the plan for a request, asks, submits it, and waits until the stack is healthy.
 * @throws Error if the user declines, or if the deployment fails.
 */
export async function applyToStack(
  client: Client,
  name: string,
  given: DeployRequestJson,
  { io, ...options }: ApplyOptions & { readonly io: CliIo; readonly data?: ProjectData },
): Promise<void> {
  // Managers of earlier releases refuse the field.
  const request = options.force === true ? { ...given, Force: true } : given;
  const plan = await planInTurn(client, name, request, { ...options, io });
  io.out(renderPlan(name, plan));
  const folders = await options.data?.plan(plan).catch((error: unknown) => {
    // They say why a volume has no node.
    printWarnings(plan.Warnings, io);
    throw error;
  });
  io.out(renderData(plan, folders));
  printWarnings(plan.Warnings, io);
  if (options.dryRun === true) return;
  const hasChanges = plan.Changes.length + (folders?.fills.size ?? 0) > 0;
  const mustAsk = options.yes !== true && (hasChanges || options.force === true);
  if (mustAsk && (await io.confirm?.("Apply this plan?")) !== true)
    throw new Error("the plan was not applied. Nothing changed.");
  await folders?.carryOut();
  // With the version, the request is safe to repeat.
  const submitted = { ...request, Version: plan.Version, Author: authorOf(io) };
  const revision = await submitInTurn(client, name, submitted, io);
  if (revision === undefined) return applyToStack(client, name, given, { ...options, io });
  if (options.detach === true) {
    io.out(`The managers deploy revision ${revision.Number}. See \`swarm-node stack ls\`.\n`);
    return;
  }
  await followRevision(client, name, revision.Number, io);
  io.out(await repeatWhileDown(() => describeNewVolumes(client, name, plan), io));
  io.out(`Revision ${revision.Number} of ${name} is deployed.\n`);
  await printAddresses(client, name, io);
}

/** @throws Error if one of them does not answer. */
async function printAddresses(client: Client, name: string, io: CliIo): Promise<void> {
  const { text, idle, silent } = await repeatWhileDown(() => describeAddresses(client, name), io);
  io.out(text);
  const all = new Set([...silent, ...(await printRoutes(client, name, idle, io))]);
  if (all.size === 0) return;
  throw new Error(
    `${name} is deployed, but there is no answer from ${[...all].join(", ")}. It was not rolled back. See \`swarm-node explain stack ${name}\`.`,
  );
}

function authorOf({ env }: CliIo): string {
  try {
    return env["SUDO_USER"] ?? userInfo().username;
  } catch {
    // Users of containers often have no entry in /etc/passwd.
    return "";
  }
}
