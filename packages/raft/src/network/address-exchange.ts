import type { NodeId } from "@waggle/raft-core";
import type { Address, Transport } from "@waggle/transport";
import type { Clock } from "../clock.ts";
import type { AddressBook } from "./address-book.ts";
import type { PeerConnection } from "./connection.ts";
import { orAborted } from "../internal/or-aborted.ts";
import { ADDRESSES_MAX, DIAL_TIMEOUT_MS } from "../limits.ts";
import { malformed } from "./frames.ts";

/** The dialer sends one frame, and the listener answers with one: JSON of {@link Page}. */
export const ADDRESS_PROTOCOL = "raft-addresses/1";

interface Page {
  readonly from: number;
  readonly to: number;
  readonly addresses: readonly (readonly [id: number, address: Address])[];
}

/**
 * Exchanges address books with other members. What a member says about itself replaces its entry. What it says about others
 * may be old, so it only fills gaps.
 */
export class AddressExchange {
  readonly #book: AddressBook;
  readonly #transport: Pick<Transport, "dial">;
  readonly #clock: Clock;
  /** To end each running exchange. */
  readonly #running = new Set<AbortController>();
  readonly #dialled = new Set<NodeId>();
  #isClosed = false;

  constructor(book: AddressBook, transport: Pick<Transport, "dial">, clock: Clock) {
    this.#book = book;
    this.#transport = transport;
    this.#clock = clock;
  }

  /** Starts an exchange with each member in the book, or only with one. */
  start(only?: NodeId): void {
    for (const [peer, address] of this.#book.entries()) {
      if (peer === this.#book.id || peer !== (only ?? peer) || this.#dialled.has(peer)) continue;
      this.#dialled.add(peer);
      const dial = (signal: AbortSignal): Promise<PeerConnection> =>
        this.#transport.dial(address, { protocol: ADDRESS_PROTOCOL, signal });
      void this.#run(dial, async (connection) => {
        await this.#send(connection, peer);
        await this.#receive(connection);
      }).then(() => this.#dialled.delete(peer));
    }
  }

  accept(connection: PeerConnection): void {
    void this.#run(
      () => Promise.resolve(connection),
      async () => this.#send(connection, await this.#receive(connection)),
    );
  }

  close(): void {
    this.#isClosed = true;
    for (const controller of this.#running) controller.abort();
  }

  async #run(
    open: (signal: AbortSignal) => Promise<PeerConnection>,
    talk: (connection: PeerConnection) => Promise<unknown>,
  ): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    if (this.#isClosed) controller.abort();
    const cancel = this.#clock.setTimer(DIAL_TIMEOUT_MS, () => controller.abort());
    this.#running.add(controller);
    let connection: PeerConnection | undefined;
    try {
      connection = await open(signal);
      await orAborted(talk(connection), signal);
      await orAborted(connection.close(), signal);
    } catch {
      // The member is down or has no book. Later dials start other exchanges.
      connection?.destroy();
    }
    cancel();
    this.#running.delete(controller);
  }

  #send(connection: PeerConnection, to: number): Promise<void> {
    const page: Page = { from: this.#book.id, to, addresses: this.#book.entries() };
    return connection.send(new TextEncoder().encode(JSON.stringify(page)));
  }

  /** Resolves to the sender. */
  async #receive(connection: PeerConnection): Promise<number> {
    const book = this.#book;
    for await (const frame of connection.frames) {
      const { from, to, addresses } = JSON.parse(new TextDecoder().decode(frame)) as Page;
      if (to !== book.id || addresses.length > ADDRESSES_MAX || !addresses.every(isEntry)) break;
      for (const [id, address] of addresses) {
        if (id !== book.id && (id === from || book.get(id) === undefined)) book.set(id, address);
      }
      return from;
    }
    throw malformed("expected addresses for this member");
  }
}

function isEntry([id, { host, port }]: readonly [
  unknown,
  Record<keyof Address, unknown>,
]): boolean {
  return Number.isSafeInteger(id) && typeof host === "string" && Number.isInteger(port);
}
