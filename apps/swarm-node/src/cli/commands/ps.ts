import { type Command, Option } from "commander";
import type { Client, ServiceJson, TaskJson } from "@waggle/client";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { ago, byName, formatAge, renderJson, renderLines, shortId } from "../../io/output.ts";
import { renderTable } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { isWanted, selectServices, SERVICE_NAME } from "../project-services.ts";
import { portsText } from "./service.ts";
import { bySlot, shownImage, taskName } from "./task-table.ts";

interface PsOptions extends FormatOptions {
  readonly all: boolean;
  readonly quiet?: boolean;
  readonly services?: boolean;
}

const ENDED = ["complete", "failed", "shutdown", "rejected", "orphaned", "remove"];

/**
 * A service, its tasks with the newest of each replica first, and those of them that are listed.
 */
interface Group {
  readonly service: ServiceJson;
  readonly tasks: readonly TaskJson[];
  readonly shown: readonly TaskJson[];
}

/** `ps` */
export function addPsCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand("ps", "list the project's running and starting tasks")
    .argument("[service...]", `${SERVICE_NAME} (default: all)`)
    .flag("-a, --all", "include stopped tasks")
    .addOption(new Option("-q, --quiet", "print only task IDs").conflicts("json"))
    .addOption(new Option("--services", "print only service names").conflicts("json"))
    .tableOption()
    .formatOption()
    .clientAction(async (client, names: string[], options: PsOptions, command: Command) => {
      const groups = await listTaskGroups(
        client,
        await selectServices(client, names, command, io),
        options,
      );
      const shown = groups.flatMap((group) => group.shown);
      const listed = groups.filter((group) => options.all || group.shown.length > 0);
      if (options.quiet === true) io.out(renderLines(shown.map(({ ID }) => ID)));
      else if (options.services === true) io.out(renderLines(listed.map(nameOf)));
      else if (options.format === "json") io.out(renderJson(shown));
      else {
        io.out(await renderGroups(client, groups, options));
        const idle = groups.filter((group) => !listed.includes(group) && !isIdleService(group));
        if (idle.length > 0) {
          io.err(`Not running: ${idle.map(nameOf).join(", ")}. --all lists ended tasks.\n`);
        }
      }
    });
}

async function listTaskGroups(
  client: Client,
  services: ServiceJson[],
  { all }: PsOptions,
): Promise<Group[]> {
  const found = await client.tasks.list({ filters: { service: services.map(({ ID }) => ID) } });
  return services
    .toSorted((a, b) => byName(a.Spec, b.Spec))
    .map((service) => {
      const tasks = found.filter(({ ServiceID }) => ServiceID === service.ID).sort(bySlot);
      return {
        service,
        tasks,
        shown: tasks.filter((task) => all || (isWanted(task) && !hasEnded(task))),
      };
    });
}

function nameOf({ service }: Group): string {
  return service.Spec.Name;
}

function hasEnded({ Status }: TaskJson): boolean {
  return ENDED.includes(Status.State);
}

/** Whether the service has no task because it has done its work, or has none to do. */
function isIdleService({ service, tasks: [last] }: Group): boolean {
  if (service.Spec.Mode.Replicated?.Replicas === 0) return true;
  return last === undefined ? service.JobStatus !== undefined : last.Status.State === "complete";
}

async function renderGroups(
  client: Client,
  groups: readonly Group[],
  options: PsOptions,
): Promise<string> {
  const nodes = await client.nodes.list();
  const hosts = new Map(nodes.map(({ ID, Description }) => [ID, Description.Hostname]));
  const rows = groups.flatMap(({ service, tasks, shown }) =>
    shown.map((task) => {
      const { NodeID: node = "", Status: status } = task;
      const host = hosts.get(node) ?? shortId(node);
      const mesh = (service.Endpoint.Ports ?? []).filter((port) => port.PublishMode !== "host");
      const ports =
        status.State === "running" ? [...mesh, ...(status.PortStatus?.Ports ?? [])] : [];
      const name = taskName(service.Spec, task, host);
      const image = shownImage(task.Spec.ContainerSpec.Image, service);
      return [name, image, host, portsText(ports), statusOf(task, tasks)];
    }),
  );
  return renderTable(["NAME", "IMAGE", "NODE", "PORTS", "STATUS"], rows, options);
}

/**
 * Formats a status such as `running for 3 minutes`. A task that waits for its start also names the
 * failure of the task before it.
 */
function statusOf(task: TaskJson, all: readonly TaskJson[]): string {
  const { State: state, Timestamp: time, Err: error = "" } = task.Status;
  const why = error && `: ${error}`;
  if (hasEnded(task)) return `${state} ${ago(time)}${why}`;
  // In the state `ready`, a task waits for its start.
  const text = `${state === "ready" ? "waiting" : state} for ${formatAge(Date.now() - Date.parse(time))}${why}`;
  const replicaOf = ({ Slot, NodeID }: TaskJson): unknown => Slot ?? NodeID;
  const before = all.find((each) => replicaOf(each) === replicaOf(task) && hasEnded(each));
  const failure = before?.Status.State === "shutdown" ? undefined : before?.Status.Err;
  const verb = before?.Status.Reason === "interrupted" ? "was interrupted" : "failed";
  return state === "running" || why !== "" || failure === undefined
    ? text
    : `${text}; the task before it ${verb}: ${failure}`;
}
