import type { RaftNode, RaftNodeEvent, RaftNodeOptions } from "../src/index.ts";
import type { RaftStore, StoredState } from "@waggle/raft-storage";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { createMemoryNetwork, type MemoryNetwork } from "@waggle/transport/memory";
import { createPeerTransport, createRaftNode, nodeId } from "../src/index.ts";
import { methodsOf } from "./gated-store.ts";
import { randomOf } from "./random.ts";
import { Register } from "./register.ts";
import { VirtualClock } from "./virtual-clock.ts";

const PORT = 7_000;
const STEPS_MAX = 4_000;

export interface Member {
  readonly node: RaftNode;
  readonly register: Register;
  readonly events: RaftNodeEvent[];
}

/** What a member finds again after it was stopped. */
interface Kept {
  state: StoredState;
  snapshot: Uint8Array | undefined;
}

export type MemberOptions = Partial<Omit<RaftNodeOptions, "id">>;

/** Members that share one process, one virtual clock and a memory network. */
export class Cluster implements AsyncDisposable {
  readonly clock = new VirtualClock();
  readonly network: MemoryNetwork = createMemoryNetwork();
  readonly members = new Map<number, Member>();
  readonly #kept = new Map<number, Kept>();
  readonly #closers = new Map<number, () => Promise<void>>();

  static async start(ids: readonly number[], options: MemberOptions = {}): Promise<Cluster> {
    const cluster = new Cluster();
    const bootstrap = { voters: ids.map(nodeId) };
    for (const id of ids) {
      await cluster.add(id, { ...options, core: { bootstrap, ...options.core } });
    }
    return cluster;
  }

  async add(id: number, { core, ...options }: MemberOptions = {}): Promise<Member> {
    const transport = this.network.transport(hostOf(id));
    const register = new Register();
    const kept = this.#kept.get(id);
    const node = await createRaftNode({
      id: nodeId(id),
      core: { random: randomOf(id * 977), ...core },
      storage: this.#storeOf(id, kept),
      stateMachine: register,
      clock: this.clock,
      transport: createPeerTransport({
        transport,
        listen: { host: hostOf(id), port: PORT },
        resolve: (peer) => ({ host: hostOf(peer), port: PORT }),
      }),
      ...options,
    });
    const events: RaftNodeEvent[] = [];
    node.subscribe((event) => events.push(event));
    this.#closers.set(id, () => transport.close());
    const member = { node, register, events };
    this.members.set(id, member);
    return member;
  }

  /** Stops a member as a crash would: nothing is handed over. */
  async crash(id: number): Promise<void> {
    this.network.partition([[hostOf(id)]]);
    await this.#closers.get(id)?.();
    await this.finish(this.get(id).node.stop());
    this.members.delete(id);
    this.network.heal();
  }

  async stop(id: number): Promise<void> {
    await this.finish(this.get(id).node.stop());
    await this.#closers.get(id)?.();
    this.members.delete(id);
  }

  /**
   * Copies what a member has stored now. The result puts the copy back, for the member's next
   * start.
   */
  copyStore(id: number): () => void {
    const copy = { ...this.#kept.get(id)! };
    return () => this.#kept.set(id, copy);
  }

  get(id: number): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new RangeError(`node ${id} does not run`);
    return member;
  }

  get leader(): RaftNode | undefined {
    return [...this.members.values()]
      .map(({ node }) => node)
      .filter((node) => node.status().core.role === "leader")
      .sort((left, right) => right.status().core.term - left.status().core.term)[0];
  }

  /** A leader whom all that run follow and who has applied his own first entry. */
  async elect(among: readonly number[] = [...this.members.keys()]): Promise<Member> {
    const agreed = () => {
      const leader = this.leader?.id;
      if (leader === undefined || !among.includes(leader)) return false;
      const { core, applied } = this.get(leader).node.status();
      const ready = applied === core.lastIndex;
      return ready && among.every((id) => this.get(id).node.status().leader === leader);
    };
    await this.until(agreed);
    return this.get(this.leader!.id);
  }

  /** As {@link elect}, but one member must not lead. */
  async electOtherThan(id: number): Promise<Member> {
    const leader = await this.elect();
    if (leader.node.id !== id) return leader;
    await this.finish(leader.node.transferLeadership());
    return this.elect();
  }

  /** Lets time pass until a condition holds. */
  async until(condition: () => boolean | Promise<boolean>, what = "the condition"): Promise<void> {
    for (let step = 0; step < STEPS_MAX; step += 1) {
      if (await condition()) return;
      await this.breathe();
      this.clock.advance(25);
    }
    const states = [...this.members.values()].map(({ node }) => JSON.stringify(node.status()));
    throw new RangeError(`${what} did not come about:\n${states.join("\n")}`);
  }

  /** Lets so many milliseconds pass, and looks after each step of them. */
  async pass(ms: number, look: () => void = () => undefined): Promise<void> {
    const endMs = this.clock.now() + ms;
    const isOver = () => {
      look();
      return this.clock.now() >= endMs;
    };
    await this.until(isOver, `the passing of ${ms} ms`);
  }

  /** Resolves with what a call does, while time passes. */
  async finish<T>(call: Promise<T>): Promise<T> {
    let done = false;
    const end = () => (done = true);
    call.then(end, end);
    await this.until(() => done, "the end of a call");
    return call;
  }

  /** Lets everything happen that needs no time. */
  async breathe(): Promise<void> {
    for (let turn = 0; turn < 4; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const stops = [...this.members.values()].map(({ node }) => node.stop());
    await this.finish(Promise.all(stops));
    for (const close of this.#closers.values()) await close();
    await this.breathe();
    const { pending } = this.clock;
    if (pending > 0) throw new RangeError(`${pending} timers outlive the nodes that set them`);
  }

  // The memory store forgets when it is closed; what it was told is written down beside it.
  #storeOf(id: number, kept: Kept | undefined): RaftStore {
    const initial = kept?.state ?? { hardState: undefined, snapshot: undefined, entries: [] };
    const record: Kept = { state: initial, snapshot: kept?.snapshot };
    this.#kept.set(id, record);
    const store = createMemoryStore({
      initial,
      ...(record.snapshot === undefined ? {} : { initialSnapshot: record.snapshot }),
    });
    return {
      ...methodsOf(store),
      append: async (batch) => {
        await store.append(batch);
        const first = batch.entries[0]?.index ?? Infinity;
        const entries = record.state.entries.filter(({ index }) => index < first);
        record.state = {
          ...record.state,
          hardState: batch.hardState ?? record.state.hardState,
          entries: [...entries, ...batch.entries],
        };
      },
      saveSnapshot: async (metadata, chunks, options) => {
        const parts: Uint8Array[] = [];
        await store.saveSnapshot(metadata, tee(chunks, parts), options);
        const entries = options.truncateLog ? [] : record.state.entries;
        record.state = { ...record.state, snapshot: metadata, entries };
        record.snapshot = Buffer.concat(parts);
      },
      installSnapshot: async (metadata) => {
        await store.installSnapshot(metadata);
        const parts: Uint8Array[] = [];
        for await (const chunk of (await store.openSnapshot())!.chunks()) parts.push(chunk);
        record.state = { ...record.state, snapshot: metadata, entries: [] };
        record.snapshot = Buffer.concat(parts);
      },
    };
  }
}

export function hostOf(id: number): string {
  return `node-${id}`;
}

async function* tee(chunks: AsyncIterable<Uint8Array>, parts: Uint8Array[]) {
  for await (const chunk of chunks) {
    parts.push(chunk.slice());
    yield chunk;
  }
}
