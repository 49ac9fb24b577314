import type { MapInput, Random, RegisterOutput } from "@waggle/simkit";
import type { ClientHistory } from "../../src/testing/index.ts";
import type { Group } from "./group.ts";
import type { Member } from "./member.ts";
import { setTimeout as sleep } from "node:timers/promises";
import { KeyValueClient } from "../../benchmarks/kv/client.ts";
import { isRaftNodeError } from "../../src/index.ts";
import { ask } from "./ask.ts";

/** Milliseconds between two operations of a client, at most. */
const PAUSE_MS_MAX = 20;
/** How long a client waits for an answer, in milliseconds. */
const PATIENCE_MS = 3_000;
/**
 * The same for every other call: who gives up early asks a frozen member again after the others
 * have gone on, and must get no old answer when it wakes.
 */
const SHORT_PATIENCE_MS = 300;
/**
 * Characters that make a value large, so that a snapshot takes a while and trouble meets it on its
 * way.
 */
const PADDING = "x".repeat(10_000);
/** Few, so that clients get into each other's way. */
const keys = ["k1", "k2", "k3", "k4", "k5"] as const;

export type History = ClientHistory<MapInput, RegisterOutput>;

/** What the clients of one run share. */
export interface ClientParts {
  readonly group: Group;
  readonly history: History;
  /** Keys that were ever used, besides the few that all share. */
  readonly ownKeys: Set<string>;
}

/**
 * A client that reads at home, on one member, and writes where it takes the leader to be; one
 * operation at a time.
 */
export class Client {
  readonly #name: string;
  readonly #home: Member;
  readonly #parts: ClientParts;
  readonly #random: Random;
  /**
   * Apart, as the number of guesses depends on what happens, and the plan of operations must not.
   */
  readonly #guesses: Random;
  readonly #connections = new Map<Member, KeyValueClient>();
  /** What it saw last under a key. */
  readonly #seen = new Map<string, string>();
  #leader: Member;
  #number = 0;

  constructor(
    name: string,
    home: Member,
    { parts, random }: { parts: ClientParts; random: Random },
  ) {
    this.#name = name;
    this.#home = home;
    this.#leader = home;
    this.#parts = parts;
    this.#random = random;
    this.#guesses = random.fork("guesses");
  }

  /** Works until `over` aborts, and the operation under way then has an outcome. */
  async run(over: AbortSignal): Promise<void> {
    while (!over.aborted) {
      await sleep(this.#random.range(0, PAUSE_MS_MAX));
      await this.#perform(this.#draw(), this.#random.pick([SHORT_PATIENCE_MS, PATIENCE_MS]));
    }
  }

  /**
   * Writes, and then reads all keys at home: afterwards the group is known to live, and this member
   * to have everything. Resolves with false when that took longer than `limitMs`.
   */
  async catchUp(limitMs: number): Promise<boolean> {
    const endAt = performance.now() + limitMs;
    const succeeds = async (next: () => MapInput): Promise<boolean> => {
      while (!(await this.#perform(next(), PATIENCE_MS))) {
        if (performance.now() > endAt) return false;
        await sleep(PAUSE_MS_MAX);
      }
      return true;
    };
    const read = (key: string) => (): MapInput => ({ key, operation: { kind: "read" } });
    const write = (): MapInput => {
      return { key: keys[0], operation: { kind: "write", value: this.#nextValue() } };
    };
    // The others then share its connection.
    if (!(await succeeds(write)) || !(await succeeds(read(keys[0])))) return false;
    const all = [...keys, ...this.#parts.ownKeys];
    const found = await Promise.all(all.map((key) => succeeds(read(key))));
    return found.every(Boolean);
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  /** Says whether it succeeded. */
  async #perform(input: MapInput, patienceMs: number): Promise<boolean> {
    const member = input.operation.kind === "read" ? this.#home : this.#leader;
    const connection = await this.#connect(member);
    if (connection === undefined) {
      this.#leader = this.#guesses.pick(this.#parts.group.members);
      return false;
    }
    const call = ask(connection, input, patienceMs);
    await this.#parts.history.note(this.#name, input, call);
    return call.then(
      (output) => {
        this.#learn(input, output);
        return true;
      },
      (error: unknown) => {
        const leader = isRaftNodeError(error) ? error.leader : undefined;
        const { group } = this.#parts;
        this.#leader =
          leader === undefined ? this.#guesses.pick(group.members) : group.member(leader);
        return false;
      },
    );
  }

  #nextValue(): string {
    this.#number += 1;
    return `${this.#name}.${this.#number}`;
  }

  #draw(): MapInput {
    const value = this.#nextValue();
    const choice = this.#random.next();
    const key = this.#random.pick(keys);
    if (choice < 0.1) {
      // Nothing that comes later can hide the loss of a write that stays alone under its key.
      const own = `only ${value}`;
      this.#parts.ownKeys.add(own);
      return { key: own, operation: { kind: "write", value: value + PADDING } };
    }
    if (choice < 0.4) return { key, operation: { kind: "write", value } };
    if (choice < 0.6) {
      const expected = this.#seen.get(key) ?? "";
      return { key, operation: { kind: "compare-and-set", expected, value } };
    }
    return { key, operation: { kind: "read" } };
  }

  #learn({ key, operation }: MapInput, output: RegisterOutput): void {
    if (typeof output === "string") this.#seen.set(key, output);
    else if ("value" in operation) this.#seen.set(key, operation.value);
  }

  async #connect(member: Member): Promise<KeyValueClient | undefined> {
    const known = this.#connections.get(member);
    if (known?.isOpen === true) return known;
    const port = member.clientPort;
    if (port === undefined) return undefined;
    const connection = await KeyValueClient.open(port).catch(() => undefined);
    if (connection !== undefined) this.#connections.set(member, connection);
    return connection;
  }
}
