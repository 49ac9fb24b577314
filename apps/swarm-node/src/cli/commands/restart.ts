import { type Command, InvalidArgumentError, Option } from "commander";
import type { Client, ServiceJson } from "@waggle/client";
import { ignoreNotFound, STACK_LABEL } from "@waggle/client/internal";
import { messageOf } from "../../errors.ts";
import { type CliIo, printWarnings } from "../../io/cli-io.ts";
import { renderFindings } from "../../io/describe.ts";
import { renderLines, useCliTerms } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { selectServices, SERVICE_NAME } from "../project-services.ts";

/** How long `restart` waits for the new tasks of one service. */
const RESTART_WAIT_MS = 600_000;

interface RestartOptions {
  readonly detach: boolean;
}

/** `restart` */
export function addRestartCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "restart",
      "restart the project's services. Replaces their tasks with identical ones, in depends_on order. Exits" +
        " with 0 if the new tasks are running",
    )
    .argument("[service...]", `${SERVICE_NAME} (default: all services of the project, except jobs)`)
    .flag("-d, --detach", "restart all services concurrently, and do not wait")
    .addOption(new Option("--no-deps", "has no effect: only the named services restart").hideHelp())
    .clientAction(async (client, names: string[], { detach }: RestartOptions, command: Command) => {
      const selected = await selectServices(client, names, command, io);
      if (names.length > 0) selected.forEach(requireRestartable);
      const services = await sortByDependencies(client, selected.filter(hasTasksToReplace));
      if (services.length === 0) throw new Error("the stack has no service with tasks to replace.");
      for (const [at, service] of services.entries()) {
        await restart(client, service, detach, io).catch((cause: unknown) => {
          const left = services.slice(at + 1).map(({ Spec }) => Spec.Name);
          if (left.length > 0) io.err(`Not restarted: ${left.join(", ")}.\n`);
          throw cause;
        });
      }
    });
}

function hasTasksToReplace({ JobStatus, Spec }: ServiceJson): boolean {
  return JobStatus === undefined && Spec.Mode.Replicated?.Replicas !== 0;
}

function requireRestartable(service: ServiceJson): void {
  if (hasTasksToReplace(service)) return;
  const { Name: name, Labels: labels } = service.Spec;
  const run = "waggle.schedule" in labels ? `job run ${name}` : `service update --force ${name}`;
  throw new InvalidArgumentError(
    service.JobStatus === undefined
      ? `${name} has 0 replicas. Start it with \`swarm-node service scale ${name}=1\`. Nothing changed.`
      : `${name} is a job. Run it again with \`swarm-node ${run}\`. Nothing changed.`,
  );
}

/**
 * Sorts services in their stack's order, dependencies first.
 * @throws Error during a deployment, whose outcome a restart would affect.
 */
async function sortByDependencies(
  client: Client,
  services: readonly ServiceJson[],
): Promise<ServiceJson[]> {
  const order: string[] = [];
  for (const name of new Set(services.flatMap(({ Spec }) => Spec.Labels[STACK_LABEL] ?? []))) {
    // A stack of `docker stack deploy` is only a label.
    const stack = await client.stacks.inspect(name).catch(ignoreNotFound);
    if (stack?.Revision.State === "deploying") {
      throw new Error(
        `revision ${stack.Revision.Number} of ${name} is being deployed. Nothing changed. Restart after it, or end it with \`swarm-node stack rollback ${name}\`.`,
      );
    }
    order.push(...(stack?.Services ?? []).map(({ Name }) => Name));
  }
  return services.toSorted((a, b) => order.indexOf(a.Spec.Name) - order.indexOf(b.Spec.Name));
}

/**
 * Restarts a service through `ForceUpdate`. Deployments ignore that field, so the next one finds no
 * change.
 */
async function restart(
  client: Client,
  { ID: id, Spec: { Name: name } }: ServiceJson,
  detach: boolean,
  io: CliIo,
): Promise<void> {
  let count = 0;
  const { Warnings: warnings } = await client.services.update(id, (spec) => {
    count = (spec.TaskTemplate.ForceUpdate ?? 0) + 1;
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: count } };
  });
  printWarnings(warnings, io);
  (detach ? io.out : io.err)(`${name}: restarting\n`);
  await printMissingMembers(client, id, io);
  if (detach) return;
  const onProgress = (line: string): void => io.err(renderLines([`${name}: ${useCliTerms(line)}`]));
  try {
    const endMs = performance.now() + RESTART_WAIT_MS;
    // Busy managers begin the update late. Until then, the old tasks look like success.
    for (let isOld = true; isOld;) {
      const timeoutMs = Math.round(endMs - performance.now());
      if (timeoutMs <= 0) throw new Error("the managers have not replaced its tasks in time");
      const tasks = await client.services.wait(id, { signal: io.signal, timeoutMs, onProgress });
      isOld = tasks.some(({ Spec }) => (Spec.ForceUpdate ?? 0) < count);
    }
  } catch (cause) {
    const message = io.signal.aborted
      ? `interrupted. The restart of ${name} continues.`
      : `the restart of ${name} has not succeeded: ${messageOf(cause).replace(/\.$/, "")}. See \`swarm-node logs ${name}\`.`;
    throw new Error(message, { cause });
  }
  io.out(`${name}: restarted\n`);
}

/**
 * Prints the missing cluster members for which the managers delay the restart. The restart has
 * begun even if this request fails.
 */
async function printMissingMembers({ services }: Client, id: string, io: CliIo): Promise<void> {
  const findings = (await services.explain(id).catch(() => undefined))?.Findings ?? [];
  io.err(renderFindings(findings.filter(({ Cause }) => Cause === "cluster-member-missing")));
}
