import { type Command, InvalidArgumentError } from "commander";
import type { Client, PortJson, ServiceJson, ServiceResult } from "@waggle/client";
import { type CliIo, type FormatOptions, printCreated, printWarnings } from "../../io/cli-io.ts";
import { byName, shortId } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { joinPorts, spanText } from "../../reach/port-ranges.ts";
import type { CliCommand } from "../context.ts";
import { CREATE_EXAMPLES } from "../help.ts";
import { addObjectCommands, type ObjectCommandSpec, OBJECT_NAME } from "../objects.ts";
import {
  changedSpec,
  newSpec,
  withCreateOptions,
  withUpdateOptions,
} from "../service-options/options.ts";
import { addRebalanceCommand } from "./rebalance.ts";
import { addLogsCommand } from "./service-logs.ts";
import { isGlobal, modeName } from "./service-mode.ts";
import { awaitConvergence } from "./service-progress.ts";
import { fallBackToLocalTasks, printTasks, renderLocalTasks, shownImage } from "./task-table.ts";

/** `service create | update | rollback | scale | ls | inspect | rm | ps | rebalance | logs` */
export function addServiceCommands(program: CliCommand, io: CliIo): void {
  const service = program.subcommand("service", "manage services (managers only)");
  addCreate(service, io);
  addUpdates(service, io);
  addScale(service, io);
  const kind: ObjectCommandSpec<ServiceJson> = {
    naming: OBJECT_NAME,
    filters: "id, name, label or mode",
    removal: "remove services and stop their tasks",
    list: (client, filters) => client.services.list({ filters, status: true }),
    inspect: (client, name) => client.services.inspect(name),
    remove: (client, name) => client.services.remove(name),
    idOf: ({ ID }) => shortId(ID),
    printList: (services, _client, options) => io.out(renderServices(services, options)),
  };
  addObjectCommands(service, kind, io);
  service
    .subcommand("ps", "list the tasks of services, including stopped ones")
    .argument("<service...>", OBJECT_NAME)
    .tableOption()
    .formatOption()
    .clientAction((client, names: string[], options: FormatOptions) =>
      printTasks(client, { service: names }, options, io).catch(async (error: unknown) =>
        io.out(renderLocalTasks(await fallBackToLocalTasks(client, error, names, io), options)),
      ),
    );
  addRebalanceCommand(service, io);
  addLogsCommand(service, io);
}

/** A command that changes services, and then waits for their tasks. */
function addChangeCommand(service: CliCommand, name: string, description: string): CliCommand {
  return service
    .subcommand(name, description)
    .flag("-d, --detach", "do not wait for the tasks to start");
}

async function waitUnlessDetached(
  command: Command,
  client: Client,
  id: string,
  io: CliIo,
): Promise<void> {
  if (command.getOptionValue("detach") !== true) {
    await awaitConvergence(client, id, io, command.name() === "rollback");
  }
}

function addCreate(service: CliCommand, io: CliIo): void {
  const create = addChangeCommand(
    service,
    "create",
    "create a service, and wait for its tasks to start",
  );
  withCreateOptions(create.formatOption())
    .addHelpText("after", CREATE_EXAMPLES)
    .showHelpAfterError(
      "(the image is `process`, to run a command without a container, or a container image, such as nginx. Write options" +
        " before it: swarm-node service create --name web process sleep 1000. --help lists them)",
    )
    .clientAction(async (client) => {
      const created = await client.services.create(await newSpec(create, { client, io }));
      printCreated(created, create.opts(), io);
      await waitUnlessDetached(create, client, created.ID, io);
    });
}

function addUpdates(service: CliCommand, io: CliIo): void {
  const act = (
    command: CliCommand,
    change: (client: Client, name: string) => Promise<ServiceResult>,
  ) =>
    command.clientAction(async (client, name: string) => {
      const { ID: id, Warnings: warnings } = await change(client, name);
      printWarnings(warnings, io);
      io.out(`${name}\n`);
      await waitUnlessDetached(command, client, id, io);
    });
  const update = addChangeCommand(
    service,
    "update",
    "update a service; its tasks are replaced if necessary, by default one at a time",
  );
  act(withUpdateOptions(update), (client, name) =>
    client.services.update(name, (spec) => changedSpec(spec, update, { client, io })),
  );
  const rollback = addChangeCommand(service, "rollback", "revert the last update of a service");
  act(rollback.argument("<service>", OBJECT_NAME), (client, name) =>
    client.services.rollback(name),
  );
}

