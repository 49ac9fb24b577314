import { allPids, readProc, statusOf } from "../support/processes.ts";
import { MARK } from "./services.ts";

/** A server that runs on a host, as a process or in a container. */
export interface Replica {
  readonly pid: number;
  readonly service: string;
  readonly taskId: string;
  readonly hostName: string;
  readonly env: ReadonlyMap<string, string>;
}

/** Asks the kernel, not the nodes or their Engines. */
export function findReplicas(): Replica[] {
  return findProcesses(["/bin/busybox", "httpd", "-f", "-r", MARK]).flatMap(({ pid, env }) => {
    const [service = "", taskId = "", hostName] = env.get("REPLICA")?.split(" ") ?? [];
    return hostName === undefined ? [] : [{ pid, service, taskId, hostName, env }];
  });
}

/** The processes whose command line begins with these words, without their forks. */
export function findProcesses(words: readonly string[]): Pick<Replica, "pid" | "env">[] {
  const start = `${words.join("\0")}\0`;
  const all = allPids().filter((pid) => readProc(pid, "cmdline").startsWith(start));
  return all.flatMap((pid) => {
    if (all.includes(statusOf(pid)?.parent ?? pid)) return [];
    const variables = readProc(pid, "environ").split("\0");
    const env = new Map(variables.map((line) => line.split("=", 2) as [string, string]));
    return [{ pid, env }];
  });
}
