import type { Caller, Node, NodeCondition, ObjectKind, ObjectOf } from "@waggle/swarm-state";
import type { Annotations, SwarmObject, Task, View } from "@waggle/swarm-state";
import { grantedSinceMs, mountedKey, seesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import { stackOfVolume } from "../../../rules/ownership.ts";

type Rule<T> = (sight: Sight, object: T) => boolean;

const always = (): boolean => true;
const never = (): boolean => false;

/** What a user of some stacks sees. A new kind does not compile without a decision. */
const RULES: { readonly [K in ObjectKind]: Rule<ObjectOf<K>> } = {
  // These belong to no stack. The Engine API removes their secrets.
  cluster: always,
  node: always,
  issuers: always,
  offsite: always,
  alerts: never,
  artifact: never,
  // Only the deployments of a stack lead to its revisions, and the view does not list them.
  revision: always,
  user: ({ caller }, { name }) => name === caller.name,
  stack: ({ caller }, { name }) => seesStack(caller, name),
  variables: ({ caller }, { name }) => seesStack(caller, name),
  service: (sight, { spec }) => sight.seesMember(spec),
  task: (sight, task) => sight.seesTask(task),
  // An administrator may have given a service of the stack an object of another owner.
  network: (sight, { id, spec }) =>
    spec.ingress || sight.seesMember(spec) || sight.uses("network", id),
  secret: (sight, { id, spec }) => sight.seesMember(spec) || sight.uses("secret", id),
  config: (sight, { id, spec }) => sight.seesMember(spec) || sight.uses("config", id),
  volume: (sight, { name }) => sight.seesVolume(name),
  certificate: (sight, { name }) => sight.uses("host", name),
};

/** Decides which objects a user of some stacks sees. All filters of the state ask it. */
export class Sight {
  /** The whole state. */
  readonly view: View;
  readonly caller: Caller;
  readonly #nodes = new WeakMap<Node, Node>();

  constructor(view: View, caller: Caller) {
    this.view = view;
    this.caller = caller;
  }

  sees(object: SwarmObject): boolean {
    return (RULES[object.kind] as Rule<SwarmObject>)(this, object);
  }

  seesMember({ labels }: Annotations): boolean {
    return seesStack(this.caller, labels[STACK_LABEL]);
  }

  /** The tasks of a removed stack stay for a while. Its next owner does not see them. */
  seesTask({ service, serviceId, createdAtMs }: Task): boolean {
    if (!this.seesMember(service)) return false;
    if (this.view.get("service", serviceId) !== undefined) return true;
    const user = this.view.byName("user", this.caller.name);
    return createdAtMs >= grantedSinceMs(user, this.caller, service.labels[STACK_LABEL] ?? "");
  }

  seesVolume(name: string): boolean {
    if (seesStack(this.caller, stackOfVolume(this, name))) return true;
    return this.uses("volume", name) || this.uses("volume", mountedKey(name));
  }

  /** Whether one of the user's services has this key in an index. */
  uses(index: "network" | "secret" | "config" | "volume" | "host" | "port", key: string): boolean {
    for (const { spec } of this.view.listBy("service", index, key)) {
      if (this.seesMember(spec)) return true;
    }
    return false;
  }

  /** The object without what it says about other stacks, which only nodes do. */
  trim<T extends SwarmObject>(object: T): T {
    if (object.kind !== "node") return object;
    return this.#nodes.getOrInsertComputed(object, (node) => this.#trimNode(node)) as T;
  }

  #trimNode(node: Node): Node {
    const { description } = node;
    return {
      ...node,
      addresses: node.addresses?.filter(({ networkId }) => this.#seesNetwork(networkId)),
      // Only administrators can start these containers.
      attachments: undefined,
      description: description && {
        ...description,
        engine: this.#trimEngine(description.engine),
        failingRoutes: description.failingRoutes?.filter(({ host }) => this.uses("host", host)),
        conditions: description.conditions?.filter((each) => this.#seesCondition(each)),
      },
    };
  }

  /** Most reads of a node do not need its volumes, so they are filtered on demand. */
  #trimEngine<T extends NonNullable<Node["description"]>["engine"]>(engine: T): T {
    const { volumes: all } = engine;
    const isSeen = ({ name }: { readonly name: string }): boolean => this.seesVolume(name);
    let seen: typeof all;
    return {
      ...engine,
      get volumes() {
        seen ??= all && {
          ...all,
          items: all.items.filter(isSeen),
          stored: all.stored?.filter(isSeen),
        };
        return seen;
      },
    };
  }

  #seesCondition({ kind, subject }: NodeCondition): boolean {
    if (subject === undefined) return true;
    if (kind === "network") return this.#seesNetwork(subject);
    if (kind !== "port") return true;
    // The ports of routes belong to no service.
    const key = subject.split("/").toReversed().join("/");
    return this.view.countBy("service", "port", key) === 0 || this.uses("port", key);
  }

  #seesNetwork(id: string): boolean {
    const network = this.view.get("network", id);
    return network !== undefined && this.sees(network);
  }
}
