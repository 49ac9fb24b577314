import { type Command, InvalidArgumentError, Option } from "commander";
import * as z from "zod";
import { OPTION_SECONDS_MAX } from "../../limits.ts";
import {
  type ApiService,
  createdSchema,
  nothing,
  serviceSchema,
  taskSchema,
} from "../api-types.ts";
import { collectVariables, readDurationMs } from "../arguments.ts";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import { CREATE_EXAMPLES } from "../help.ts";
import { findService, removeEach, SERVICE_NAME } from "../objects.ts";
import { collect, type Format, formatOption, renderJson, renderTable, shortId } from "../output.ts";
import { splitWords } from "../split-words.ts";
import { addRebalanceCommand } from "./rebalance.ts";
import { type ServiceLogOptions, streamServiceLogs } from "./service-logs.ts";
import { changedMode, modeName, replicasText, SERVICE_MODES } from "./service-mode.ts";
import { collectPorts } from "./service-ports.ts";
import { type ServiceFlags, changedSpec, newSpec } from "./service-spec.ts";
import { awaitConvergence } from "./service-progress.ts";
import { renderTasks } from "./task-table.ts";

type FormatOptions = GlobalOptions & { readonly format: Format };
type ServiceLogFlags = Omit<ServiceLogOptions, "service">;
type ChangeOptions = GlobalOptions & ServiceFlags & { readonly detach: boolean };

/** `service create | ls | ps | inspect | scale | update | rollback | rebalance | rm | logs` */
export function addServiceCommands(program: Command, io: CliIo): void {
  const service = program
    .command("service")
    .description("manage the services of the swarm (only on managers)");
  addCreate(service, io);
  addUpdate(service, io);
  addRollback(service, io);
  addScale(service, io);
  addListings(service, io);
  addRebalanceCommand(service, io);
  service
    .command("rm")
    .description("remove services and stop their tasks")
    .argument("<service...>", SERVICE_NAME)
    .action((names: string[], _options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, (client) =>
        removeEach(names, io, (name) => client.delete(`/services/${encodeURIComponent(name)}`)),
      ),
    );
  service
    .command("logs")
    .description("print the output of a service's tasks")
    .argument("<service>", SERVICE_NAME)
    .option("-f, --follow", "wait for new output, until Ctrl-C", false)
    .option(
      "-n, --tail <lines>",
      "number of lines from the end of each task's output, or all",
      "all",
    )
    .option("-t, --timestamps", "show the time of each line", false)
    .action((name: string, _options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, (client) =>
        streamServiceLogs(
          client,
          { ...command.optsWithGlobals<ServiceLogFlags>(), service: name },
          io,
        ),
      ),
    );
}

/** Options of both create and update. */
function withSpecFlags(command: Command, io: CliIo): Command {
  return command
    .option(
      "--replicas <number>",
      "number of tasks, or of completions of a job (default for a new service: 1)",
      wholeNumber,
    )
    .option(
      "--max-concurrent <number>",
      "tasks of a job that run at the same time (default: all)",
      wholeNumber,
    )
    .option(
      "-e, --env <KEY=value>",
      "environment variable of the process (repeatable)",
      collectVariables(io.env),
      [],
    )
    .option("-l, --label <key=value>", "label of the service (repeatable)", collect, [])
    .option(
      "--constraint <expression>",
      "condition for nodes, such as node.role==worker (repeatable); in an update, these replace all earlier ones",
      collect,
      [],
    )
    .option("-w, --workdir <directory>", "working directory of the process")
    .addOption(
      new Option("--restart-condition <condition>", "which ended tasks are replaced").choices([
        "none",
        "on-failure",
        "any",
      ]),
    )
    .option("--restart-delay <seconds>", "delay before a replacement starts", seconds)
    .option("--restart-max-attempts <number>", "maximum number of replacements", wholeNumber)
    .option("--stop-grace-period <seconds>", "time between the stop signal and SIGKILL", seconds)
    .option("--stop-signal <signal>", "signal that stops the process")
    .option(
      "--update-parallelism <number>",
      "number of tasks that an update replaces at the same time; 0: all",
      wholeNumber,
    )
    .option("--update-delay <seconds>", "delay between two replacements of an update", seconds);
}

