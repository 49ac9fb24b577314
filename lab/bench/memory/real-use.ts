import { Readable } from "node:stream";
import type { Client } from "@waggle/client";
import type { Host } from "@waggle/test-hosts";
import { PORT, SITE, type Users } from "./churn.ts";

const WAIT = { stableMs: 0, timeoutMs: 60_000 };

/**
 * Clients that use `exec`, logs, routes and a published port. The `visitor` sends requests to the
 * nodes at `addresses`.
 */
export function realUsers(api: Client, visitor: Host, addresses: readonly string[]): Users {
  const { services } = api;
  const exec = async (taskId: string): Promise<void> => {
    const command = await api.exec(taskId, { Cmd: ["cat", "/etc/passwd"] });
    await Readable.from(command.output).toArray();
    if ((await command.exitCode()) !== 0) throw new Error(`a command in task ${taskId} failed`);
  };
  /** 5 TLS connections with 20 requests each, and 20 connections to the published port. */
  const visit = async (address: string): Promise<void> => {
    const curl = ["curl", "--silent", "--show-error", "--fail", "--insecure"];
    const route = ["--resolve", `${SITE}:443:${address}`, `https://${SITE}/passwd?[1-20]`];
    for (let count = 0; count < 5; count++) await visitor.run([...curl, ...route]);
    await visitor.run([...curl, `http://${address}:${PORT}/passwd?[1-20]`]);
  };
  return {
    labelChanges: 120,
    untilRunning: (name) => services.wait(name, WAIT),
    use: async (name) => {
      for (const task of await services.wait(name, WAIT)) await exec(task.ID);
      await Readable.from(services.logs(name)).toArray();
      await Readable.from(services.logs("crashing")).toArray();
      for (const address of addresses) await visit(address);
    },
  };
}
