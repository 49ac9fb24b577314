import type { Clock, NodeId } from "@waggle/raft";
import { type Connection, parseAddress } from "@waggle/transport";
import type { Network } from "./network.ts";
import { type Contact, fieldsOf, isContact, isMemberRecord, type MemberRecord } from "./record.ts";
import { orTimeout } from "./time.ts";

/** How long a greeting may take, including the lookup of the name, in milliseconds. */
const GREETING_TIMEOUT_MS = 2_000;

/** Each side sends one frame: a {@link Greeting} as JSON. Later releases may add fields. */
export const GREETING_PROTOCOL = "store-greeting/1";

/** What a member tells a process that is not a voter. */
export interface Notice {
  readonly id: NodeId;
  /** `removed`: its id is void. `invited`: it may join with a new one. `delayed`: see `reason`. */
  readonly type: "removed" | "invited" | "delayed";
  readonly reason?: string;
}

/** The sender's record. In the stage `joining`, `founders` names the group that it asks to join. */
export interface Greeting extends MemberRecord, Contact {
  /** The sender's option `peers`. */
  readonly peers: readonly string[];
  readonly notices: readonly Notice[];
}

/** Exchanges greetings with the process at an address. @throws the reason if there is no answer. */
export async function greet(
  { network, clock }: { readonly network: Network; readonly clock: Clock },
  address: string,
  own: Greeting,
): Promise<Greeting> {
  const done = new AbortController();
  const dial = async (): Promise<Greeting> => {
    const options = { protocol: GREETING_PROTOCOL, signal: done.signal };
    return await exchange(await network.dial(parseAddress(address), options), own, clock);
  };
  const answer = await orTimeout(clock, GREETING_TIMEOUT_MS, dial()).finally(() => done.abort());
  if (answer === undefined) throw new Error("timeout");
  return answer;
}

/** Sends a greeting, receives the other side's, and closes the connection. */
export async function exchange(
  connection: Connection,
  own: Greeting,
  clock: Clock,
): Promise<Greeting> {
  const receive = async (): Promise<unknown> => {
    await connection.send(Buffer.from(JSON.stringify(own)));
    const frame = await connection.frames[Symbol.asyncIterator]().next();
    return frame.done === true ? undefined : JSON.parse(Buffer.from(frame.value).toString());
  };
  try {
    const greeting = await orTimeout(clock, GREETING_TIMEOUT_MS, receive());
    if (isGreeting(greeting)) return greeting;
    throw new Error("it sent no greeting");
  } finally {
    void connection.close();
  }
}

function isGreeting(value: unknown): value is Greeting {
  const { peers, notices } = fieldsOf(value);
  return (
    isMemberRecord(value) && isContact(value) && Array.isArray(peers) && Array.isArray(notices)
  );
}
