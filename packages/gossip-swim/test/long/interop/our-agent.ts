import { resolve } from "node:path";
import type { Agent, AgentOptions, View } from "./agents.ts";
import { startProcess } from "./process.ts";

/** An event as the agent prints it. */
interface AgentEvent {
  readonly event: string;
  readonly name: string;
  readonly addr: string;
  readonly incarnation: number;
  readonly by?: string;
  readonly tags?: View["tags"];
}

export interface OurAgent extends Agent {
  /** All events so far. */
  events(): AgentEvent[];
  /** Halts the process, or lets it continue. */
  signal(signal: "SIGSTOP" | "SIGCONT"): void;
}

/** What Serf calls a member after such an event; others change nothing of that. */
const statuses = new Map([
  ["join", "alive"],
  ["failed", "failed"],
  ["leave", "left"],
]);

/** Starts the agent of this package. More arguments are passed to it as they are. */
export async function startOurs(
  { name, at, join, tags = {}, key }: AgentOptions,
  ...more: string[]
): Promise<OurAgent> {
  const main = resolve(import.meta.dirname, "../../../src/cli/main.ts");
  const agent = startProcess(process.execPath, [
    ...["--conditions=@waggle/source", main, `--name=${name}`, "--profile=local"],
    `--bind=${at.includes(":") ? at : `${at}:0`}`,
    ...Object.entries(tags).map(([tag, value]) => `--tag=${tag}=${value}`),
    ...(join === undefined ? [] : [`--join=${join.address}`]),
    ...(key === undefined ? [] : [`--key=${key}`]),
    ...more,
  ]);
  const first = await agent.waitFor((line) => line.startsWith("{"));
  const events = (): AgentEvent[] =>
    agent.lines.flatMap((line) => (line.startsWith("{") ? (JSON.parse(line) as AgentEvent) : []));
  return {
    name,
    address: (JSON.parse(first) as AgentEvent).addr,
    events,
    signal: (signal) => {
      agent.signal(signal);
    },
    view: (member) => Promise.resolve(viewOf(events().filter(({ name }) => name === member))),
    setTags: (wanted) => {
      agent.write(JSON.stringify({ tags: wanted }));
      return Promise.resolve();
    },
    kill: () => agent.end("SIGKILL"),
    interrupt: () => agent.end("SIGINT"),
  };
}

/** What the events of a member come to. */
function viewOf(events: readonly AgentEvent[]): View | undefined {
  const last = events.findLast(({ event }) => statuses.has(event));
  const status = statuses.get(last?.event ?? "");
  return status === undefined ? undefined : { status, tags: events.at(-1)?.tags ?? {} };
}