/** Adds the options and arguments that describe a new service. */
export function withCreateFlags(command: Command, io: CliIo): Command {
  const create = command
    .option("--name <name>", "name of the service (default: chosen by the node)")
    .option(
      "-p, --publish <published:target[/udp]>",
      "open a port on all nodes that leads to the tasks; a process listens on $PORT (repeatable)",
      collectPorts,
    )
    .addOption(
      new Option(
        "--mode <mode>",
        "a number of tasks, or one on each node; tasks of a job run until they have completed",
      )
        .choices(SERVICE_MODES)
        .default("replicated"),
    );
  return withSpecFlags(create, io)
    .argument(
      "<image>",
      "`process` to run the command without a container, or a container image for nodes with a Docker Engine",
    )
    .argument("[command...]", "command and arguments; required for `process`")
    .passThroughOptions();
}

function addCreate(service: Command, io: CliIo): void {
  withCreateFlags(service.command("create"), io)
    .description("create a service, and wait until its tasks run")
    .option("-d, --detach", "do not wait until the tasks run", false)
    .addHelpText("after", CREATE_EXAMPLES)
    .showHelpAfterError(
      "(the image is `process`, to run a command without a container, or a container image, such as nginx. Write options" +
        " before it: swarm-node service create --name web process sleep 1000\n`docker service create` has more options, such as --secret, --mount and --network)",
    )
    .action(async (image: string, args: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<ChangeOptions & { readonly name?: string }>();
      await withClient(options, io, async (client) => {
        const spec = newSpec(image, args, options);
        const { ID: id, Warnings: warnings } = await client.post(
          "/services/create",
          spec,
          createdSchema,
        );
        for (const warning of warnings ?? []) io.err(`${warning}\n`);
        io.out(`${id}\n`);
        if (!options.detach) await awaitConvergence(client, id, io);
      });
    });
}

/** Adds the options and the argument that describe the update of a service. */
export function withUpdateFlags(command: Command, io: CliIo): Command {
  return withSpecFlags(command, io)
    .argument("<service>", SERVICE_NAME)
    .option(
      "--args <command>",
      "new command and arguments as one text; use quotes for arguments with spaces",
      splitWords,
    )
    .option("--image <image>", "new image")
    .option("--force", "replace all tasks even if nothing else changes", false);
}

function addUpdate(service: Command, io: CliIo): void {
  withUpdateFlags(service.command("update"), io)
    .description("change a service; its tasks are replaced if necessary, by default one at a time")
    .option("-d, --detach", "do not wait until the tasks run", false)
    .showHelpAfterError(
      "(add --help to see the options; `docker service update` has more, such as --env-rm and --publish-add)",
    )
    .action(async (name: string, _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<ChangeOptions>();
      await withClient(options, io, async (client) => {
        const found = await findService(client, name);
        const path = `/services/${found.ID}/update?version=${found.Version.Index}`;
        await client.post(path, changedSpec(found.Spec, options), nothing);
        io.out(`${name}\n`);
        if (!options.detach) await awaitConvergence(client, found.ID, io);
      });
    });
}

function addRollback(service: Command, io: CliIo): void {
  service
    .command("rollback")
    .description("undo the last change of a service")
    .argument("<service>", SERVICE_NAME)
    .option("-d, --detach", "do not wait until the tasks run", false)
    .action(async (name: string, _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly detach: boolean }>();
      await withClient(options, io, async (client) => {
        const found = await findService(client, name);
        const path = `/services/${found.ID}/update?rollback=previous&version=${found.Version.Index}`;
        await client.post(path, found.Spec, nothing);
        io.out(`${name}\n`);
        if (!options.detach) await awaitConvergence(client, found.ID, io, { isRollback: true });
      });
    });
}

