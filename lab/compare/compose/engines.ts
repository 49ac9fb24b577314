// Looks at containers through their Engines, in the same way on both sides.
import { get, type IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import type { Host } from "@waggle/test-hosts";

const ANSWER_TIMEOUT_MS = 60_000;

export type Labels = Readonly<Record<string, string | undefined>>;

/** The answer to `docker inspect`. */
export interface Inspected {
  readonly Id: string;
  readonly Created: string;
  readonly State: {
    readonly Status: string;
    readonly Pid: number;
    readonly ExitCode: number;
    readonly Health?: { readonly Status: string };
  };
  readonly Config: {
    readonly Labels: Labels;
    readonly Env: readonly string[];
    readonly Healthcheck?: object;
    readonly OpenStdin: boolean;
  };
  readonly HostConfig: { readonly LogConfig: object; readonly SecurityOpt: string[] | null };
  readonly Mounts: readonly Readonly<Record<"Type" | "Name" | "Source" | "Destination", string>>[];
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>>;
  };
}

export interface ContainerEvent {
  readonly Action: "start" | "kill" | "die" | "exec_die";
  readonly Actor: { readonly ID: string; readonly Attributes: Labels };
  readonly timeNano: number;
}

function open(socketPath: string, path: string, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    get({ socketPath, path: encodeURI(path), agent: false, signal }, resolve).on("error", reject);
  });
}

/** Resolves to `undefined` if the object does not exist. */
export async function read<T>(socketPath: string, path: string): Promise<T | undefined> {
  const answer = await open(socketPath, path, AbortSignal.timeout(ANSWER_TIMEOUT_MS));
  const body = await json(answer);
  if (answer.statusCode === 404) return undefined;
  if (answer.statusCode !== 200) throw new Error(`GET ${path}: ${JSON.stringify(body)}`);
  return body as T;
}

/** The query for the objects with a label. */
export function withLabel(label: string): string {
  return `filters=${JSON.stringify({ label: [label] })}`;
}

/** All containers with a label, also those that have ended. */
export async function inspectAll(host: Host, label: string): Promise<Inspected[]> {
  const path = `/containers/json?all=1&${withLabel(label)}`;
  const listed = (await read<{ Id: string }[]>(host.engineSocket, path)) ?? [];
  const all = listed.map(({ Id }) => read<Inspected>(host.engineSocket, `/containers/${Id}/json`));
  return (await Promise.all(all)).filter((one) => one !== undefined);
}

/** Collects the events of the containers with a label, until `opened` is closed. */
export async function watchEvents(
  hosts: readonly Host[],
  label: string,
  opened: AsyncDisposableStack,
): Promise<ContainerEvent[]> {
  const events: ContainerEvent[] = [];
  const closed = opened.adopt(new AbortController(), (controller) => controller.abort());
  const filters = { label: [label], event: ["start", "kill", "die", "exec_die"] };
  for (const { engineSocket } of hosts) {
    const path = `/events?filters=${JSON.stringify(filters)}`;
    createInterface(await open(engineSocket, path, closed.signal))
      .on("line", (line) => events.push(JSON.parse(line) as ContainerEvent))
      .on("error", () => undefined);
  }
  return events;
}
