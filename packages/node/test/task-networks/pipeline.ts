// The path of an update on the node `n1`, from the agent to a relay that only records its state.
import type { MemberEvent } from "@waggle/gossip-swim";
import type { Changes, RelayChange, RelayState } from "@waggle/relay";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import { systemClock } from "../../src/system/clock.ts";
import { MemberIndex } from "../../src/task-networks/member-index.ts";
import { encodeNotice } from "../../src/task-networks/readiness/notice.ts";
import { Readiness } from "../../src/task-networks/readiness/readiness.ts";
import type { LocalPorts } from "../../src/task-networks/relay/local-ports.ts";
import { NodeRelay } from "../../src/task-networks/relay/node-relay.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

const KINDS = ["listeners", "targets", "peers", "routes"] as const;

/** What gossip says about a node. `notice`: whether its tasks run, by id. */
export interface GossipState {
  readonly isDead: boolean;
  readonly notice?: ReadonlyMap<string, boolean>;
}

export class Pipeline {
  /** The items of the relay, and the lost hosts of the kernel, by kind and id. */
  readonly served = new Map<string, unknown>();
  /** The incremental changes that the relay got. */
  readonly sent: RelayChange[] = [];
  gossipLookups = 0;
  readonly #gossip = new Map<string, MemberEvent["member"]>();
  readonly #readiness: Readiness;
  #emit: (event: MemberEvent) => void = () => undefined;

  constructor(hasOverlay: boolean) {
    const shared = { nodeId: "n1", members: new MemberIndex(), clock: systemClock };
    const routing = new NodeRelay({
      ...shared,
      hasOverlay,
      host: "::",
      routePorts: { http: 80, https: 443 },
      relay: {
        problems: [],
        portOf: () => undefined,
        subscribe: () => () => undefined,
        apply: (change) => this.#apply(change),
        replaceAll: (state) => this.#replaceAll(state),
      },
      ports: {
        taskIds: [],
        links: [],
        portOf: () => 20_000,
        release: () => false,
      } as unknown as LocalPorts,
      conditions: { set: () => undefined },
      logger: createSilentLogger(),
    });
    this.#readiness = new Readiness({
      ...shared,
      isResumed: false,
      random: () => 0.5,
      gossip: {
        member: (nodeId) => {
          this.gossipLookups++;
          return this.#gossip.get(nodeId);
        },
        subscribeMembers: (listener) => {
          this.#emit = listener;
          return () => undefined;
        },
        setMeta: () => undefined,
      },
      onUpdate: (update) => this.#change("listeners", routing.update(update)),
      onNode: (nodeId, isLost) => routing.nodeChanged(nodeId, isLost),
      onHost: (id, isLost) => this.#change("lost", isLost ? { put: [{ id }] } : { remove: [id] }),
    });
  }

  update(update: Partial<NetworkUpdate>): void {
    this.#readiness.update({ complete: false, changed: [], removed: [], ...update });
  }

  gossip(name: string, { isDead, notice = new Map() }: GossipState): void {
    const state = isDead ? "dead" : "alive";
    const member = { name, state, meta: encodeNotice(notice) } as MemberEvent["member"];
    this.#gossip.set(name, member);
    this.#emit({ type: isDead ? "failed" : "join", member } as MemberEvent);
  }

  #apply(change: RelayChange): Promise<void> {
    this.sent.push(change);
    for (const kind of KINDS) this.#change(kind, change[kind]);
    return Promise.resolve();
  }

  #replaceAll(state: RelayState): Promise<void> {
    for (const key of this.served.keys()) if (!key.startsWith("lost ")) this.served.delete(key);
    for (const kind of KINDS) this.#change(kind, { put: state[kind] ?? [] });
    return Promise.resolve();
  }

  #change(kind: string, { put = [], remove = [] }: Changes<{ readonly id: string }> = {}): void {
    for (const id of remove) this.served.delete(`${kind} ${id}`);
    for (const item of put) this.served.set(`${kind} ${item.id}`, item);
  }
}
