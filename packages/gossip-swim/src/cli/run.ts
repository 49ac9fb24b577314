import type { Address } from "../address.ts";
import { type AgentMember, startMember } from "./start-member.ts";
import { isSwimError } from "../errors.ts";
import { isSocketError, type SocketErrorCode } from "../node/errors.ts";
import { isSecurityError } from "../security/errors.ts";
import { parseArguments } from "./arguments.ts";
import { parseCommand } from "./command.ts";
import { eventLine, memberLine } from "./event-line.ts";
import { HELP } from "./help.ts";
import { UsageError } from "./usage-error.ts";

/** Input and output of the program. */
export interface AgentPorts {
  readonly out: (line: string) => void;
  readonly err: (line: string) => void;
  /** Lines of standard input, if it is not a terminal. */
  readonly commands: AsyncIterable<string> | undefined;
  /** Makes the member leave. */
  readonly stop: AbortSignal;
}

/** Advice for errors at the start. */
const hints: Partial<Record<SocketErrorCode, string>> = {
  "address-in-use": "Another process uses this port. Choose another one with --bind.",
  "address-unavailable":
    "This machine does not have the address, or does not allow you to use the port.",
};

const FAILED = 1;
const USAGE = 2;

/** Runs `gossip-agent` until it is stopped. Resolves to the exit status. */
export async function runAgent(texts: readonly string[], ports: AgentPorts): Promise<number> {
  try {
    const given = parseArguments(texts);
    if (given === undefined) {
      ports.out(HELP);
      return 0;
    }
    const member = await startMember(given, (message) => ports.err(`gossip-agent: ${message}`));
    try {
      await runMember(member, given.seeds, ports);
    } finally {
      await member.close();
    }
    return 0;
  } catch (error) {
    return explain(error, ports);
  }
}

async function runMember(
  member: AgentMember,
  seeds: readonly Address[],
  ports: AgentPorts,
): Promise<void> {
  const { driver } = member;
  const [self] = driver.members();
  if (self !== undefined) ports.out(memberLine("join", self));
  member.subscribe((event) => ports.out(eventLine(event)));
  const stopped = new Promise<void>((resolve) => {
    if (ports.stop.aborted) resolve();
    ports.stop.addEventListener("abort", () => resolve(), { once: true });
  });
  void readCommands(member, ports);
  if (seeds.length > 0) await join(member, seeds, ports);
  await stopped;
  await member.leave();
}

/** Continues if no member answers: the addresses are retried, and others may join this member. */
async function join(
  member: AgentMember,
  seeds: readonly Address[],
  { err, stop }: AgentPorts,
): Promise<void> {
  try {
    await member.join(seeds, { signal: stop });
  } catch (error) {
    if (!isSwimError(error) || error.code === "invalid-argument") throw error;
    if (error.code === "no-peers")
      err(`gossip-agent: ${error.message}. Retrying in the background.`);
  }
}

async function readCommands(member: AgentMember, { commands, err }: AgentPorts): Promise<void> {
  for await (const line of commands ?? []) {
    try {
      member.setTags(parseCommand(line).tags);
    } catch (error) {
      err(`gossip-agent: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

function explain(error: unknown, { err }: AgentPorts): number {
  err(`gossip-agent: ${error instanceof Error ? error.message : String(error)}`);
  const hint = isSocketError(error) ? hints[error.code] : undefined;
  if (hint !== undefined) err(hint);
  const isUsage = error instanceof UsageError || isSecurityError(error) || isSwimError(error);
  if (!isUsage) return FAILED;
  err("Try 'gossip-agent --help'.");
  return USAGE;
}
