import type { Socket } from "node:net";
import { TaskAccessError, type TaskPort } from "@waggle/swarm-state";
import { textOf } from "../errors.ts";
import { connectionOf } from "./socket-connection.ts";

/** How an executor finds the TCP ports of one task. */
export interface PortSource {
  /** The sockets on which the task itself listens. @throws TaskAccessError */
  listeners(): Promise<readonly Listener[]>;
  /** Connects to one of them. */
  connect(host: string, port: number): Promise<Socket>;
  /** The port that the task listens on in place of this one. Default: the same. */
  localPortOf?(port: number): Promise<number>;
}

/** An address at which a task listens, as seen from the task's network namespace. */
export interface Listener {
  readonly host: string;
  readonly port: number;
  /** Whether it accepts connections only from that namespace. */
  readonly isLocal?: boolean;
  /** Why the agent cannot reach it. */
  readonly obstacle?: string;
}

/**
 * A port of a task on this node. Each call looks for the task's listener first, so a connection
 * does not reach another program that has the same port or has taken over the task's address.
 */
export function createTaskPort(source: PortSource, wanted: number, signal: AbortSignal): TaskPort {
  const find = async (): Promise<readonly Listener[]> => {
    const port = (await source.localPortOf?.(wanted)) ?? wanted;
    const all = await source.listeners();
    const found = all.filter((listener) => listener.port === port);
    if (found.some(({ obstacle }) => obstacle === undefined)) return found;
    if (found[0]?.obstacle !== undefined) {
      throw new TaskAccessError("unimplemented", found[0].obstacle);
    }
    const others = [...new Set(all.map((listener) => listener.port))].sort((a, b) => a - b);
    const advice =
      others.length === 0 ? "It may still be starting." : `It listens on ${others.join(", ")}.`;
    throw new TaskAccessError(
      "not-found",
      `the task does not listen on TCP port ${wanted}. ${advice}`,
    );
  };
  return {
    check: () => find().then(() => undefined),
    connect: async () => {
      let cause: unknown;
      for (const { host, port } of await find()) {
        try {
          return connectionOf(await source.connect(host, port), signal);
        } catch (error) {
          cause = error;
        }
      }
      const message = `cannot connect to port ${wanted} of the task: ${textOf(cause)}`;
      throw new TaskAccessError("unavailable", message, { cause });
    },
  };
}