function addScale(service: Command, io: CliIo): void {
  service
    .command("scale")
    .description("change the number of tasks of services")
    .argument("<service=replicas...>", "such as web=5 api=2")
    .option("-d, --detach", "do not wait until the tasks run", false)
    .action(async (targets: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<ChangeOptions>();
      const wanted = targets.map(scaleTarget);
      await withClient(options, io, async (client) => {
        // So a wrong name changes no service.
        for (const { name } of wanted) requireScalable(await findService(client, name));
        const scaled: string[] = [];
        for (const { name, replicas } of wanted) {
          const found = await findService(client, name);
          const spec = { ...found.Spec, Mode: changedMode(found.Spec.Mode, { replicas }) };
          const path = `/services/${found.ID}/update?version=${found.Version.Index}`;
          await client.post(path, spec, nothing);
          io.out(`${name} scaled to ${replicas}\n`);
          scaled.push(found.ID);
        }
        // Only now, because one service may need the room that another one frees.
        if (!options.detach) for (const id of scaled) await awaitConvergence(client, id, io);
      });
    });
}

function requireScalable({ Spec: spec }: ApiService): void {
  if (!modeName(spec.Mode).startsWith("global")) return;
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

function addListings(service: Command, io: CliIo): void {
  service
    .command("ls")
    .description("list services")
    .addOption(formatOption())
    .action((_options: unknown, command: Command) => listServices(command.optsWithGlobals(), io));
  service
    .command("ps")
    .description("list the tasks of services, including ended ones")
    .argument("<service...>", SERVICE_NAME)
    .addOption(formatOption())
    .action((names: string[], _options: unknown, command: Command) =>
      listServiceTasks(names, command.optsWithGlobals(), io),
    );
  service
    .command("inspect")
    .description("show all details of services as JSON")
    .argument("<service...>", SERVICE_NAME)
    .addOption(formatOption())
    .action((names: string[], _options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, async (client) => {
        const found = await Promise.all(names.map((name) => findService(client, name)));
        io.out(renderJson(found));
      }),
    );
}

async function listServices(options: FormatOptions, io: CliIo): Promise<void> {
  await withClient(options, io, async (client) => {
    const services = await client.get("/services?status=true", z.array(serviceSchema));
    if (options.format === "json") {
      io.out(renderJson(services));
      return;
    }
    const rows = services.map((found) => [
      shortId(found.ID),
      found.Spec.Name,
      modeName(found.Spec.Mode),
      replicasText(found),
      found.Spec.TaskTemplate.ContainerSpec.Image,
      found.UpdateStatus?.State ?? "",
    ]);
    io.out(renderTable(["ID", "NAME", "MODE", "REPLICAS", "IMAGE", "UPDATE"], rows));
  });
}

async function listServiceTasks(
  names: readonly string[],
  options: FormatOptions,
  io: CliIo,
): Promise<void> {
  await withClient(options, io, async (client) => {
    const filters = JSON.stringify({
      service: Object.fromEntries(names.map((name) => [name, true])),
    });
    const tasks = await client.get(
      `/tasks?filters=${encodeURIComponent(filters)}`,
      z.array(taskSchema),
    );
    io.out(options.format === "json" ? renderJson(tasks) : await renderTasks(client, tasks));
  });
}

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text))
    throw new InvalidArgumentError("it must be a whole number, 0 or greater.");
  return Number(text);
}

/** Also accepts units, as docker does. */
function seconds(text: string): number {
  const ms = readDurationMs(/^[\d.]+$/.test(text) ? `${text}s` : text);
  if (ms !== undefined && ms < OPTION_SECONDS_MAX * 1_000) return ms / 1_000;
  throw new InvalidArgumentError(
    `it must be a number of seconds or have units, such as 2.5 or 1m30s, and be less than ${OPTION_SECONDS_MAX} s.`,
  );
}