function addScale(service: CliCommand, io: CliIo): void {
  addChangeCommand(service, "scale", "set the number of replicas of services")
    .argument("<service=replicas...>", "services and replica counts, such as web=5 api=2")
    .hook("preAction", ({ args }) => args.forEach(scaleTarget))
    .clientAction(async (client, targets: string[], _options, command: Command) => {
      const wanted = targets.map(scaleTarget);
      // Check all names first, so that a wrong one changes no service.
      for (const { name } of wanted) requireScalable(await client.services.inspect(name));
      const scaled: string[] = [];
      for (const { name, replicas } of wanted) {
        scaled.push((await client.services.scale(name, replicas)).ID);
        io.out(`${name} scaled to ${replicas}\n`);
      }
      // Wait only after scaling all services, because one may need the capacity that another frees.
      for (const id of scaled) await waitUnlessDetached(command, client, id, io);
    });
}

function requireScalable({ Spec: spec }: ServiceJson): void {
  if (!isGlobal(spec.Mode)) return;
  throw new InvalidArgumentError(
    `${spec.Name} is not a replicated service, so it has no number of tasks that can be changed.`,
  );
}

/** Reads `SERVICE=NUMBER`. @throws InvalidArgumentError */
export function scaleTarget(target: string): { readonly name: string; readonly replicas: number } {
  const [, name = "", replicas = ""] = /^(.+)=(\d{1,9})$/.exec(target) ?? [];
  if (name !== "") return { name, replicas: Number(replicas) };
  throw new InvalidArgumentError(
    `"${target}" has no number of tasks: write SERVICE=NUMBER, such as web=3.`,
  );
}

/** The table of `service ls`. */
function renderServices(services: readonly ServiceJson[], options?: TableOptions): string {
  const rows = services
    .toSorted((a, b) => byName(a.Spec, b.Spec))
    .map((found) => [
      shortId(found.ID),
      found.Spec.Name,
      modeName(found.Spec.Mode),
      replicasText(found),
      shownImage(found.Spec.TaskTemplate.ContainerSpec.Image, found),
      isScheduled(found) ? "" : (found.UpdateStatus?.State ?? ""),
      portsText(found.Endpoint.Ports ?? []),
    ]);
  return renderTable(["ID", "NAME", "MODE", "REPLICAS", "IMAGE", "UPDATE", "PORTS"], rows, options);
}

function isScheduled({ Spec, JobStatus }: ServiceJson): boolean {
  return JobStatus !== undefined && "waggle.schedule" in Spec.Labels;
}

/** `running/desired`, and for jobs also how many tasks have completed. */
export function replicasText(service: ServiceJson): string {
  const { Mode: mode } = service.Spec;
  const { ServiceStatus: status } = service;
  const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = status ?? {};
  if (isScheduled(service)) return `${running} running (scheduled)`;
  const completed = status?.CompletedTasks ?? 0;
  const isSetUp = "waggle.may-complete" in service.Spec.Labels;
  const setUps = isSetUp && completed > 0 ? mode.Replicated?.Replicas : undefined;
  const total =
    mode.GlobalJob === undefined
      ? (mode.ReplicatedJob?.TotalCompletions ?? setUps)
      : completed + desired;
  const counts = `${running}/${desired}`;
  return total === undefined ? counts : `${counts} (${completed}/${total} completed)`;
}

/**
 * Formats ports as docker does: `*:8080-8081->80-81/tcp`. Ports that are open only on the nodes of
 * tasks begin with `host`.
 */
export function portsText(ports: readonly PortJson[]): string {
  const sorted = ports.toSorted(
    (a, b) =>
      Number(a.Protocol === "udp") - Number(b.Protocol === "udp") ||
      (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0),
  );
  const ranges = joinPorts(sorted, (port, previous) => {
    const [next, last] = [portParts(port), portParts(previous)];
    const isSameKind = next.prefix === last.prefix && next.suffix === last.suffix;
    return (
      isSameKind && next.outer === (last.outer && last.outer + 1) && next.inner === last.inner + 1
    );
  });
  return ranges
    .map((range) => {
      const { prefix, outer, inner, suffix } = portParts(range[0]);
      return `${prefix}${outer === 0 ? "" : `:${spanText(outer, range)}`}->${spanText(inner, range)}/${suffix}`;
    })
    .join(", ");
}

function portParts({ PublishMode, HostIP, PublishedPort, TargetPort, Protocol }: PortJson) {
  const prefix = HostIP ?? (PublishMode === "host" ? "host" : "*");
  return { prefix, outer: PublishedPort ?? 0, inner: TargetPort ?? 0, suffix: Protocol ?? "tcp" };
}
