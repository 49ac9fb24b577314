import { readdirSync, readFileSync } from "node:fs";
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
  const servers = readdirSync("/proc").filter(
    (pid) =>
      /^\d+$/.test(pid) &&
      read(pid, "cmdline").startsWith(`/bin/busybox\0httpd\0-f\0-r\0${MARK}\0`),
  );
  return servers.flatMap((pid) => {
    // A server forks for each connection.
    if (servers.includes(/^PPid:\s*(\d+)/m.exec(read(pid, "status"))?.[1] ?? pid)) return [];
    const variables = read(pid, "environ").split("\0");
    const env = new Map(variables.map((line) => line.split("=", 2) as [string, string]));
    const [service = "", taskId = "", hostName] = env.get("REPLICA")?.split(" ") ?? [];
    return hostName === undefined ? [] : [{ pid: Number(pid), service, taskId, hostName, env }];
  });
}

/** Empty if the process has ended. */
export function read(pid: number | string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
