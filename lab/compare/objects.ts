import { waitUntil } from "@waggle/local-swarm/testing";
import type { Answer, Member, Side } from "./side.ts";

export type Kind = "service" | "network" | "secret" | "config";
export type Body = Readonly<Record<string, unknown>>;

export interface Task {
  readonly ID: string;
  readonly NodeID?: string;
  readonly Slot?: number;
  readonly CreatedAt: string;
  readonly DesiredState: string;
  readonly Status: {
    readonly State: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly ContainerID: string };
  };
  readonly NetworksAttachments?: readonly {
    readonly Network: { readonly ID: string; readonly Spec: { readonly Name: string } };
    readonly Addresses?: readonly string[];
  }[];
}

interface Stored {
  readonly Version: { readonly Index: number };
  readonly Spec: Body;
  readonly Endpoint?: { readonly VirtualIPs?: readonly { readonly Addr?: string }[] };
}

/**
 * Creates an object, and labels its id. Records the answer if there is a `key`, and otherwise
 * requires success.
 */
export async function create(side: Side, kind: Kind, body: Body, key?: string): Promise<Answer> {
  const answer = await side.call(`POST /${kind}s/create`, body);
  const { ID, Id = ID } = answer.body as { ID?: string; Id?: string };
  if (Id !== undefined) side.label(Id, `${kind}:${String(body["Name"])}`);
  if (key !== undefined) side.noteAnswer(key, answer);
  else if (Id === undefined) throw new Error(`no ${kind}: ${JSON.stringify(answer)}`);
  return answer;
}

/**
 * Replaces fields in the spec at `path`, such as `/services/web`. Repeats that if the swarm changed
 * the object meanwhile.
 */
export function update(side: Side, path: string, change: Body, query = ""): Promise<Answer> {
  return waitUntil(`an update of ${path}`, async () => {
    const { Version, Spec } = await side.must<Stored>(`GET ${path}`);
    const line = `POST ${path}/update?version=${Version.Index}${query}`;
    const answer = await side.call(line, merge(Spec, change));
    return JSON.stringify(answer).includes("out of sequence") ? undefined : answer;
  });
}

/**
 * A copy with other values. The keys of `change` are paths such as `Mode.Global`, with an optional
 * `#remark`.
 */
export function merge(body: Body, change: Body): Body {
  const merged: Record<string, unknown> = structuredClone(body);
  for (const [path, value] of Object.entries(change)) {
    const keys = path.replace(/#.*/, "").split(".");
    const last = keys.pop()!;
    let object = merged;
    for (const key of keys) object = (object[key] ??= {}) as Record<string, unknown>;
    object[last] = structuredClone(value);
  }
  return merged;
}

/**
 * Waits until the tasks of a service have exactly these states, in any order. Labels their ids and
 * addresses, and resolves to them by name: `SERVICE.SLOT` or `SERVICE.HOST`, with a `+` for each
 * predecessor.
 */
export async function tasksIn(
  side: Side,
  service: string,
  ...states: readonly string[]
): Promise<ReadonlyMap<string, Task>> {
  const list = () => side.must<Task[]>(`GET /tasks?filters={"service":["${service}"]}`);
  const statesOf = (tasks: readonly Task[]) => tasks.map(({ Status }) => Status.State).sort();
  const tasks = await waitUntil(
    `tasks of ${service} that are ${states.join(", ")}`,
    async () => {
      const all = await list();
      return statesOf(all).join() === states.toSorted().join() ? all : undefined;
    },
    { describe: async () => JSON.stringify((await list()).map(({ Status }) => Status)) },
  );
  const named = new Map<string, Task>();
  for (const task of tasks.sort((a, b) => Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt))) {
    // The slots of jobs begin at 0.
    const place = task.Slot ?? (task.NodeID === undefined ? "" : memberOf(side, task).host.name);
    let name = `${service}.${place}`;
    while (named.has(name)) name += "+";
    named.set(name, task);
    labelTask(side, name, task);
  }
  const { Endpoint } = await side.must<Stored>(`GET /services/${service}`);
  for (const { Addr = "" } of Endpoint?.VirtualIPs ?? []) {
    side.label(Addr.split("/")[0]!, `vip:${service}`);
  }
  return named;
}

function labelTask(side: Side, name: string, task: Task): void {
  const container = task.Status.ContainerStatus?.ContainerID ?? "";
  side.label(task.ID, `task:${name}`);
  side.label(container, `container:${name}`);
  side.label(container.slice(0, 12), `short:${name}`);
  for (const { Network, Addresses = [] } of task.NetworksAttachments ?? []) {
    side.label(Network.ID, `network:${Network.Spec.Name}`);
    for (const address of Addresses) {
      side.label(address.split("/")[0]!, `${name}@${Network.Spec.Name}`);
    }
  }
}

export function memberOf(side: Side, task: Task): Member {
  return task.NodeID === side.fill("<node:h1>") ? side.manager : side.worker;
}

/** Runs scripts in the container of a task, and resolves to the lines that each one prints. */
export async function runInside(
  side: Side,
  task: Task,
  scripts: Readonly<Record<string, string>>,
): Promise<Record<string, string[]>> {
  const script = Object.values(scripts).map((one) => `(${side.fill(one)}) 2>&1; echo ---`);
  const container = task.Status.ContainerStatus!.ContainerID;
  const { host } = memberOf(side, task);
  const argv = ["exec", container, "sh", "-c", script.join("\n")];
  const parts = (await host.docker(argv, { timeoutMs: 120_000 })).split("---\n");
  return Object.fromEntries(
    Object.keys(scripts).map((key, at) => [key, parts[at]!.split("\n").filter(Boolean)]),
  );
}

/** A service with one task that sleeps on the manager, with other values at some paths. */
export function serviceWith(Name: string, change: Body = {}): Body {
  const ContainerSpec = { Image: "<image:plain>", Args: script() };
  const Placement = { Constraints: ["node.hostname==h1"] };
  return merge({ Name, TaskTemplate: { ContainerSpec, Placement } }, change);
}

/** A command that runs `first`, and then prints the signal that ends it. */
export function script(first = "true"): string[] {
  const traps = 'for s in TERM QUIT USR1; do trap "echo got $s; exit" $s; done';
  return ["sh", "-c", `${traps}; ${first}; sleep 9999 & wait`];
}
