import { endpoints } from "@waggle/client/internal/endpoints";
import type { Task } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Exchange, listOf } from "../http/exchange.ts";
import { writeLocalTask } from "../objects/task.ts";
import type { LocalTasksPort } from "../ports.ts";
import type { Router } from "../server/router.ts";
import { logParameters, stream } from "./logs.ts";

/** This node's own tasks and their logs, which need no manager. Not part of Docker's API. */
export function addLocalTaskHandlers(router: Router): void {
  router.serve(endpoints.listLocalTasks, "admin", (exchange) => {
    const name = exchange.query.get("name");
    const tasks = requireLocalTasks(exchange).tasks();
    return listOf(name === null ? tasks : tasksCalled(tasks, name), writeLocalTask);
  });
  router.serve(endpoints.getLocalTaskLogs, "admin", (exchange) => {
    const options = logParameters(exchange.query);
    const port = requireLocalTasks(exchange);
    const name = exchange.params.id;
    const tasks = tasksCalled(port.tasks(), name);
    const [first] = tasks;
    if (first === undefined) throw new EngineApiError(404, `this node has no task of ${name}`);
    const listCurrentTasks = (): Promise<readonly Task[]> =>
      Promise.resolve(tasksCalled(port.tasks(), name));
    const isService = first.service.name === name || first.serviceId.startsWith(name);
    const source = { tasks, listCurrentTasks: isService ? listCurrentTasks : undefined };
    return stream(exchange, { ...options, tty: first.spec.container.tty }, source, port);
  });
}

function requireLocalTasks({ ports }: Exchange): LocalTasksPort {
  const port = ports.localTasks?.();
  if (port !== undefined) return port;
  throw new EngineApiError(503, ports.swarm.status().error || "This node is not part of a swarm.");
}

/** Selects tasks by service name, or else by a prefix of the service id or task id. */
function tasksCalled(tasks: readonly Task[], name: string): readonly Task[] {
  const named = tasks.filter(({ service }) => service.name === name);
  if (named.length > 0 || name === "") return named;
  return tasks.filter(({ id, serviceId }) => id.startsWith(name) || serviceId.startsWith(name));
}
