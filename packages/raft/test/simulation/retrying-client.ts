import type { MapInput, Random } from "@waggle/simkit";
import { isRaftNodeError, type RaftNode } from "../../src/index.ts";
import {
  isRaftSessionError,
  openSession,
  type Session,
  type SessionCommand,
} from "../../src/sessions/index.ts";
import { TestClusterError } from "../../src/testing/index.ts";
import { type ClientParts, pickMember } from "./clients.ts";
import { encodeWrite } from "./key-value-machine.ts";

/**
 * Writes in a session: again and again, on whichever member, until there is an answer. Each write
 * must have one effect.
 */
export async function runRetryingClient(
  name: string,
  random: Random,
  parts: ClientParts,
): Promise<void> {
  const { history, keys, sleep, isOn } = parts;
  let session: Session | undefined;
  for (let number = 1; isOn(); number += 1) {
    await sleep(random.range(0, 100));
    session ??= await insist(parts, random, (node) => openSession(node));
    const value = `${name}.${number}`;
    const expected = random.pick(["", `${name}.${number - 1}`]);
    const operation = { kind: "compare-and-set", expected, value } as const;
    const input: MapInput = { key: random.pick(keys), operation };
    const command = session.command(encodeWrite({ name: value, input }));
    const call = insist(parts, random, (node) => command.propose(node));
    await history.note(name, input, call as Promise<boolean>);
    if (!(await isAnsweredAlike(call, command, { parts, random }))) session = undefined;
  }
}

/** Proposes a command once more after its answer. False when its session has ended. */
async function isAnsweredAlike(
  call: Promise<unknown>,
  command: SessionCommand,
  { parts, random }: { readonly parts: ClientParts; readonly random: Random },
): Promise<boolean> {
  try {
    const first = await call;
    if (random.chance(0.7)) return true;
    const again = await insist(parts, random, (node) => command.propose(node));
    if (first !== again) {
      const message = `a command was answered ${String(first)}, and then ${String(again)}`;
      parts.fail(new TestClusterError("violation", message));
    }
    return true;
  } catch (error) {
    if (!isRaftSessionError(error) || error.code !== "session-expired") parts.fail(error);
    parts.count("a session expired");
    return false;
  }
}

/** Tries on one member after the other until one answers. */
async function insist<T>(
  parts: ClientParts,
  random: Random,
  attempt: (node: RaftNode) => Promise<T>,
): Promise<T> {
  for (;;) {
    const member = pickMember(parts.cluster, random);
    try {
      if (member !== undefined) return await attempt(member.node);
    } catch (error) {
      if (!isRaftNodeError(error)) throw error;
      parts.count(`tried again, ${error.outcome}`);
    }
    await parts.sleep(random.range(10, 200));
  }
}
