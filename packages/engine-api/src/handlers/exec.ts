import type { ExecJson } from "@waggle/client";
import type { Task } from "@waggle/swarm-state";
import { taskName } from "@waggle/swarm-state/internal";
import { requireAccess } from "../access/access.ts";
import { authorizeTaskAccess } from "../control/audit.ts";
import { forwardToEngine } from "../engine/forward.ts";
import { EngineApiError } from "../errors.ts";
import { type ExecInstance, ExecTable } from "../exec/exec-table.ts";
import { runAttached, runDetached } from "../exec/run-exec.ts";
import { parseJson, readBytes, readJson } from "../http/body.ts";
import { empty, type Exchange, json, type Reply } from "../http/exchange.ts";
import { taskHandler } from "../lookups/tasks.ts";
import { execStart, readExecCommand, readTerminalSize } from "../objects/exec.ts";
import type { Router } from "../server/router.ts";
import { describeTask } from "./tasks.ts";

type ExecHandler = (exchange: Exchange, instance: ExecInstance) => Promise<Reply> | Reply;

/**
 * `docker exec` into tasks on any node. Requests for other containers go to the node's Docker
 * Engine.
 */
export function addExecHandlers(router: Router): void {
  const table = new ExecTable();
  const onExec = (method: "GET" | "POST", action: string, handler: ExecHandler): void =>
    router.on(method, `/exec/:id/${action}`, "deploy", (exchange) => {
      const instance = table.get(exchange.params["id"] ?? "");
      if (instance === undefined) return forwardToEngine(exchange);
      if (instance.user !== exchange.caller?.name) {
        requireAccess(exchange.caller, "admin", "use the command of another user");
      }
      return handler(exchange, instance);
    });
  const create = async (exchange: Exchange, task: Task): Promise<Reply> => {
    const { request, caller } = exchange;
    const command = readExecCommand(await readJson(request));
    if (command.privileged) requireAccess(caller, "admin", "run a privileged command");
    await authorizeTaskAccess(exchange, "exec", task);
    return json({ Id: table.add(task, command, caller?.name).id }, 201);
  };
  router.on("GET", "/containers/:id/json", "deploy", taskHandler(inspectTask));
  router.on("POST", "/containers/:id/exec", "deploy", taskHandler(create));
  onExec("POST", "start", (exchange, instance) => start(exchange, table, instance));
  onExec("POST", "resize", resize);
  onExec("GET", "json", (_exchange, instance) => json(writeExec(instance)));
}

/**
 * `docker exec` first inspects the container. `docker inspect` sends the same request before it
 * looks for a task. So the answer is the task, with a few fields of a container.
 */
async function inspectTask({ ports }: Exchange, task: Task): Promise<Reply> {
  const written = await describeTask(ports, task);
  const { image, tty, labels } = task.spec.container;
  return json({
    ...written,
    // For a container, templates of `docker inspect` fail if a field is missing.
    Slot: written.Slot ?? 0,
    Status: { ...written.Status, Err: written.Status.Err ?? "" },
    Id: task.id,
    Name: taskName(task),
    State: { Status: "running", Running: true, Pid: task.status.container?.pid ?? 0 },
    Config: { Image: image, Tty: tty, Labels: labels },
  });
}

async function start(exchange: Exchange, table: ExecTable, instance: ExecInstance): Promise<Reply> {
  const { request } = exchange;
  const options = execStart.read(parseJson(request, await readBytes(request)), "");
  if (instance.state !== "created") {
    throw new EngineApiError(409, `exec command ${instance.id} was already started`);
  }
  instance.state = "running";
  instance.size = options.size ?? instance.size;
  return options.detach
    ? runDetached(exchange, table, instance)
    : runAttached(exchange, table, instance, options);
}

async function resize({ query }: Exchange, instance: ExecInstance): Promise<Reply> {
  instance.size = readTerminalSize(query);
  await instance.exec?.resize(instance.size);
  return empty();
}

function writeExec({ id, task, command, state, exitCode }: ExecInstance): ExecJson {
  const { argv, tty, user, privileged } = command;
  return {
    ID: id,
    ContainerID: task.id,
    Running: state === "running",
    ExitCode: exitCode ?? null,
    OpenStdin: command.stdin,
    OpenStdout: command.stdout,
    OpenStderr: command.stderr,
    ProcessConfig: { entrypoint: argv[0], arguments: argv.slice(1), tty, user, privileged },
  };
}
