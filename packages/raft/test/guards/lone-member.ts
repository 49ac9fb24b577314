import { openFileStore } from "@waggle/raft-storage/file";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import type { RaftStore } from "@waggle/raft-storage";
import { expect, onTestFinished, vi } from "vitest";
import { nodeId, type RaftNode, type StateMachine } from "../../src/index.ts";
import { plainEntry, withSessions } from "../../src/sessions/index.ts";
import { Cluster, type MemberOptions } from "../cluster.ts";
import { randomOf } from "../random.ts";

export function bug(): never {
  throw new Error("bug");
}

export const rejects = (): Promise<never> => Promise.reject(new Error("bug"));
export const hangs = (): Promise<never> => new Promise(() => undefined);

/** A list of bytes. Any part of its snapshot can be restored, so the format hides every loss. */
export class List implements StateMachine {
  items: number[] = [];

  apply: StateMachine["apply"] = (entries) => entries.map(({ data }) => this.items.push(...data));
  snapshot: StateMachine["snapshot"] = () => streamOf([Uint8Array.from(this.items)]);
  fingerprint = (): unknown => this.items;
  restore: StateMachine["restore"] = async (_index, chunks) => {
    const parts = [];
    for await (const chunk of chunks) parts.push(chunk);
    this.items = [...Buffer.concat(parts)];
  };
}

export async function* streamOf(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for (const chunk of chunks) yield await Promise.resolve(chunk);
}

/** A group of one without a logger, whose disk outlives it. */
export class LoneMember {
  readonly cluster: Cluster = new Cluster();
  readonly confirmed: number[] = [];
  readonly warnings: string[] = [];
  readonly #vfs = createFaultVfs({ random: randomOf(1) });
  readonly #hasSessions: boolean;

  constructor(hasSessions = false) {
    this.#hasSessions = hasSessions;
    const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning) => {
      this.warnings.push(String(warning));
    });
    onTestFinished(() => spy.mockRestore());
  }

  get node(): RaftNode {
    return this.cluster.get(1).node;
  }

  open(): Promise<RaftStore> {
    return openFileStore({
      directory: "/raft",
      segmentBytes: 4_096,
      idleMarkMs: 0,
      vfs: this.#vfs,
    });
  }

  wrap(machine: StateMachine): StateMachine {
    return this.#hasSessions ? withSessions(machine) : machine;
  }

  async start(options: MemberOptions = {}): Promise<void> {
    await this.cluster.add(1, {
      ...options,
      core: { bootstrap: { voters: [nodeId(1)] }, ...options.core },
      snapshots: { intervalEntries: 7, trailingEntries: 0, ...options.snapshots },
      storage: options.storage ?? (await this.open()),
      stateMachine: this.wrap(options.stateMachine ?? new List()),
    });
  }

  /** Proposes enough for one snapshot, without a pause, and waits until nothing more happens. */
  async write(): Promise<void> {
    const { node } = await this.cluster.elect();
    const run = async () => {
      for (let item = 1; item <= 9; item += 1) {
        const data = Uint8Array.of(item);
        await node.propose(this.#hasSessions ? plainEntry(data) : data);
        this.confirmed.push(item);
      }
    };
    run().catch(() => undefined);
    await this.cluster.pass(200);
  }

  async expectWarning(text: string): Promise<void> {
    for (let second = 0; second < 40 && !this.warnings.join().includes(text); second += 1) {
      await this.cluster.breathe();
      this.cluster.clock.advance(1_000);
    }
    expect(this.warnings.join()).toContain(text);
  }

  /** Restarts with correct code. */
  async expectNothingLost(): Promise<void> {
    if (this.cluster.members.has(1)) await this.cluster.stop(1);
    const list = new List();
    await this.start({ stateMachine: list });
    await this.cluster.elect();
    expect(list.items).toEqual(list.items.map((_, at) => at + 1));
    expect(list.items.length).toBeGreaterThanOrEqual(this.confirmed.length);
    await this.cluster[Symbol.asyncDispose]();
  }
}
