import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, vi } from "vitest";
import { HOST, openSockets } from "../../node/open-sockets.ts";
import type { Agent, AgentOptions, View } from "./agents.ts";
import { startProcess } from "./process.ts";

/**
 * An agent takes its addresses only after a moment, in which the system may choose their ports
 * again.
 */
const givenAddresses = new Set<string>();

export interface SerfAgent extends Agent {
  /** Runs a command of `serf` against the agent, and returns what it printed. */
  run(command: string, ...args: string[]): Promise<string>;
  /** Waits for a line of its log. */
  logs(text: string): Promise<string>;
  /** Resolves with its exit status when it ends by itself. */
  readonly ended: Promise<number | null>;
}

/** Starts HashiCorp's agent. More arguments are passed to it as they are. */
export async function startSerf(
  { name, at, join, tags = {}, key }: AgentOptions,
  ...more: string[]
): Promise<SerfAgent> {
  const address = await freeAddress(at);
  // Not on a shared host, where another test could take the port before the agent does.
  const rpc = await freeAddress(HOST);
  const agent = startProcess("serf", [
    "agent",
    ...[`-node=${name}`, `-bind=${address}`, `-rpc-addr=${rpc}`, "-profile=local"],
    ...Object.entries(tags).map(([tag, value]) => `-tag=${tag}=${value}`),
    // With `-join`, it would exit if the peer takes more than the profile's one second to answer.
    ...(join === undefined ? [] : [`-retry-join=${join.address}`, "-retry-interval=1s"]),
    ...(key === undefined ? [] : [`-encrypt=${key}`]),
    ...more,
  ]);
  // Only then it minds signals.
  await agent.waitFor((line) => line.includes("agent: Serf agent starting"));
  if (join !== undefined) await agent.waitFor((line) => line.includes("agent: Join completed"));
  const run = async (command: string, ...args: string[]): Promise<string> => {
    const all = [command, `-rpc-addr=${rpc}`, ...args];
    return (await promisify(execFile)("serf", all, { timeout: 15_000 })).stdout;
  };
  return {
    name,
    address,
    run,
    logs: (text) => agent.waitFor((line) => line.includes(text)),
    ended: agent.ended,
    view: async (member) => {
      const answer = JSON.parse(await run("members", "-format=json")) as {
        members: (View & { name: string })[];
      };
      return answer.members.find((each) => each.name === member);
    },
    setTags: async (wanted) => {
      await run("tags", ...Object.entries(wanted).map(([tag, value]) => `-set=${tag}=${value}`));
    },
    kill: () => agent.end("SIGKILL"),
    interrupt: () => agent.end("SIGINT"),
  };
}

/**
 * Asks until the answer is as expected: on a busy machine those of the members may come after the
 * time that Serf waits for them.
 */
export async function insist(
  serf: SerfAgent,
  command: readonly [string, ...string[]],
  expected: string,
): Promise<string> {
  const ask = async (): Promise<string> => {
    const answer = await serf.run(...command);
    expect(answer).toContain(expected);
    return answer;
  };
  return await vi.waitFor(ask, { timeout: 40_000 });
}

/** `HOST:PORT` with a port that is free, unless the host comes with one. */
async function freeAddress(host: string): Promise<string> {
  if (host.includes(":")) return host;
  const { sockets, address } = await openSockets({ host });
  await sockets.close();
  const free = `${host}:${address.port}`;
  if (givenAddresses.has(free)) return await freeAddress(host);
  givenAddresses.add(free);
  return free;
}
