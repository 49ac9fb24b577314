import type { Assignments, Dependency, StaleBuckets, SwarmStore, Task } from "@waggle/swarm-state";
import {
  dependencyKey,
  expandMember,
  hashItem,
  inBuckets,
  NetworkDigest,
  stateOfMember,
} from "@waggle/swarm-state/internal";
import type { AssignmentSet } from "../../src/dispatcher/assignment-set.ts";
import type { AssignmentSource } from "../../src/dispatcher/assignments.ts";

const isNetworkItem = (item: Dependency) => item.kind !== "secret" && item.kind !== "config";

/** What an agent knows after the messages that it was sent. */
export class ModelAgent {
  readonly tasks = new Map<string, Task>();
  readonly dependencies = new Map<string, Dependency>();
  #set: AssignmentSet;
  readonly #resumes: boolean;
  readonly #open: () => AssignmentSet;
  /** Whether a complete set has begun, and not ended. */
  #isPartial = false;
  /** What it had before the complete set began, and has not got again. */
  #outdated = new Map<string, Dependency>();
  /** Tasks that came in this session. */
  readonly #received = new Set<string>();
  /** Ids of networks that were not there when a new task came that has an address in them. */
  readonly missingNetworks = new Set<string>();
  /** How often the manager had something to tell. */
  notified = 0;

  /** `resumes`: it sends a digest and reads short forms, unlike the agents of earlier releases. */
  constructor(source: AssignmentSource, nodeId: string, { resumes = false } = {}) {
    this.#resumes = resumes;
    const reads = { readsMemberStates: true, readsShortMembers: true };
    const hello = () => (resumes ? { networkDigest: this.#digest(), ...reads } : {});
    this.#open = () => source.open(nodeId, () => (this.notified += 1), hello());
    this.#set = this.#open();
  }

  /** Begins a new session. */
  reconnect(): void {
    this.#set.close();
    this.#isPartial = false;
    this.#received.clear();
    this.#set = this.#open();
  }

  /** Reads the messages that wait, all or so many; returns them. */
  read(count = Infinity): Assignments[] {
    const messages: Assignments[] = [];
    while (this.#set.urgency() !== "never" && messages.length < count) {
      this.#set.prepare();
      const message = this.#set.take();
      if (message === undefined) continue;
      messages.push(message);
      this.#apply(message);
    }
    return messages;
  }

  close(): void {
    this.#set.close();
  }

  #apply(message: Assignments): void {
    if (message.mode === "incremental" && this.#isPartial) {
      throw new Error("changes in the midst of a complete set");
    }
    if (message.mode === "complete") {
      if (!this.#isPartial) {
        this.tasks.clear();
        this.#outdated = new Map(this.dependencies);
      }
      this.#isPartial = message.more === true;
      for (const item of message.dependencies ?? []) this.#outdated.delete(dependencyKey(item));
      if (!this.#isPartial) this.#removeOutdated(message.staleBuckets);
    }
    for (const item of message.dependencies ?? []) this.#put(item);
    for (const task of message.tasks) this.#receive(task);
    if (message.mode === "complete") return;
    for (const id of message.removedTaskIds) this.tasks.delete(id);
    for (const key of message.removedDependencies ?? []) this.dependencies.delete(key);
    for (const state of message.memberStates ?? []) {
      const member = this.dependencies.get(`member/${state.id}`);
      if (member?.kind !== "member") throw new Error("a state of an unknown member");
      this.dependencies.set(dependencyKey(member), { ...member, ...stateOfMember(state) });
    }
  }

  #put(item: Dependency): void {
    const find = (id: string) =>
      this.#resumes ? this.dependencies.get(`member/${id}`) : undefined;
    this.dependencies.set(dependencyKey(item), expandMember(item, find));
  }

  #removeOutdated(staleBuckets: StaleBuckets | undefined): void {
    for (const [key, item] of this.#outdated) {
      const isKept = staleBuckets && isNetworkItem(item) && !inBuckets(staleBuckets)(item.id);
      if (isKept !== true) this.dependencies.delete(key);
    }
  }

  #digest(): string | undefined {
    const digest = new NetworkDigest();
    for (const item of this.dependencies.values()) {
      if (isNetworkItem(item)) digest.add(hashItem(item));
    }
    return digest.encode();
  }

  #receive(task: Task): void {
    this.tasks.set(task.id, task);
    const isNew = !this.#received.has(task.id) && task.status.state === "assigned";
    this.#received.add(task.id);
    if (!isNew || task.desiredState === "shutdown") return;
    for (const { networkId } of task.addresses ?? []) {
      if (!this.dependencies.has(`network/${networkId}`)) this.missingNetworks.add(networkId);
    }
  }
}

/** Keeps a source in step with a store. */
export function follow(store: SwarmStore, source: AssignmentSource): void {
  store.subscribe((event) => source.apply(event));
}
