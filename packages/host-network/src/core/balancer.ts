import type { Member } from "../types.ts";
import { element, type Resource, type TableSet } from "./resource.ts";
import type { ResourceSet } from "./resource-set.ts";
import type { Steps } from "./steps.ts";

/** Describes the load balancer of a virtual IP or published port, in one address family. */
export interface BalancerSpec {
  readonly chain: string;
  /** The sets and keys of the elements that lead to the chain. */
  readonly entries: readonly (readonly [TableSet, string])[];
  /** The map of its targets. Their keys are `key` and an index. */
  readonly set: TableSet;
  readonly key: string;
  /** Whether fallback members (`Member.standby`) can be targets. */
  readonly takesStandby: boolean;
  /** The values that a member has in the map while it gets connections. */
  readonly targetsOf: (member: Member) => readonly string[];
}

/** The targets of load balancers in the order of their indexes, by `SET KEY`. */
export type TargetOrders = Map<string, readonly string[]>;

/** Reads the indexes of targets from existing resources. */
export function targetOrdersOf(resources: Iterable<Resource>): TargetOrders {
  const orders = new Map<string, string[]>();
  for (const resource of resources) {
    if (resource.kind !== "element" || !/_targets6?$/.test(resource.set)) continue;
    const [key, index] = resource.key.split(" . ");
    const id = `${resource.set} ${key}`;
    orders.getOrInsert(id, [])[Number(index)] = resource.value;
  }
  return orders;
}

/**
 * Numbers the targets of a load balancer from 0, without gaps. Adding or removing a target changes
 * one or two indexes, however many there are. A balancer without targets has no resources, and
 * connections are refused.
 */
export class Balancer {
  readonly spec: BalancerSpec;
  /** Its key in {@link TargetOrders}. */
  readonly id: string;
  readonly #resources: ResourceSet;
  readonly #targets: string[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #joining = new Set<string>();
  readonly #leaving = new Set<string>();

  constructor(spec: BalancerSpec, resources: ResourceSet) {
    this.spec = spec;
    this.id = `${spec.set} ${spec.key}`;
    this.#resources = resources;
  }

  get targets(): readonly string[] {
    return this.#targets;
  }

  /** Makes a member a target at the next `commit`. */
  add(member: Member): void {
    for (const target of this.spec.targetsOf(member)) {
      if (!this.#leaving.delete(target)) this.#joining.add(target);
    }
  }

  /** Reverts `add`. A member that is removed and added again keeps its index. */
  remove(member: Member): void {
    for (const target of this.spec.targetsOf(member)) {
      if (!this.#joining.delete(target)) this.#leaving.add(target);
    }
  }

  /**
   * Updates the resources after calls of `add` and `remove`.
   * @param preferred The indexes that the targets of a new balancer get, if possible.
   */
  *commit(preferred: readonly string[] = []): Steps<void> {
    if (this.#joining.size + this.#leaving.size === 0) return;
    const countBefore = this.#targets.length;
    const joining = arrange(preferred, this.#joining).values();
    for (const target of this.#leaving) {
      const index = this.#indexes.get(target) ?? 0;
      const successor = joining.next().value ?? this.#pop();
      if (successor !== target) {
        this.#vacate(index);
        this.#place(successor, index);
      }
      yield;
    }
    for (const target of joining) {
      this.#place(target, this.#targets.length);
      yield;
    }
    this.#joining.clear();
    this.#leaving.clear();
    for (const resource of this.#chainResources(countBefore)) this.#resources.noteRemoved(resource);
    for (const resource of this.#chainResources()) this.#resources.noteAdded(resource);
  }

  *[Symbol.iterator](): Generator<Resource> {
    yield* this.#chainResources();
    for (const index of this.#targets.keys()) yield this.#elementAt(index);
  }

  #pop(): string {
    this.#vacate(this.#targets.length - 1);
    return this.#targets.pop() ?? "";
  }

  #vacate(index: number): void {
    this.#resources.noteRemoved(this.#elementAt(index));
    this.#indexes.delete(this.#targets[index] ?? "");
  }

  #place(target: string, index: number): void {
    this.#targets[index] = target;
    this.#indexes.set(target, index);
    this.#resources.noteAdded(this.#elementAt(index));
  }

  #elementAt(index: number): Resource {
    return element(this.spec.set, `${this.spec.key} . ${index}`, this.#targets[index]);
  }

  #chainResources(targets = this.#targets.length): Resource[] {
    if (targets === 0) return [];
    const { chain, entries } = this.spec;
    return [
      { kind: "balancer", chain, targets },
      ...entries.map(([set, key]) => element(set, key, `goto ${chain}`)),
    ];
  }
}

/** Orders the items of `wanted` so that as many as possible have their index in `preferred`. */
function arrange(preferred: readonly string[], wanted: ReadonlySet<string>): string[] {
  if (preferred.length === 0) return [...wanted];
  const rest = new Set(wanted);
  const kept = preferred
    .slice(0, wanted.size)
    .map((item) => (rest.delete(item) ? item : undefined));
  const others = rest.values();
  return Array.from(wanted, (_, index) => kept[index] ?? others.next().value ?? "");
}
