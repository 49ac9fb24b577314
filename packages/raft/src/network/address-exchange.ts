import type { NodeId } from "@waggle/raft-core";
import type { Address, DialOptions } from "@waggle/transport";
import type { Clock } from "../clock.ts";
import { type AddressBook, createAddressBook } from "./address-book.ts";
import type { PeerConnection } from "./connection.ts";
import { orAborted } from "../internal/or-aborted.ts";
import { ADDRESSES_MAX, DIAL_TIMEOUT_MS } from "../limits.ts";
import { malformed } from "./frames.ts";

/**
 * The dialer sends one frame, and the listener answers with one: JSON of
 * {@link AddressBookMessage}.
 */
export const ADDRESS_PROTOCOL = "raft-addresses/1";

interface AddressBookMessage {
  readonly from: NodeId;
  readonly to: number;
  readonly addresses: readonly (readonly [id: number, address: Address])[];
}

/** Dependencies of an {@link AddressExchange}. */
export interface ExchangeDependencies {
  readonly dial: (peer: NodeId, address: Address, options: DialOptions) => Promise<PeerConnection>;
  readonly clock: Clock;
  /** Called when the book may have changed. */
  readonly onReceived: () => void;
}

/**
 * Exchanges address books with other members. A member's own address replaces its entry. Addresses
 * that it reports for others may be stale, so they only fill gaps and serve as fallbacks.
 */
export class AddressExchange {
  readonly #book: AddressBook;
  /** Reported addresses that differ from those in the book. */
  readonly #unverified: AddressBook;
  readonly #deps: ExchangeDependencies;
  /** Abort controllers of the running exchanges. */
  readonly #running = new Set<AbortController>();
  readonly #dialled = new Set<string>();
  #isClosed = false;

  constructor(book: AddressBook, deps: ExchangeDependencies) {
    this.#book = book;
    this.#unverified = createAddressBook(book.id);
    this.#deps = deps;
  }

  /** Starts an exchange with every member in the book, or just with `only`. */
  start(only?: NodeId): void {
    for (const [peer, address] of this.#book.entries()) {
      if (peer !== this.#book.id && peer === (only ?? peer)) this.#dial(peer, address);
    }
  }

  /** Records a second-hand address, which may be stale. */
  suggest(id: number, address: Address): void {
    if (id === this.#book.id) return;
    const known = this.#book.get(id);
    if (known === undefined) this.#book.set(id, address);
    else if (known.host !== address.host || known.port !== address.port) {
      this.#unverified.set(id, address);
    }
  }

  /**
   * Tries a member's fallback address, if one was reported. If the member is there, its response
   * corrects the book.
   */
  search(peer: NodeId): void {
    const address = this.#unverified.get(peer);
    if (address !== undefined) this.#dial(peer, address);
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

  #dial(peer: NodeId, address: Address): void {
    const key = `${peer} ${address.host} ${address.port}`;
    if (this.#dialled.has(key)) return;
    this.#dialled.add(key);
    const dial = (signal: AbortSignal): Promise<PeerConnection> =>
      this.#deps.dial(peer, address, { protocol: ADDRESS_PROTOCOL, signal });
    void this.#run(dial, async (connection) => {
      await this.#send(connection, peer);
      await this.#receive(connection);
    }).then(() => this.#dialled.delete(key));
  }

  async #run(
    open: (signal: AbortSignal) => Promise<PeerConnection>,
    exchange: (connection: PeerConnection) => Promise<unknown>,
  ): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    if (this.#isClosed) controller.abort();
    const cancel = this.#deps.clock.setTimer(DIAL_TIMEOUT_MS, () => controller.abort());
    this.#running.add(controller);
    let connection: PeerConnection | undefined;
    try {
      connection = await open(signal);
      await orAborted(exchange(connection), signal);
      await orAborted(connection.close(), signal);
    } catch {
      // The member is down or has no book. Later dials start other exchanges.
      connection?.destroy();
    }
    cancel();
    this.#running.delete(controller);
  }

  #send(connection: PeerConnection, to: number): Promise<void> {
    const message: AddressBookMessage = {
      from: this.#book.id,
      to,
      addresses: this.#book.entries(),
    };
    return connection.send(new TextEncoder().encode(JSON.stringify(message)));
  }

  /** Receives a peer's address book, and resolves to the sender's ID. */
  async #receive(connection: PeerConnection): Promise<number> {
    const book = this.#book;
    for await (const frame of connection.frames) {
      const { from, to, addresses } = JSON.parse(
        new TextDecoder().decode(frame),
      ) as AddressBookMessage;
      if (to !== book.id || addresses.length > ADDRESSES_MAX || !addresses.every(isEntry)) break;
      connection.checkMember?.(from);
      for (const [id, address] of addresses) {
        if (id === from && id !== book.id) book.set(id, address);
        else this.suggest(id, address);
      }
      this.#deps.onReceived();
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
