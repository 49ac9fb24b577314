import { isDeepStrictEqual } from "node:util";
import { runPeriodically } from "@waggle/swarm-state/internal";
import { type Address, parseAddress } from "@waggle/transport";
import { type Host, isBehindNat } from "../../base/addresses.ts";
import type { NodeContext } from "../../base/context.ts";
import {
  type AddressRecord,
  isLost,
  observeAddress,
  readAddressRecord,
  writeAddressRecord,
} from "../../peer/network/address-record.ts";
import { assertCanListen } from "../../peer/network/cannot-listen.ts";
import type { MemberAddresses } from "../../peer/network/member-addresses.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { queryObservedAddress } from "../../protocols/holder/observed-address.ts";
import { findReplacementAddress } from "./follow.ts";
import { describeLostAddress, describeUnreached } from "./problems.ts";

/** How often a member checks that its machine still has its address. */
const ADDRESS_CHECK_MS = 5_000;
/** How often a member behind NAT asks another node whether its address still leads to it. */
const NAT_CHECK_MS = 60_000;

export interface AddressWatchOptions {
  readonly addresses: MemberAddresses;
  readonly network: NodeNetwork;
  /** Other nodes, managers first. */
  readonly peers: () => readonly Address[];
  readonly signal: AbortSignal;
}

/**
 * Notices that a running member is no longer at its address. It asks for a restart at the new one,
 * or reports a condition.
 */
export class AddressWatch {
  readonly #context: NodeContext;
  readonly #options: AddressWatchOptions;
  #record: AddressRecord | undefined;
  /** The replacement address that the previous check found. */
  #replacement: string | undefined;
  #seen: { readonly host?: string | undefined; readonly dueMs: number };

  constructor(context: NodeContext, options: AddressWatchOptions) {
    this.#context = context;
    this.#options = options;
    this.#seen = { dueMs: context.platform.clock.awake() + ADDRESS_CHECK_MS };
  }

  /** Resolves after the signal is aborted. Never rejects. */
  async run(): Promise<void> {
    const { platform, dataDirectory, logger, ticks } = this.#context;
    const { signal } = this.#options;
    this.#record = await readAddressRecord(platform.disk, dataDirectory);
    const context = { clock: ticks, logger, signal, immediate: true };
    const action = "record or follow the machine's address";
    await runPeriodically(context, action, ADDRESS_CHECK_MS, () => this.#check()).ended;
    this.#report(undefined);
  }

  async #check(): Promise<void> {
    const { addresses } = this.#options;
    const { network } = this.#context.platform;
    // List the interfaces once, because each listing takes several system calls.
    const listed = network.addresses();
    const host = { ...network, addresses: () => listed };
    if (this.#record !== undefined && isLost(this.#record, addresses, host)) {
      this.#report(describeLostAddress(this.#record, addresses, host));
      return this.#follow(this.#record);
    }
    this.#replacement = undefined;
    this.#report(await this.#problemBehindNat(host));
    const record = observeAddress(addresses, host);
    if (record !== undefined && !isDeepStrictEqual(record, this.#record)) await this.#store(record);
  }

  /**
   * Moves to the replacement address. Two checks must agree, because an administrator may still be
   * changing the interface.
   */
  async #follow(lost: AddressRecord): Promise<void> {
    const before = this.#replacement;
    const host = (this.#replacement = await findReplacementAddress(this.#context, lost));
    if (host === undefined || host !== before) return;
    // Before stopping the member, check that it can start again: the port must be free and the disk
    // writable.
    const listen = parseAddress(this.#options.addresses.listenAddress);
    if (listen.host === lost.address) {
      await assertCanListen(this.#context.platform.network, { ...listen, host });
    }
    await this.#store(lost);
    this.#context.onNewAddress?.(this.#options.signal);
  }

  /**
   * Detects that the NAT router's public address has changed, which only other nodes can observe.
   */
  async #problemBehindNat(machine: Host): Promise<string | undefined> {
    const { addresses, network, peers, signal } = this.#options;
    const { clock } = this.#context.platform;
    const own = addresses.advertiseAddress;
    if (!isBehindNat(parseAddress(own).host, machine)) return undefined;
    if (clock.awake() >= this.#seen.dueMs) {
      const host = await queryObservedAddress(network, own, peers(), signal);
      this.#seen = { host, dueMs: clock.awake() + NAT_CHECK_MS };
    }
    return this.#seen.host && describeUnreached(addresses, this.#seen.host);
  }

  async #store(record: AddressRecord): Promise<void> {
    await writeAddressRecord(this.#context.platform.disk, this.#context.dataDirectory, record);
    this.#record = record;
  }

  #report(message: string | undefined): void {
    this.#context.conditions.set(
      "address",
      message === undefined ? [] : [{ kind: "address", message }],
    );
  }
}
