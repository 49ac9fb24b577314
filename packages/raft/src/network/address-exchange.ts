import { type NodeId, nodeId } from "@waggle/raft-core";
import type { Address, DialOptions } from "@waggle/transport";
import { checkAddress, checkId } from "../arguments.ts";
import type { Clock } from "../clock.ts";
import type { AddressBook } from "./address-book.ts";
import type { PeerConnection } from "./connection.ts";
import { decodeJson, encodeJson } from "../internal/json.ts";
import { orAborted } from "../internal/or-aborted.ts";
import { ADDRESSES_MAX, DIAL_TIMEOUT_MS } from "../limits.ts";
import { malformed } from "./frames.ts";
import type { GroupClaim, PeerAddresses } from "./peer-addresses.ts";

/**
 * The dialer sends one frame, and the listener answers with one: JSON of
 * {@link AddressBookMessage}.
 */
export const ADDRESS_PROTOCOL = "raft-addresses/1";

interface AddressBookMessage {
  readonly from: NodeId;
  readonly to: number;
  /** Absent if the sender cannot have a group id. */
  readonly group?: GroupClaim | undefined;
  readonly addresses: readonly (readonly [id: number, address: Address])[];
}

/** Dependencies of an {@link AddressExchange}. */
export interface ExchangeDependencies {
  readonly dial: (peer: NodeId, address: Address, options: DialOptions) => Promise<PeerConnection>;
  readonly clock: Clock;
}

/**
 * Exchanges address books with other members. Addresses that a member reports for others may be
 * stale or wrong, so each is confirmed by an exchange of its own.
 */
export class AddressExchange {
  readonly #book: AddressBook;
  readonly #addresses: PeerAddresses;
  readonly #deps: ExchangeDependencies;
  /** Abort controllers of the running exchanges. */
  readonly #running = new Set<AbortController>();
  readonly #dialled = new Set<string>();
  #isClosed = false;

  constructor(book: AddressBook, addresses: PeerAddresses, deps: ExchangeDependencies) {
    this.#book = book;
    this.#addresses = addresses;
    this.#deps = deps;
  }

  /** Starts an exchange at an address, unless one with the same group id is running. */
  start(peer: NodeId, address: Address): void {
    const key = `${peer} ${address.host} ${address.port} ${this.#addresses.group?.id}`;
    if (this.#dialled.has(key)) return;
    this.#dialled.add(key);
    const dial = (signal: AbortSignal): Promise<PeerConnection> =>
      this.#deps.dial(peer, address, { protocol: ADDRESS_PROTOCOL, signal });
    void this.#run(dial, async (connection) => {
      // A member without metadata tells no group, and believes the addresses of any.
      const wasForeign = this.#addresses.wasForeign(peer, address);
      await this.#send(connection, peer, wasForeign ? [] : this.#addresses.toShare());
      const message = await this.#receive(connection);
      const { group } = message;
      if (!wasForeign || group !== undefined) this.#learn(message);
      if (this.#addresses.isForeign(group?.id)) this.#addresses.answer(peer, address, group?.id);
    }).then(() => this.#dialled.delete(key));
  }

  /** Starts an exchange at every known address. */
  startAll(): void {
    for (const [peer, address] of [...this.#book.entries(), ...this.#addresses.candidates()]) {
      if (peer !== this.#book.id) this.start(nodeId(peer), address);
    }
  }

  /** Tries the candidates of a member. If it is at one of them, its response corrects the book. */
  search(peer: NodeId): void {
    for (const [, address] of this.#addresses.candidates(peer)) this.start(peer, address);
  }

  accept(connection: PeerConnection): void {
    void this.#run(
      () => Promise.resolve(connection),
      async () => {
        const message = await this.#receive(connection);
        this.#learn(message);
        const isForeign = this.#addresses.isForeign(message.group?.id);
        await this.#send(connection, message.from, isForeign ? [] : this.#addresses.toShare());
      },
    );
  }

  close(): void {
    this.#isClosed = true;
    for (const controller of this.#running) controller.abort();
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

  #send(
    connection: PeerConnection,
    to: number,
    addresses: AddressBookMessage["addresses"],
  ): Promise<void> {
    const { group } = this.#addresses;
    const message: AddressBookMessage = { from: this.#book.id, to, group, addresses };
    return connection.send(encodeJson(message));
  }

  async #receive(connection: PeerConnection): Promise<AddressBookMessage> {
    for await (const frame of connection.frames) {
      const message = decodeJson(frame) as AddressBookMessage;
      const { from, to, group, addresses } = message;
      if (to !== this.#book.id || addresses.length > ADDRESSES_MAX) break;
      if (typeof (group?.id ?? "") !== "string") break;
      for (const [id, address] of addresses) checkEntry(id, address);
      connection.checkMember?.(from);
      return message;
    }
    throw malformed("expected addresses for this member");
  }

  #learn({ from, group, addresses }: AddressBookMessage): void {
    const known = this.#addresses;
    // A member without a group id waits for one, so that it does not spread through another group.
    const mayConfirm = group?.id === undefined || known.group?.id !== undefined;
    for (const [id, address] of addresses) {
      if (id === this.#book.id) continue;
      if (id === from) known.announce(id, address, group);
      else if (!known.isForeign(group?.id) && known.suggest(id, address, group)) {
        if (mayConfirm && this.#book.get(id) === undefined) this.start(nodeId(id), address);
      }
    }
  }
}

function checkEntry(id: number, address: Address): void {
  checkId("the id of an address", id);
  checkAddress("an address", address);
}
