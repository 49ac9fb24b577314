import { type Address, addressText } from "../address.ts";
import { onAbort } from "../driver/or-aborted.ts";
import { isSwimError } from "../errors.ts";
import type { MemberEvent } from "../events.ts";
import type { Member } from "../member.ts";
import { isSocketError, type SocketErrorCode } from "../node/errors.ts";
import { isSecurityError } from "../security/errors.ts";
import type { SerfEvent } from "../serf/core/member.ts";
import { decodeTags, hasTags, type Tags } from "../serf/core/tags.ts";
import { parseArguments } from "./arguments.ts";
import { HELP } from "./help.ts";
import { type AgentMember, startMember } from "./start-member.ts";
import { UsageError } from "./usage-error.ts";

/** Input and output of the program. */
export interface AgentDependencies {
  readonly out: (line: string) => void;
  readonly err: (line: string) => void;
  /** Lines of standard input, if it is not a terminal. */
  readonly commands: AsyncIterable<string> | undefined;
  /** Aborting this signal makes the member leave the cluster. */
  readonly stop: AbortSignal;
}

/** Hints to print for startup errors. */
const hints: Partial<Record<SocketErrorCode, string>> = {
  "address-in-use": "Another process uses this port. Choose another one with --bind.",
  "address-unavailable":
    "This machine does not have the address, or does not allow you to use the port.",
};

const FAILED = 1;
const USAGE = 2;

/** Runs `gossip-agent` until it is stopped. Resolves to the exit status. */
export async function runAgent(texts: readonly string[], deps: AgentDependencies): Promise<number> {
  try {
    const given = parseArguments(texts);
    if (given === undefined) {
      deps.out(HELP);
      return 0;
    }
    const member = await startMember(given, (message) => deps.err(`gossip-agent: ${message}`));
    try {
      await runMember(member, given.seeds, deps);
    } finally {
      await member.close();
    }
    return 0;
  } catch (error) {
    return explain(error, deps);
  }
}

async function runMember(
  member: AgentMember,
  seeds: readonly Address[],
  deps: AgentDependencies,
): Promise<void> {
  const { driver } = member;
  const [self] = driver.members();
  if (self !== undefined) deps.out(memberLine("join", self));
  member.subscribe((event) => deps.out(eventLine(event)));
  void readCommands(member, deps);
  if (seeds.length > 0) await join(member, seeds, deps);
  await new Promise<void>((resolve) => onAbort(deps.stop, resolve));
  await member.leave();
}

/**
 * Joins the cluster. Continues if no member responds, because the addresses are retried and others
 * may join this member.
 */
async function join(
  member: AgentMember,
  seeds: readonly Address[],
  { err, stop }: AgentDependencies,
): Promise<void> {
  try {
    await member.join(seeds, { signal: stop });
  } catch (error) {
    if (!isSwimError(error) || error.code === "invalid-argument") throw error;
    if (error.code === "no-peers") {
      err(`gossip-agent: ${error.message}. Retrying in the background.`);
    }
  }
}

async function readCommands(
  member: AgentMember,
  { commands, err }: AgentDependencies,
): Promise<void> {
  for await (const line of commands ?? []) {
    try {
      member.setTags(parseCommand(line).tags);
    } catch (error) {
      err(`gossip-agent: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

function explain(error: unknown, { err }: AgentDependencies): number {
  err(`gossip-agent: ${error instanceof Error ? error.message : String(error)}`);
  const hint = isSocketError(error) ? hints[error.code] : undefined;
  if (hint !== undefined) err(hint);
  const isUsage = error instanceof UsageError || isSecurityError(error) || isSwimError(error);
  if (!isUsage) return FAILED;
  err("Try 'gossip-agent --help'.");
  return USAGE;
}

/** Parses a line of input, `{"tags":{"KEY":"VALUE"}}`. @throws UsageError */
function parseCommand(line: string): { readonly tags: Tags } {
  const command = parseJson(line);
  const tags = isObject(command) ? command["tags"] : undefined;
  if (isObject(tags) && Object.values(tags).every((value) => typeof value === "string")) {
    return { tags: tags as Tags };
  }
  throw new UsageError(`invalid input: expected {"tags":{"KEY":"VALUE"}}, got '${line}'`);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Formats an event as a line of JSON. */
function eventLine(event: MemberEvent | SerfEvent): string {
  switch (event.type) {
    case "user": {
      const payload = Buffer.from(event.payload).toString();
      return JSON.stringify({ event: "user", name: event.name, payload });
    }
    case "keys":
      return JSON.stringify({ event: "keys" });
    case "suspect":
      return memberLine(event.type, event.member, { by: event.by, reason: event.reason });
    case "failed":
      return memberLine(event.type, event.member, { by: event.by });
    default:
      return memberLine(event.type, event.member);
  }
}

/** Formats an event of a member. Omits an unknown accuser. */
function memberLine(
  event: string,
  member: Member,
  { by, reason }: { readonly by?: string; readonly reason?: string } = {},
): string {
  const { name, address, incarnation, meta } = member;
  return JSON.stringify({
    event,
    name,
    addr: addressText(address),
    incarnation,
    by: by === "" ? undefined : by,
    reason,
    tags: hasTags(meta) ? decodeTags(meta) : undefined,
  });
}
