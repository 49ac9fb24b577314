import { spawnSync } from "node:child_process";
import type { Task } from "@waggle/swarm-state";
import { replicaNumber } from "@waggle/swarm-state/internal";
import { expanderOf, type TemplateNode } from "../base/templates.ts";
import { unsupported } from "../errors.ts";
import { resourceVariables } from "../execution/resource-variables.ts";

/**
 * Variables that tasks inherit from the node unless their spec sets them. No others are passed on.
 */
export const INHERITED_VARIABLES: readonly string[] = [
  "PATH",
  "HOME",
  "USER",
  "LOGNAME",
  "SHELL",
  "LANG",
  "LC_ALL",
  "TZ",
  "TMPDIR",
];

/** Used if the node has no `PATH`. */
export const PATH_DEFAULT = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * The environment of a task: inherited variables, then the task's ids and ports, then the variables
 * of the spec.
 * @throws ExecutorError `spec-unsupported` for an invalid entry.
 */
export function environmentOf(
  task: Task,
  node: TemplateNode,
  nodeEnvironment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const environment: Record<string, string> = {};
  for (const name of INHERITED_VARIABLES) {
    const value = nodeEnvironment[name];
    if (value !== undefined) environment[name] = value;
  }
  environment["PATH"] ??= PATH_DEFAULT;
  environment["WAGGLE_TASK_ID"] = task.id;
  environment["WAGGLE_SERVICE_NAME"] = task.service.name;
  environment["WAGGLE_TASK_SLOT"] = String(replicaNumber(task) ?? 0);
  environment["WAGGLE_NODE_ID"] = task.nodeId;
  const hostPorts = (task.hostPorts ?? []).map(({ targetPort }) => targetPort);
  if (hostPorts.length > 0) environment["PORT"] = String(Math.min(...hostPorts));
  for (const port of hostPorts) environment[`PORT_${port}`] = String(port);
  const { hostname, env } = task.spec.container;
  const expand = expanderOf(task, node);
  if (hostname !== "") environment["HOSTNAME"] = expand(hostname);
  for (const entry of env) {
    const at = entry.indexOf("=");
    const name = at < 0 ? entry : entry.slice(0, at);
    if (name === "" || entry.includes("\0")) {
      throw unsupported(`invalid environment variable: "${entry}"`);
    }
    // As in Docker, a name without a value removes the variable.
    if (at < 0) Reflect.deleteProperty(environment, name);
    else environment[name] = expand(entry.slice(at + 1));
  }
  for (const entry of resourceVariables(task)) {
    const at = entry.indexOf("=");
    environment[entry.slice(0, at)] = entry.slice(at + 1);
  }
  return environment;
}

let hasSplitOption: boolean | undefined;

/** Whether `env` has the option `-S`. That of BusyBox does not. */
function envExpandsVariables(): boolean {
  if (hasSplitOption !== undefined) return hasSplitOption;
  const { status } = spawnSync("/usr/bin/env", ["-S", "${A}"], {
    env: { A: "B=1" },
    stdio: "ignore",
  });
  // Without a status, it could not be started this time.
  if (status !== null) hasSplitOption = status === 0;
  return status === 0;
}

/**
 * Separates variables with names that a shell does not support, e.g. `a.b`. These are set with
 * `env` in front of the command. They reach it under other names, because every user can read the
 * arguments of the task's shell.
 */
export function splitForShell(environment: Readonly<Record<string, string>>): {
  readonly shell: Record<string, string>;
  readonly prefix: readonly string[];
} {
  const shell: Record<string, string> = {};
  const carriers: string[] = [];
  for (const [name, value] of Object.entries(environment)) {
    if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) shell[name] = value;
    else {
      const carrier = `waggle_entry_${carriers.length}`;
      carriers.push(carrier);
      shell[carrier] = `${name}=${value}`;
    }
  }
  if (carriers.length === 0) return { shell, prefix: [] };
  const entries = carriers.map((carrier) => `"\${${carrier}}"`).join(" ");
  if (envExpandsVariables()) {
    return { shell, prefix: ["/usr/bin/env", "-S", `-u ${carriers.join(" -u ")} -- ${entries}`] };
  }
  // Here the values are arguments for the moment until `env` starts the command.
  const script = `set -- ${entries} "$@"; unset ${carriers.join(" ")}; exec /usr/bin/env "$@"`;
  return { shell, prefix: ["/bin/sh", "-c", script, "waggle-env"] };
}
