import type { Clock, NodeId } from "@waggle/raft";
import { type Connection, isTransportError } from "@waggle/transport";
import { exchange, greet, type Greeting, type Notice } from "./greeting.ts";
import { CONTACTS_MAX, GREETING_INTERVAL_MS } from "./limits.ts";
import type { Network } from "./network.ts";
import type { Settings } from "./options.ts";
import { type Contact, isSameGroup } from "./record.ts";

/** How long an answer, or the address of a caller, stays valid, in milliseconds. */
const GREETING_LIFETIME_MS = 4_000;

/** The result of the last greeting to an address: the answer, or why there is none. */
export type Answer =
  | { readonly greeting: Greeting; readonly problem?: undefined }
  | { readonly greeting?: undefined; readonly problem: string };

/** Dependencies of {@link Peers}. */
export interface PeersDependencies {
  readonly settings: Pick<Settings, "address" | "peers" | "logger">;
  readonly network: Network;
  readonly clock: Clock;
  readonly ownGreeting: () => Greeting;
}

/**
 * Greets other processes, and remembers what they said. Decisions rest only on answers, which show
 * that an address leads to the process that claims it. A caller is just an address to greet.
 */
export class Peers {
  readonly #deps: PeersDependencies;
  /** By id, the most recently confirmed last. */
  readonly #contacts = new Map<NodeId, Contact>();
  readonly #answers = new Map<string, Answer & { readonly atMs: number }>();
  readonly #calledAtMs = new Map<string, number>();
  readonly #inFlight = new Set<string>();

  constructor(deps: PeersDependencies) {
    this.#deps = deps;
  }

  /** The addresses of the processes that have recently greeted this one. */
  get callers(): readonly string[] {
    return [...this.#calledAtMs].filter(([, atMs]) => this.#isFresh(atMs)).map(([key]) => key);
  }

  /** All other addresses of which this process knows: its `peers`, callers, and their members. */
  get addresses(): readonly string[] {
    const { settings, ownGreeting } = this.#deps;
    const members = [ownGreeting(), ...this.greetings].flatMap((greeting) => greeting.members);
    const all = [...settings.peers, ...this.callers, ...members.map(({ address }) => address)];
    return [...new Set(all)].filter((address) => address !== settings.address);
  }

  /** The recent answers. */
  get greetings(): readonly Greeting[] {
    return [...this.#answers.keys()].flatMap((address) => this.answerOf(address)?.greeting ?? []);
  }

  /** Returns undefined unless a greeting to the address has ended recently. */
  answerOf(address: string): Answer | undefined {
    const answer = this.#answers.get(address);
    return answer !== undefined && this.#isFresh(answer.atMs) ? answer : undefined;
  }

  /** Returns a notice of this type that a recent answer has for an id. */
  findNotice(id: NodeId, type: Notice["type"]): Notice | undefined {
    const notices = this.greetings.flatMap((greeting) => greeting.notices);
    return notices.find((notice) => notice.id === id && notice.type === type);
  }

  contactOf(id: NodeId): Contact | undefined {
    return this.#contacts.get(id);
  }

  /** Records second-hand contacts. They may be outdated, so they only fill gaps. */
  suggest(contacts: readonly Contact[]): void {
    for (const contact of contacts) if (!this.#contacts.has(contact.id)) this.#confirm(contact);
  }

  /** Starts a greeting to each of these addresses for which one is due. */
  greet(addresses: readonly string[]): void {
    const nowMs = this.#deps.clock.now();
    for (const [address, { atMs }] of this.#answers) {
      if (!this.#isFresh(atMs)) this.#answers.delete(address);
    }
    for (const [address, atMs] of this.#calledAtMs) {
      if (!this.#isFresh(atMs)) this.#calledAtMs.delete(address);
    }
    for (const address of addresses) {
      const lastMs = this.#answers.get(address)?.atMs ?? -Infinity;
      if (this.#inFlight.has(address) || nowMs < lastMs + GREETING_INTERVAL_MS) continue;
      this.#inFlight.add(address);
      void this.#ask(address).then((answer) => {
        this.#inFlight.delete(address);
        this.#answers.set(address, { ...answer, atMs: this.#deps.clock.now() });
      });
    }
  }

  /** Answers the greeting of another process. */
  async accept(connection: Connection): Promise<void> {
    const { settings, clock, ownGreeting } = this.#deps;
    try {
      const greeting = await exchange(connection, ownGreeting(), clock);
      if (greeting.address !== settings.address) {
        this.#calledAtMs.set(greeting.address, clock.now());
      }
      this.#learn(greeting);
    } catch (error) {
      settings.logger.debug("a greeting was incomplete", { error });
    }
  }

  async #ask(address: string): Promise<Answer> {
    try {
      const greeting = await greet(this.#deps, address, this.#deps.ownGreeting());
      this.#learn(greeting);
      if (greeting.address === address) return { greeting };
      return { problem: `leads to ${greeting.address}` };
    } catch (error) {
      return { problem: describeFailure(error) };
    }
  }

  #learn(greeting: Greeting): void {
    if (!isSameGroup(this.#deps.ownGreeting(), greeting)) return;
    this.#confirm(greeting);
    this.suggest(greeting.members);
  }

  #confirm({ id, name, address }: Contact): void {
    this.#contacts.delete(id);
    this.#contacts.set(id, { id, name, address });
    for (const oldest of this.#contacts.keys()) {
      if (this.#contacts.size <= CONTACTS_MAX) break;
      this.#contacts.delete(oldest);
    }
  }

  #isFresh(atMs: number): boolean {
    return this.#deps.clock.now() - atMs < GREETING_LIFETIME_MS;
  }
}

function describeFailure(error: unknown): string {
  if (isTransportError(error) && error.code === "unauthenticated") return "has another secret";
  if (!(error instanceof Error)) return "does not answer";
  if ("syscall" in error && error.syscall === "getaddrinfo") return "does not resolve";
  return `does not answer (${isTransportError(error) ? error.code : error.message})`;
}
