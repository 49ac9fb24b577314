import { isHostNetworkError } from "../errors.ts";
import type {
  HostNetworkObstacle,
  Member,
  NetworkChange,
  NetworkService,
  OverlayNetwork,
} from "../types.ts";
import { type AffectedIds, type NetworkModel, nothingAffected } from "./model.ts";
import type { Steps } from "./steps.ts";

type Item =
  | { readonly kind: "network"; readonly value: OverlayNetwork }
  | { readonly kind: "member"; readonly value: Member }
  | { readonly kind: "service"; readonly value: NetworkService };

/** Why the model does not accept an item. */
type Refusal = Pick<HostNetworkObstacle, "message" | "reason">;

/** Networks come first: the others are checked against them. */
const KINDS = ["network", "member", "service"] as const;

/**
 * Applies the valid items of each change to a model. Rejected items stay pending, and are retried
 * with every change.
 */
export class Admission {
  readonly #model: NetworkModel;
  /** By kind and id. An item without a refusal has not been tried yet. */
  readonly #waiting = new Map<string, Item & { readonly refusal?: Refusal }>();
  #affected: AffectedIds = nothingAffected();

  constructor(model: NetworkModel) {
    this.#model = model;
  }

  get obstacles(): HostNetworkObstacle[] {
    return [...this.#waiting.values()].flatMap(({ kind, value: { id }, refusal }) =>
      refusal === undefined ? [] : [{ kind, id, ...refusal }],
    );
  }

  /** Drops the pending items. Call it before replacing the whole state. */
  forgetWaiting(): void {
    this.#waiting.clear();
  }

  *apply(change: NetworkChange): Steps<AffectedIds> {
    this.#affected = nothingAffected();
    for (const kind of this.#waiting.size === 0 ? [] : KINDS) {
      const { put = [], remove = [] } = change[`${kind}s`] ?? {};
      for (const id of [...remove, ...put.map((item) => item.id)]) {
        this.#waiting.delete(`${kind} ${id}`);
      }
    }
    if ((yield* this.#put(change)) !== undefined) {
      yield* this.#splitChange(change);
      // The first attempt frees the addresses of the items' old versions, so that two items can
      // swap addresses in the second.
      yield* this.#tryWaiting();
    }
    yield* this.#tryWaiting();
    return this.#affected;
  }

  /**
   * Splits a refused change: applies its removals, which cannot be refused, and marks all other
   * items as pending.
   */
  *#splitChange({ networks = {}, members = {}, services = {} }: NetworkChange): Steps<void> {
    for (const value of networks.put ?? []) this.#wait({ kind: "network", value });
    for (const value of members.put ?? []) this.#wait({ kind: "member", value });
    for (const value of services.put ?? []) this.#wait({ kind: "service", value });
    yield* this.#put({
      networks: { remove: networks.remove ?? [] },
      members: { remove: members.remove ?? [] },
      services: { remove: services.remove ?? [] },
    });
  }

  *#tryWaiting(): Steps<void> {
    for (const kind of KINDS) {
      for (const [key, item] of this.#waiting) {
        if (item.kind !== kind) continue;
        const refusal = yield* this.#putItem(item);
        if (refusal === undefined) this.#waiting.delete(key);
        else this.#waiting.set(key, { ...item, refusal });
        yield;
      }
    }
  }

  /** Returns the refusal if the item, or a part of it, was refused. */
  *#putItem(item: Item): Steps<Refusal | undefined> {
    const refusal = yield* this.#put(changeOf(item));
    if (refusal === undefined) return undefined;
    if (item.kind === "network") return yield* this.#putBeforeItsUsers(item.value);
    const rest = yield* this.#acceptedPartOf(item);
    // The old version must not stay: its addresses may belong to others by now.
    if ((yield* this.#put(changeOf(rest))) !== undefined) {
      yield* this.#put({ [`${item.kind}s`]: { remove: [item.value.id] } });
    }
    return refusal;
  }

  /** Applies a network. Members and services that no longer fit it become pending. */
  *#putBeforeItsUsers(network: OverlayNetwork): Steps<Refusal | undefined> {
    const model = this.#model;
    const memberIds = [...model.membersByNetwork.get(network.id)];
    const serviceIds = [...model.servicesByNetwork.get(network.id)];
    const members = memberIds.flatMap((id) => model.members.get(id) ?? []);
    const services = serviceIds.flatMap((id) => model.services.get(id) ?? []);
    const refusal = yield* this.#put({
      networks: { put: [network] },
      members: { remove: memberIds },
      services: { remove: serviceIds },
    });
    if (refusal !== undefined) return refusal;
    const users: Item[] = [
      ...members.map((value) => ({ kind: "member", value }) as const),
      ...services.map((value) => ({ kind: "service", value }) as const),
    ];
    for (const user of users) if (!this.#waiting.has(keyOf(user))) this.#wait(user);
    return undefined;
  }

  /** The item with only the addresses and ports that the model accepts. */
  *#acceptedPartOf({ kind, value }: Exclude<Item, { kind: "network" }>): Steps<Item> {
    if (kind === "member") {
      const member = (addresses: Member["addresses"]): Item => ({
        kind,
        value: { ...value, addresses },
      });
      return member(yield* this.#accepted(value.addresses, member));
    }
    const service = (parts: Partial<NetworkService>): Item => ({
      kind,
      value: { ...value, ports: [], ...parts },
    });
    const addresses = yield* this.#accepted(value.addresses, (some) =>
      service({ addresses: some }),
    );
    const ports = yield* this.#accepted(value.ports, (some) => service({ addresses, ports: some }));
    return service({ addresses, ports });
  }

  /** Finds the refused parts by bisection, because a service can have thousands of ports. */
  *#accepted<T>(
    parts: readonly T[],
    itemWith: (parts: readonly T[]) => Item,
    kept: readonly T[] = [],
  ): Steps<readonly T[]> {
    const all = [...kept, ...parts];
    if ((yield* refusalOf(this.#model.check(changeOf(itemWith(all))))) === undefined) return all;
    if (parts.length <= 1) return kept;
    const half = Math.ceil(parts.length / 2);
    const first = yield* this.#accepted(parts.slice(0, half), itemWith, kept);
    return yield* this.#accepted(parts.slice(half), itemWith, first);
  }

  #put(change: NetworkChange): Steps<Refusal | undefined> {
    return refusalOf(this.#model.apply(change, this.#affected));
  }

  #wait(item: Item): void {
    this.#waiting.set(keyOf(item), item);
  }
}

function* refusalOf(steps: Steps<unknown>): Steps<Refusal | undefined> {
  try {
    yield* steps;
    return undefined;
  } catch (error) {
    if (!isHostNetworkError(error)) throw error;
    const message = error.message.replace("; nothing was changed", "");
    return error.reason === undefined ? { message } : { message, reason: error.reason };
  }
}

function changeOf({ kind, value }: Item): NetworkChange {
  return { [`${kind}s`]: { put: [value] } };
}

function keyOf({ kind, value }: Item): string {
  return `${kind} ${value.id}`;
}
